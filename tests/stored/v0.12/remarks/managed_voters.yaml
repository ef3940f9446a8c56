hadr: 1
places: [east, west]
services:
  db: {in: [east, west], failover: patroni}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 2 min, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
