hadr: 1
title: A shared database, its cache and a queue
question: The cache fails, or a sale doubles demand. Does the database hold? How long do orders wait when their worker stops?

users:
  customers: {rate: 4000 requests/s, enter: api}
  orders:    {rate: 50 messages/s, enter: worker, backlog: unlimited}

services:
  api:
    instances: 3
    needs: {cache: {then: limited}, db: {load: 10%, load_without: {cache: 40%}}}
  worker:
    capacity_each: 200 messages/s
    overload: serve
    mttr: 2 min
    needs: {db: {load: 2 requests per message}}
  cache: {mttr: 10 min}
  db:    {sla: 99.99%, capacity_each: 1500 requests/s, overload: serve}

incidents:
  sale: {demand: 2x, of: customers, for: 2 h}
  worker stops: {crash: worker, for: 200 s}

objectives:
  headroom: {utilization: 90%}
  prompt: {delay: {at_most: 15 min, after: instance}}

what_if:
  two caches: {services: {cache: {instances: 2}}}
