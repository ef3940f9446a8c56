# `hadr import` can write a file like this from your manifests.
hadr: 1
title: A shop on Kubernetes in three zones
question: A node or a zone fails. Can the remaining pods carry the load until the others are rescheduled?

places:
  cluster: {zones: 3}

users:
  visitors: {rate: 500 requests/s, enter: shop}

services:
  shop:
    runs_on: node                 # pods fail with their node
    instances: 9
    capacity_each: 100 requests/s
    overload: refuse              # requests beyond the capacity fail
    needs: database
  database:
    runs_on: node
    instances: 3
    failover: cloudnative-pg
    placement: {anti_affinity: zone}
  node:
    instances: 6
    capacity_each: 20 instances
    reschedule: {like: kubernetes, needs: control-plane}   # pods of a failed node restart elsewhere after about 6 min
  control-plane:                  # omit it if your provider runs it
    instances: 3
    min_available: majority       # of etcd; running pods do not need it

objectives:
  recovery: {rto: 3 min}
  headroom: {utilization: 90%}    # also while a zone is down
