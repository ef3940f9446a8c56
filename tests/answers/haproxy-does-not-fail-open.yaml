hadr: 1
title: Health checks fail open or closed
services:
  db: {instances: 2, health_check: {like: haproxy, interval: 30 s, healthy_threshold: 5}}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {crash: db, for: 10 min}
what_if:
  primary: {services: {db: {failover: patroni}}}
  kubernetes: {services: {db: {health_check: kubernetes}}}
  aws-alb: {services: {db: {health_check: aws-alb}}}
  route-53: {services: {db: {health_check: route-53}}}
  default: {services: {db: {health_check: null}}}
