hadr: 1
title: Galera restarts with all of its last members
services:
  db: {instances: 3, failover: galera}
users:
  app: {count: 1200, enter: db}
incidents:
  it: [{crash: [db/1, db/2], for: 2 min}, {crash: db/3, for: 4 h}]
what_if:
  bootstrapped: {services: {db: {failover: {forced_by: on-call}}}}
  one left earlier: {incidents: {it: {1: {at: 10 min}}}}
