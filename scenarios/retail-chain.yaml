hadr: 1
title: A retail chain with 40 branches
question: How many store-hours are lost a year, how often are all stores down at once, and does an LTE backup pay?
sources:
  - "Assumed: all rates, times and prices"

places:
  hq: {}
  branch: {count: 40}                   # branch-1 to branch-40, each with the links, services and users below

links:
  dsl: {between: [hq, branch], sla: 99.5%, mttr: 8 h}
  lte: {between: [hq, branch], sla: 99%, mttr: 4 h, cost: $30/month}

services:
  vpn:    {in: hq, instances: 2, needs: app}
  app:    {in: hq, instances: 2, needs: db}
  db:     {in: hq, instances: 2, failover: {like: always-on, witness: hq}}
  router: {in: branch, mtbf: 5 years, mttr: 1 day, needs: vpn}
  store:  {in: branch, mtbf: 3 years, mttr: 1 day, needs: {router: {tolerate: 4 h}}}   # works offline for 4 h
  till:   {in: branch, instances: 3, mtbf: 2 years, mttr: 1 day, needs: store}

users:
  shop: {in: branch, count: 3, enter: till, downtime_cost: $6000/day}   # $500 for each open hour

incidents:
  the DSL carrier fails: {cut: dsl, for: 8 h}

objectives:
  open: {availability: {at_least: 99.9%, hours: 08:00-20:00}}

what_if:
  no LTE: {links: {lte: null}}
