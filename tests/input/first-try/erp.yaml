hadr: 1
title: ERP on SQL Always On
places:
  dc1: {}
  dc2: {}
links:
  wan: {between: [dc1, dc2], latency: 5 ms}
services:
  app:
    instances: {dc1: 4, dc2: 2}
    capacity_each: 400 users
    needs: [sql, ad]
    mtbf: 2 years
    mttr: 4h
  ad: {instances: {dc1: 2, dc2: 1}}
  sql:
    instances: {dc1: 2, dc2: 1}
    failover: always-on
    primary: dc1
    witness: dc1
    replication: {dc1: sync, dc2: async}
users:
  staff: {count: 1200, enter: app, hours: Mon-Fri 07:00-19:00}
incidents:
  fire: {fail: dc1, at: 10 min, duration: 2 days}
objectives:
  dr: {rto: 1h, rpo: 15 min}
  sla: {availability: 99.9%}
