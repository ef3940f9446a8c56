hadr: 1
places: [main, dr]
services:
  db: {in: main, instances: 2, failover: patroni, backups: {nightly: {every: 1 day, in: dr}}}
users: {staff: {count: 100, enter: db}}
objectives: {data: {rpo: 15 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
