hadr: 1
title: Three tiers in three zones
places: {region: {zones: 3, failures: {}}}
services:
  web: {instances: 3, capacity_each: 1500 users, needs: api, cost_each: $110/month}
  api: {instances: 3, capacity_each: 1300 users, needs: db, cost_each: $170/month}
  db: {instances: 3, failover: {detect: election}, cost_each: $130/month}
users: {customers: {count: 6000, enter: web}}
objectives:
  recovery: {rto: 1 min}
  headroom: {utilization: 80%}
  uptime: {availability: 99.99%}
