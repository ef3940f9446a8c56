hadr: 1
title: ERP with a half-size DR site
places: [dc1, dc2]
users:
  staff: {count: 1200, enter: app@dc1, fallback: app@dc2}
services:
  app:
    in_each: {dc1: {instances: 4}, dc2: {instances: 2}}
    capacity_each: 400 users
    needs: [sql, directory]
  directory: {in: [dc1, dc2], instances: 3}
  sql:
    in: dc1
    instances: 2
    failover: {like: always-on, witness: share}
    copies: {dr: {in: dc2, lag: 30 s}}
  share: {in: dc1}
  archive: {in: dc2}
objectives:
  recovery: {rto: 1 h}
  headroom: {utilization: 80 %}
what_if:
  full-size DR: {services: {app: {in_each: {dc2: {instances: 4}}}}}
