hadr: 1
services:
  db: {instances: 2, failover: {decided_by: on-call, promotion: 10 min}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 1 h}}
guessed: [services.db.failover.promotion]
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
