hadr: 1
title: pg_auto_failover needs one standby
services:
  db: {instances: 5, failover: pg-auto-failover}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {crash: [db/3, db/4, db/5], for: 1 h}
