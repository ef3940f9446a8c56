hadr: 1
title: Virtual machines replicated to a DR site
question: With VMware SRM (Site Recovery Manager), Azure Site Recovery (ASR) or Zerto, how long does the failover take?
sources:
  - "Microsoft, Azure Site Recovery, About recovery plans: the database starts first, then the middleware, then the web tier"
  - "Assumed: the replication interval, and all times"

places: [prod, dr]
users:
  staff: {count: 1500, enter: web@prod, fallback: web@dr, via: {dns: {ttl: 5 min}}}

# Each tier is one VM, whose replica in dr is switched off.
x-vm: &vm {in_each: [prod, dr], standby: cold, runs_on: host, stored_on: storage}

services:
  db: {<<: *vm, start: 10 min}    # to boot, and start the application
  app: {<<: *vm, start: 10 min, needs: db}
  web: {<<: *vm, start: 5 min, needs: app}
  host: {in_each: [prod, dr], instances: 2, reschedule: vmware-ha}
  storage:                        # one instance stands for all storage of a site
    in: [prod, dr]
    failures: {outage: {mtbf: 20 years, mttr: 4 h}}
    failover:
      decided_by: recovery plan
      promotion: 10 min           # to make the replicas writable, and register the VMs
      failback_at: Sun 02:00      # the VMs are shut down, and boot in prod
      replication: {batches: {every: 5 min, duration: 1 min}}   # if continuous: {asynchronous: {lag: 10 s}}

people:
  on-call: {notice: 5 min, decide: 25 min}   # take these from your last drill

runbooks:
  recovery plan:
    when: {lost: storage}
    steps:                        # the boot order; each step waits for the one before
      - {fail_over: storage}
      - {start: db@dr}
      - {start: app@dr}
      - {start: web@dr}

objectives:
  site loss: {rto: 90 min, rpo: 15 min, after: [site, disaster]}
  array loss: {rto: 90 min, after: leader storage}
