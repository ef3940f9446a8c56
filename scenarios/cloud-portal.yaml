hadr: 1
title: A customer portal in Ireland, with a small standby in Frankfurt
question: Ireland fails on a Saturday. What is the recovery time, and can the small standby carry all users?

places:
  eu-west-1:    {zones: 3}
  eu-central-1: {zones: 3}

users:
  customers: {count: 15000, enter: alb@eu-west-1, fallback: alb@eu-central-1, via: dns}

services:
  alb:    {in_each: [eu-west-1, eu-central-1], sla: 99.99 %, needs: app}
  app:
    runs_on: node
    in_each: {eu-west-1: {instances: 12}, eu-central-1: {instances: 3}}
    capacity_each: 1500 users
    overload: serve
    needs: {aurora: {}, cache: {then: limited}}
  node:   {in_each: {eu-west-1: {instances: 6}, eu-central-1: {instances: 3}}, reschedule: kubernetes}
  cache:  {in_each: [eu-west-1, eu-central-1], sla: 99.9 %}
  aurora:
    in: eu-west-1
    instances: 3
    failover:
      like: aurora
      promotion: {cross_site: 5 min}     # assumed: the vendor says "several minutes or longer"
      failback: immediate
    copies: eu-central-1                 # the person on call promotes it

people:
  on-call: {notice: 10 min, decide: 20 min, hours: Mon-Fri 08:00-18:00, call_in: 1 h}

incidents:
  Ireland is lost: {at: Sat 14:00, outage: eu-west-1, for: 8 h}

objectives:
  a zone is lost:   {rto: {at_most: 5 min, after: zone}}
  a region is lost: {rto: {at_most: 1 h, after: site}}
  orders kept:      {rpo: 1 min}

what_if:
  somebody is always on duty: {people: {on-call: {hours: null}}}
  ten pods in Frankfurt:      {services: {app: {in_each: {eu-central-1: {instances: 10}}}}}
