hadr: 1
title: Secondaries serve no reads by default
services:
  db: {instances: 3, failover: always-on}
users:
  app: {count: 1200, enter: db, writes: 10 %}
incidents:
  it: {crash: [db/1, db/2], for: 2 h}
what_if:
  mongodb: {services: {db: {failover: mongodb}}}
