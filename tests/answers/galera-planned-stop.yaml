hadr: 1
title: A clean shutdown leaves a Galera cluster
maintenance:
  patches: {of: db, duration: 20 min, drain: 1 min}
services:
  db: {instances: 2, failover: galera}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {maintain: patches}
what_if:
  no drain: {maintenance: {patches: {drain: 0 s}}}
  group replication: {services: {db: {failover: group-replication}}}
