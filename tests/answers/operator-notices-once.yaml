hadr: 1
title: One operator fails over two tiers
places: [east, west]
services:
  shop: {members: [app@east, app@west], failover: {decided_by: on-call}}
  app: {in_each: [east, west], instances: 2, needs: db}
  db: {in: [east, west], failover: {decided_by: on-call, replication: asynchronous}}
users:
  customers: {count: 1000, enter: shop}
what_if:
  no replica: {services: {db: {in: east, failover: null}}}
  instances: {services: {app: null, shop: {members: null, in: [east, west], needs: db}}}
  one operator: {people: {on-call: {count: 1}}}
