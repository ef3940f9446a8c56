hadr: 1
title: Five hundred servers
places: [north, south]
services:
  web: { in_each: [north, south], instances: 200, capacity_each: 500 users, needs: api }
  api: { in_each: [north, south], instances: 50, capacity_each: 2000 users }
users:
  buyers: { count: 80000, enter: web@any }
study: { incidents: { trials: 1 }, year: { trials: 2, horizon: 1 day, sampling: plain } }
