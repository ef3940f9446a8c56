hadr: 1
title: A Galera cluster shrinks
services:
  db: {instances: 5, failover: galera}
users:
  app: {count: 1200, enter: db}
incidents:
  it: [{at: 1 min, crash: db/5, for: 2 h}, {at: 11 min, crash: db/4, for: 2 h}, {at: 21 min, crash: db/3, for: 2 h}]
what_if:
  at once: {incidents: {it: [{crash: [db/3, db/4, db/5], for: 2 h}]}}
  primaries: {incidents: {it: {1: {crash: db/1}, 2: {crash: db/2}}}}
