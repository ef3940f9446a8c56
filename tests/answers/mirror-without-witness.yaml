hadr: 1
title: A mirror without a witness needs no quorum
services:
  db: {instances: 2, failover: sql-mirroring}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {crash: db/2, for: 1 h}
what_if:
  dba: {people: {dba: {notice: 1 min, decide: 1 min}}, services: {db: {failover: {forced_by: dba}}}}
