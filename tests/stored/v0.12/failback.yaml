hadr: 1
places: {east: {failures: {}}, west: {failures: {}}}
links:
  wan: {between: [east, west], mtbf: 100 h, mttr: 1 h}
services:
  db: {in: [east, west], mtbf: 4000 h, mttr: 1 h, failover: {decided_by: admin, promotion: 1 min}}
users:
  staff: {in: east, count: 100, enter: db, downtime_cost: $100/h}
people:
  admin: {notice: 5 min, decide: 10 min}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 32, sampling: plain}}
what_if:
  faster: {services: {db: {failover: {promotion: 30 s}}}}
