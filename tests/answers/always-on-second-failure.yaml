hadr: 1
title: Always On allows n - 1 failovers in six hours
services:
  db: {instances: 2, failover: {like: always-on, witness: w}}
  w: {}
users:
  app: {count: 1200, enter: db}
incidents:
  it: [{kill: db/1, for: 5 min}, {at: 1 h, kill: db/2, for: 2 h}]
what_if:
  three nodes: {services: {db: {instances: 3}}}
