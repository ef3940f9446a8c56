hadr: 1
services:
  app: {capacity_each: 80 users, overload: serve, needs: db}
  db: {instances: 2, failover: {decided_by: dba, promotion: 1 h, replication: {asynchronous: {lag: 1 min}}}, mttr: 5 days}
people: {dba: {hours: Mon-Fri 08:00-18:00, notice: 0 s, decide: 0 s}}
users: {staff: {count: 100, enter: app, demand: {base: 10%, periods: [Mon-Fri 09:00-11:00]}}}
objectives: {back: {rto: 12 h, after: db/1}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
