hadr: 1
title: A promoted copy fails before the primary site has caught up
places: [main, standby]
services:
  witness: {in: main}
  sql:
    in: main
    instances: 2
    failover: {like: always-on, witness: witness}
    copies: {remote: {in: standby, lag: 30 s}}
users:
  staff: {count: 100, enter: sql}
incidents:
  both sites: [{at: 1 h, outage: main, for: 9 h}, {at: 9 h, outage: standby, for: 3 h}]
  missed failover:
    - {at: 1 h, crash: witness, for: 8 h}
    - {at: 2 h, outage: standby, for: 5 h}
    - {at: 4 h, crash: sql/1, for: 2 h}
    - {at: 14 h, outage: main, for: 4 h}
