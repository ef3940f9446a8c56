hadr: 1
title: Two paired Lync Server pools
question: A site fails. When can its users make calls again, and when do they have full service?

places: [lisbon, porto]

users:
  lisbon staff: {count: 9000, enter: registrar@lisbon}
  porto staff: {count: 7000, enter: registrar@porto}

features:
  calls: {works_in_limited_mode: true}   # the backup pool offers these before the failover
  presence: {}

services:
  registrar:
    in_each: [lisbon, porto]
    members: front-end@any        # the local pool, then the other one
    failover: {like: lync-pool-pairing, decided_by: admin}
  front-end:
    in_each: [lisbon, porto]
    instances: 4
    failover: {like: lync-front-end-pool, witness: sql}   # pool quorum, and routing groups with three replicas
    stateful: false               # like that of sql, its data counts under registrar
    capacity_each: 6660 users
    overload: serve               # above that, users are still served; or `refuse`, `crash`
    needs: {sql: {tolerate: 30 min, then: limited}}   # degraded after 30 min without SQL
  sql: {in_each: [lisbon, porto], instances: 2, failover: {like: sql-mirroring, witness: witness}, stateful: false}
  witness: {in_each: [lisbon, porto]}

people:
  admin: {notice: 5 min, decide: 10 min, act: 10 min}

runbooks:
  give back:                      # Lync never fails back by itself
    when: {back: front-end, for: 1 h}
    by: admin
    steps:
      - {fail_back: registrar@back, duration: {base: 5 min, per_1000_users: 3 min}, users_meanwhile: limited}

objectives:
  calls restored: {rto: {at_most: 10 min, after: site, of: calls}}
  full service: {rto: {at_most: 30 min, after: site, level: full}}
