hadr: 1
title: A guest is destroyed, and its host survives
places: [main, vault]
services:
  host: {in: main, instances: 3}
  vm:
    runs_on: host
    start: 1 min
    backups: {nightly: {every: 1 day, at: "00:00", in: vault}}
    restore: 3 h
  db:
    runs_on: host
    instances: 2
    start: 1 min
    failover: {voters: managed, detect: {noticed_after: 10 s}, promotion: 5 s, replication: {asynchronous: {lag: 7 s}}}
    backups: {nightly: {every: 1 day, at: "00:00", in: vault}}
    restore: 3 h
users:
  staff: {count: 10, enter: vm}
  clerks: {count: 10, enter: db}
incidents:
  all: {at: 12 h, destroy: [vm, db]}
  primary: {at: 12 h, destroy: db/1}
  in turn: [{at: 12 h, destroy: db/1}, {at: 14 h, destroy: db/2}]
what_if:
  instant start: {services: {vm: {start: 0 s}, db: {start: 0 s}}}
  restart: {services: {vm: {restart: 5 min}}}
