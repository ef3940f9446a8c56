hadr: 1
title: A shared-disk failover cluster
question: How long does a SQL Server failover cluster instance (FCI) on a SAN take to move to the other node?
sources:
  - "Microsoft, Always On failover cluster instances: one node at a time owns the instance and its shared storage"
  - "Assumed: the start time, and the reliability of the SAN"

users:
  application: {rate: 200 writes/s, enter: sql}

services:
  sql:
    instances: 2
    start: 90 s                   # to start the service and recover its databases, at each failover
    stored_on: san                # the only copy of the data
    failover:
      like: always-on             # Windows Server failover clustering (WSFC); on Linux, `pacemaker`
      shared_storage: true        # one copy of the data, so a failover loses none
      witness: file-share
  file-share: {}
  san:                            # the whole array; both nodes are down while it is
    failures:
      outage: {mtbf: 20 years, mttr: 4 h}

objectives:
  node failure: {rto: 3 min, rpo: 0 s, after: service sql}
  uptime: {availability: 99.9%}   # counts the SAN and the site too
