hadr: 1
services:
  dns: {members: [primary, secondary]}
  primary: {}
  secondary: {}
users: {staff: {count: 100, enter: dns}}
objectives: {back: {rto: 5 s, after: instance}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
