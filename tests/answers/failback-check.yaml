hadr: 1
title: Failback waits for a periodic check
services:
  db: {instances: 3, failover: {failback: immediate, failback_check: 300 s}}
users:
  app: {count: 100, enter: db}
incidents:
  before the check: [{crash: db/1, for: 7 min}, {at: 12 min, crash: db/1, for: 1 h}]
  after the check: [{crash: db/1, for: 7 min}, {at: 13 min, crash: db/1, for: 1 h}]
