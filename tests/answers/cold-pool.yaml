hadr: 1
title: A cold pool takes its start time
places: [east, west]
services:
  shop: {members: [app@east, app@west], failover: {decided_by: on-call, standby: cold}}
  app: {in_each: [east, west], instances: 4, start: 10 min}
users:
  customers: {count: 1000, enter: shop}
objectives:
  open again: {rto: {at_most: 20 min, after: site}}
what_if:
  instances: {services: {app: null, shop: {members: null, in: [east, west], start: 10 min}}}
