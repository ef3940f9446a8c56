hadr: 1
title: A primary and two read replicas
question: One replica fails. Can the other carry all reads?

users:
  clients: {rate: 900 requests/s, writes: 10 %, enter: database}

services:
  database: {instances: 3, capacity_each: 1000 requests/s, overload: serve, failover: {like: aurora, read_from: replicas}}

incidents:
  both replicas: {crash: [database/2, database/3], for: 1 h}

what_if:
  the primary reads too: {services: {database: {failover: {read_from: all}}}}
