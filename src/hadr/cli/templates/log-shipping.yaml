hadr: 1
title: SQL Server log shipping to a DR site
question: The main site is lost. How many transactions have not been shipped, and how long does the manual failover take?
sources:
  - "Microsoft, About log shipping: jobs back up, copy and restore the log, and there is no automatic failover"
  - "Assumed: the schedules of the jobs, and all times"

places: [main, dr]

users:
  staff: {count: 500, enter: app@main, fallback: app@dr, via: {dns: {ttl: 5 min}}}

services:
  app:
    in_each:
      main: {}
      dr: {standby: cold, start: 10 min}   # switched off; it starts once sql works
    instances: 2
    needs: sql
  sql:
    in: [main, dr]                # the primary and the secondary
    failover:
      decided_by: dba
      promotion: 20 min           # to restore the remaining logs, and recover the database
      diverged: manual            # the former primary stays out until the DBA makes it a secondary
      failback_at: Sun 02:00      # the DBA's planned switchover, which takes as long
      replication:
        batches:
          every: 15 min           # the interval of the backup job
          duration: 15 min        # the longest wait for the copy job, and the copy itself

people:
  dba: {notice: 5 min, decide: 25 min}   # take these from your last drill

objectives:
  recovery: {rto: 90 min, after: [instance, site, disaster]}
  data loss: {rpo: 35 min, after: [instance, site, disaster]}   # both intervals count
