hadr: 1
title: A growing shop
places:
  east: {}
services:
  web:
    instances: 3
    capacity_each: 80 users
    cost_each: $100/month
    mtbf: 1000 h
    mttr: 10 h
    needs: db
  db:
    instances: 2
    failover: {like: always-on, witness: managed}
    outages: {history: {mtbf: 6 months, mttr: 1 h}}
maintenance:
  patching: {of: web, every: 30 days, duration: 20 min}
users:
  staff: {count: 100, enter: web, growth: 20%}
objectives:
  headroom: {utilization: {at_most: 80%, after: instance}}
  two servers: {rto: {at_most: 10 h, after: instance, then: instance}}
  while patching: {rpo: {at_most: 1 min, during: maintenance, after: primary}}
  uptime: {availability: {at_least: 99%, window: 30 days}}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
