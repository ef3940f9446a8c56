hadr: 1
title: Four disaster recovery strategies
question: A region is destroyed. What does each step beyond backup and restore (the baseline) buy?

# Times and prices are examples: put in your own.
places: [east, west]
links:
  backbone: {between: [east, west], failures: {}}
assume: {promotion: 2 min}              # of a replica in the other region
people:
  on-call: {notice: 5 min, decide: 10 min}

users:
  customers: {count: 6000, enter: shop}

services:
  shop:
    members: [app@east, app@west]
    failover: {decided_by: on-call, standby: cold, promotion: 1 min, failback: immediate}
  app:
    in_each:
      east: {}
      west: {start: 45 min, cost_each: $0/month}      # counted as servers, but deployed only after a disaster
    instances: 8
    capacity_each: 1000 users
    overload: refuse
    needs: orders
    cost_each: $200/month
  orders:
    in: east
    instances: 2
    failover: {voters: managed, detect: {noticed_after: 20 s}, promotion: 10 s, replication: synchronous, failback: immediate}
    backups:
      nightly: {every: 1 day, in: west, cost: $100/month}
    restore: {to: west, duration: 4 h}
    cost_each: $800/month

objectives:
  back within an hour: {rto: {at_most: 1 h, after: disaster}}
  orders kept:         {rpo: {at_most: 5 min, after: disaster}}

what_if:
  pilot light:                          # a live replica, and application servers that are switched off
    services:
      app: {in_each: {west: {start: 20 min, cost_each: $10/month}}}
      orders: {copies: {west: {lag: 5 s}}, restore: {to: null}}
  warm standby:                         # a live replica, and a small running pool that scales out
    services:
      shop: {failover: {standby: hot}}
      app:
        in_each:
          west: {instances: 2, autoscale: {max: 8, target: 75 %, delay: 5 min}, start: null, cost_each: $200/month}
      orders: {copies: {west: {lag: 5 s}}, restore: {to: null}}
  active-active:                        # both regions serve users, and no person has to decide
    services:
      shop: {members: null, failover: null, split: {app@east: 1, app@west: 1}}
      app: {in_each: {west: {start: null, cost_each: $200/month}}}
      orders: {in: [east, west], instances: 4, restore: {to: null}}
