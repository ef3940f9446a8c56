hadr: 1
places: [office, dc]
links: {mpls: {between: [office, dc]}, vpn: {between: [office, dc]}}
services:
  app: {in: dc, instances: 2}
users: {staff: {count: 100, in: office, enter: app}}
objectives: {back: {rto: 1 s, after: link}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
