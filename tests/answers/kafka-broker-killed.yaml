hadr: 1
title: A killed Kafka broker stays in sync until its session ends
services:
  db: {instances: 3, failover: kafka}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {kill: db/2, for: 30 min}
