hadr: 1
title: A manual failover, in the right and the wrong order
question: Lisbon fails, and with it the configuration store. How does the order of the runbook steps affect the failover to Porto?
sources:
  - "Lync Server 2013, failing over a pool: first the Central Management Store, if it was there"
  - "Assumed: how long each step takes"

places: [lisbon, porto]

services:
  registrar: {in_each: [lisbon, porto], members: pool@any, failover: {decided_by: fail over, replication: asynchronous, failback: immediate}}
  pool:      {in_each: [lisbon, porto], instances: 2, capacity_each: 15000 users, overload: serve}
  store:     {in: [lisbon, porto], failover: {decided_by: fail over}}

users:
  lisbon: {count: 10000, enter: registrar@lisbon}
  porto:  {count: 10000, enter: registrar@porto}

runbooks:
  fail over:
    when: {lost: [pool, store]}
    steps:
      - {fail_over: store, unless: {up: store}, duration: 4 min}
      - {fail_over: registrar@lost, requires: {up: store}, duration: 10 min}

incidents:
  Lisbon is lost: {at: 1 h, outage: lisbon, for: 8 h}

objectives:
  taken over in 30 min: {rto: {at_most: 30 min, after: site, since: decision}}

what_if:
  the store comes last:
    runbooks:
      fail over:
        steps:
          - {fail_over: registrar@lost, requires: {up: store}, duration: 10 min}
          - {fail_over: store, duration: 4 min}
