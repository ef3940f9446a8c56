hadr: 1
title: PostgreSQL with a remote standby
question: The primary fails or is partitioned. Which acknowledged writes are lost, and how long do writes wait for a synchronous standby?
sources:
  - "PostgreSQL 15, streaming replication: a partitioned primary keeps running; failovers in this setting were measured"
  - "Assumed: the writes, the latency and the lag"

places: [here, there]
links:
  wan: {between: [here, there], latency: 100 ms}

users:
  writer: {rate: 100 writes/s, enter: postgres}

services:
  postgres:
    in: [here, there]
    failover: {voters: watcher, detect: {health_check: {interval: 1 s, timeout: 500 ms}}, replication: {asynchronous: {lag: 1 s}}}
  watcher: {in: there}

incidents:
  its process dies:   {at: 10 s, kill: postgres/1, for: 10 min}
  cut off, and alive: {at: 10 s, cut: wan, for: 10 min}

objectives:
  at most 10 s of writes are lost: {rpo: 10 s}

what_if:
  synchronous:        {services: {postgres: {failover: {replication: synchronous}}}}     # until the standby stops responding
  always synchronous: {services: {postgres: {failover: {replication: {synchronous: {at_least: 2}}}}}}
