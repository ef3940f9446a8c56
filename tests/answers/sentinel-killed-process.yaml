hadr: 1
title: A closed connection starts Sentinel's timeout
services:
  cache: {instances: 5, failover: {like: redis-sentinel, detect: {heartbeat: {timeout: 1500 ms}}}}
users:
  shop: {rate: 500 writes/s, enter: cache}
incidents:
  killed: {kill: cache/1, for: 5 min}
  silent: {crash: cache/1, for: 5 min}
