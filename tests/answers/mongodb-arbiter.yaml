hadr: 1
title: MongoDB with an arbiter defaults to w = 1
services:
  db: {instances: 2, failover: {like: mongodb, witness: w}}
  w: {}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {crash: db/2, for: 1 h}
what_if:
  three sites: {places: [a, b, c], services: {db: {in: [a, b]}, w: {in: c}}}
  majority: {services: {db: {failover: {replication: {synchronous: {wait_for: majority}}}}}}
