hadr: 1
title: A web application in three zones
question: A server or a zone fails. How long are customers down, and can the other zones carry the load?

places:
  frankfurt: {zones: 3}           # one site; instances are spread over its zones

users:
  customers: {count: 6000, enter: web}

services:
  web:
    instances: 6
    capacity_each: 2000 users
    overload: serve               # above that, users are still served; or `refuse`, `crash`
    health_check: haproxy         # how the load balancer detects a failed server
    needs: database               # web is down while the database is
  database:
    instances: 3
    failover: patroni             # one primary; a replica is promoted when it fails

objectives:                       # `hadr run` exits with 4 if one is missed
  recovery: {rto: 2 min}          # after any single server or zone failure
  data loss: {rpo: 10 s}
  headroom: {utilization: 80%}    # also while failed over
  uptime: {availability: 99.9%}
