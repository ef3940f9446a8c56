hadr: 1
title: Paired sites
places: [north, south]
users:
  north-office: {count: 17500, enter: home@north}
  south-office: {count: 17500, enter: home@south}
  north-remote: {count: 7500, enter: home@north, needs: [edge@any, director@any]}
  south-remote: {count: 7500, enter: home@south, needs: [edge@any, director@any]}
features:
  chat: {}
  dial-out: {needs: {gateway@any: {load: 60 calls per 1000 users}}}
services:
  home: {in_each: [north, south], members: front-end@any, failover: {like: lync-pool-pairing, decided_by: move}}
  front-end: {in_each: [north, south], instances: 8, capacity_each: 6660 users, cost_each: $6000/year, needs: store}
  gateway: {in_each: [north, south], instances: 2, capacity_each: 2000 calls, cost_each: $8000/year}
  edge: {in_each: [north, south], instances: 2, capacity_each: 12000 users, cost_each: $4000/year}
  director: {like: edge}
  store: {in_each: [north, south], failures: {}}
runbooks:
  move:
    when: {lost: front-end}
    steps: [{fail_over: home@lost, duration: 5 min}]
  return:
    when: {back: front-end, for: 1 h}
    steps: [{fail_back: home@back, duration: {base: 5 min, per_1000_users: 3 min}, users_meanwhile: limited}]
objectives:
  failback: {rto: {at_most: 90 min, after: failback, since: decision, until: service, level: full}}
