hadr: 1
title: A web shop in two regions
question: A region fails. How long until the other one serves the shoppers, and how much data is lost?

places:
  west: {zones: 3}                # west-a, west-b, west-c
  east: {zones: 3}

users:
  shoppers:
    count: 20000
    enter: web@west
    fallback: web@east            # where they go when west fails
    via: {dns: {ttl: 60 s}}

services:
  web:
    in_each: [west, east]         # a separate pool in each region
    instances: 6
    capacity_each: 6000 users
    overload: serve               # above that, users are still served; or `refuse`, `crash`
    needs: orders
  orders:
    in: [west-a, west-b]          # the primary and its standby
    failover:
      like: patroni
      diverged: manual            # without use_pg_rewind, an operator must rebuild a former primary
      failback_at: Sun 02:00      # an operator's switchover to orders/1; Patroni never fails back itself
    copies: {remote: {in: east, lag: 5 s}}   # an asynchronous replica, promoted manually

people:
  on-call: {notice: 5 min, decide: 10 min}

objectives:
  regional failover: {rto: {at_most: 30 min, after: site}}
  data loss: {rpo: {at_most: 1 min, after: disaster}}   # if a region is destroyed
