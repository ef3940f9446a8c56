hadr: 1
title: Failover within a region and across regions
places: [east, west]
services:
  db: {in: [east, west], instances: 4, failover: aurora-global}
users:
  app: {count: 100, enter: db}
incidents:
  the primary, then the other region: [{crash: db/1, for: 4 h}, {at: 1 h, outage: west, for: 1 h}]
what_if:
  aurora: {services: {db: {failover: {like: aurora, replication: {asynchronous: {lag: 1 s}}}}}}
  orchestrator: {services: {db: {failover: orchestrator}}}
