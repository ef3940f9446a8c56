hadr: 1
title: A shared database and its cache
question: The cache fails, or a sale doubles demand. Does the database hold?

users:
  customers: {rate: 4000 requests/s, enter: api}
  orders:    {rate: 50 messages/s, enter: worker}

services:
  api:
    instances: 3
    needs: {cache: {then: limited}, db: {load: 10%, load_without: {cache: 40%}}}
  worker:
    capacity_each: 200 messages/s
    needs: {db: {load: 2 requests per message}}
  cache: {mttr: 10 min}
  db:    {sla: 99.99%, capacity_each: 1500 requests/s}

incidents:
  sale: {demand: 2x, of: customers, for: 2 h}

objectives:
  headroom: {utilization: 90%}

what_if:
  two caches: {services: {cache: {instances: 2}}}
