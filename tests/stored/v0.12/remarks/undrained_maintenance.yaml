hadr: 1
services:
  sql: {instances: 2, failover: {like: always-on, witness: share}}
  share: {}
users: {staff: {count: 3000, enter: sql}}
maintenance:
  patching: {of: sql, every: 1 month, duration: 30 min}
objectives:
  uptime: {availability: 99.99%}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
