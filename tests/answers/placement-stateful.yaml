hadr: 1
title: Three etcd pods, of which two lose their node
services:
  db: {runs_on: node, instances: 3, failover: etcd}
  node: {instances: 6, reschedule: kubernetes}
users:
  app: {count: 1200, enter: db}
incidents:
  overlapping: [{crash: node/1, for: 4 h}, {at: 31 min, crash: node/2, for: 4 h}]
  successive: [{crash: node/1, for: 20 min}, {at: 1 h, crash: node/2, for: 20 min}]
what_if:
  moved: {services: {db: {placement: {reschedule: automatic}}}}
  three nodes: {services: {node: {instances: 3}, db: {placement: {reschedule: automatic}}}}
  anti-affinity: {services: {node: {instances: 3}, db: {placement: {reschedule: automatic, anti_affinity: host}}}}
