hadr: 1
title: A second failure during a failover loses no synchronous writes
places: [a, b, c]
services:
  db: {in: [a, b, c], failover: always-on}
users:
  app: {count: 100, enter: db}
incidents:
  two candidates: [{at: 1 s, crash: db/1, for: 4 s}, {at: 13 s, cut: a to b, for: 1 h}]
  stale primary returns: [{crash: db/1, for: 4 min}, {at: 3 min, crash: [db/2, db/3], for: 10 min}]
  killed and cut off: [{at: 1 s, kill: db/1, for: 10 min}, {at: 14 s, cut: a to b, for: 1 h}]
  forced alone: [{crash: [db/2, db/3], for: 1 h}, {at: 5 min, fail_over: db}]
what_if:
  kafka: {services: {db: {failover: kafka}}}
  pg-auto-failover: {services: {db: {failover: pg-auto-failover}}}
  pacemaker:
    services: {db: {in: [a, b], failover: pacemaker}}
    incidents: {stale primary returns: null, forced alone: null}
  galera:
    services: {db: {in: a, instances: 3, failover: galera, copies: b}}
    incidents: {promoted copy restarts: [{outage: a, for: 2 h}, {at: 1 h, outage: b, for: 1 min}]}
