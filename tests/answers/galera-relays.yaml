hadr: 1
title: The Galera arbitrator relays messages
places: [a, b, c]
services:
  db: {in: [a, b], instances: 4, failover: {like: galera, witness: garbd}}
  garbd: {in: c}
users:
  north: {count: 600, in: a, enter: db}
  south: {count: 400, in: b, enter: db}
