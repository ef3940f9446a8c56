hadr: 1
title: A pilot light in a second AWS region
question: The region is lost. How long until the RDS replica is promoted, and the cold standby on EC2 serves all users?
sources:
  - "AWS Architecture Blog, Disaster Recovery Architecture on AWS, Part III: Pilot Light and Warm Standby"
  - "Assumed: the replication lag, and all times"

places: {east: {zones: 3}, west: {zones: 3}}
users:
  customers: {rate: 1500 requests/s, enter: web@east, fallback: web@west, via: {dns: {ttl: 60 s}}}

services:
  web:
    in_each:
      east: {instances: 6}
      west: {instances: 4, standby: cold, start: 10 min}   # switched off
    capacity_each: 500 requests/s
    overload: refuse              # requests beyond the capacity fail
    needs: database
  database:
    in: east
    instances: 2
    health_check: {noticed_after: 60 s}   # until the connection pools and DNS caches of web find a new primary
    failover: {like: rds-multi-az, promotion: {cross_site: 10 min}, diverged: manual}
    copies: {replica: {in: west, lag: 30 s, promoted_by: on-call}}   # a read replica, promoted in `cross_site`

people:
  on-call: {notice: 5 min, decide: 10 min}   # take these from your last drill

runbooks:
  fail over:                      # no health check moves users, since the old database is still writable when it returns
    when: {lost: web@east}
    steps: [{fail_over: database}, {start: web@west}, {redirect: customers}]
  fail back:                      # RDS never fails back, and a promoted replica is a database of its own
    when: {back: web@east, for: 1 day}
    steps:
      - {title: Rebuild the former primary as a replica, duration: 2 h}
      - {fail_back: database}
      - {redirect: customers}

objectives:
  local failure: {rto: 5 min, rpo: 0 s, after: [instance, zone]}
  region loss: {rto: 1 h, rpo: 5 min, after: [site, disaster]}
