hadr: 1
title: A load-balanced pool
question: A server fails. How long are its users down, and can the other servers carry the load?

users:
  staff: {count: 6000, enter: web}

services:
  web:
    instances: 5                  # try `hadr sweep FILE -P services.web.instances=3..6`
    capacity_each: 2000 users
    overload: serve               # above that, users are still served; or `refuse`, `crash`
    sign_in_rate_each: 20 users/s # how fast each survivor admits displaced users
    cost_each: $100/month
    health_check: {interval: 5 s, timeout: 2 s, unhealthy_threshold: 3}
    failures:
      crash: {mtbf: 4000 h, mttr: 4 h}   # mean time between failures, and to repair

objectives:
  recovery: {rto: 1 min}
  headroom: {utilization: 80%}    # also while one server is down

what_if:                          # variants are compared with the design above
  four servers: {services: {web: {instances: 4}}}
