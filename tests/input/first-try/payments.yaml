hadr: 1
title: Payments API, active-active
places:
  us-east-1: {zones: 3}
  us-west-2: {zones: 3}
services:
  alb: {in: [us-east-1, us-west-2], managed: true, sla: 99.99%, needs: api}
  api:
    in: [us-east-1, us-west-2]
    instances: 6 per region
    capacity_each: 500 rps
    autoscale: {max: 12, takes: 3 min}
    needs: [ledger, idempotency]
  ledger:
    in: [us-east-1, us-west-2]
    instances: 4
    failover: aurora-global
    replication: async
    lag: 1s
  idempotency: {in: [us-east-1, us-west-2], sla: 99.999%}
users:
  east merchants: {rate: 2000 rps, enter: alb, prefer: us-east-1, dns: {ttl: 60s}}
  west merchants: {rate: 1200 rps, enter: alb, prefer: us-west-2, dns: {ttl: 60s}}
objectives:
  uptime: {availability: 99.99%}
  region loss: {rto: 5 min, rpo: 5s}
