hadr: 1
title: Replicas are destroyed together, or one after another
places: [a, b, c, vault]
services:
  db:
    in: [a, b]
    failover: {voters: managed, detect: {noticed_after: 10 s}, promotion: 5 s, replication: {asynchronous: {lag: 5 min}}}
    backups: {nightly: {every: 1 day, at: "00:00", in: vault}}
    restore: 3 h
  quorum:
    in: [a, b, c]
    failover: {detect: {noticed_after: 10 s}, promotion: 5 s, replication: {synchronous: {wait_for: majority}}}
  shipped:
    in: a
    failover: {voters: managed, detect: {noticed_after: 10 s}, promotion: 5 s}
    copies: {b: {lag: 10 min, promoted_by: nobody, restore: 1 h}}
  global:
    members: [pool@a, pool@b]
    failover: {voters: managed, detect: {noticed_after: 10 s}, promotion: 5 s, replication: {asynchronous: {lag: 20 s}}}
  pool: {in_each: [a, b], instances: 2}
  log:
    in: [a, b, c]
    failover: {voters: managed, replication: synchronous, partitions: {count: 6, copies: 2}}
users:
  staff:   {count: 10, enter: db}
  voters:  {count: 10, enter: quorum}
  clerks:  {count: 10, enter: shipped}
  buyers:  {count: 10, enter: global}
  writers: {count: 10, enter: log}
people: {on-call: {notice: 0 s, decide: 30 min}}
incidents:
  primary:           {at: 1 min, destroy: a}
  replica:           {at: 10 h, destroy: b}
  rebuilt:           {at: 10 h, destroy: a, for: 2 h}
  both:              {at: 10 h, destroy: [a, b], for: 2 h}
  in turn:           [{at: 10 h, destroy: a}, {at: 12 h, destroy: b}]
  after the reseed:  [{at: 10 h, destroy: a, for: 2 h}, {at: 20 h, destroy: b}]
  during the reseed: [{at: 10 h, destroy: a, for: 2 h}, {at: 725 min, destroy: b}]
  replica down:      [{at: 9 h, outage: b, for: 7 h}, {at: 10 h, destroy: a, for: 1 h}]
