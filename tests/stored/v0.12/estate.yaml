hadr: 1
places: {prod: {}, dr: {failures: {}}}
links:
  wan: {between: [prod, dr], bandwidth: 100 Mbit/s, failures: {}}
services:
  hosts: {in_each: [prod, dr], instances: 1, capacity_each: 128 GB, reschedule: vmware-ha, failures: {}}
  db:
    tier: 1
    in: [prod, dr]
    cost_each: $100/month
    failover: {decided_by: admin, promotion: 30 min, write_rate: 10 MB/s, replication: {asynchronous: {lag: 5 min}}}
  wiki:
    tier: 2
    runs_on: hosts
    in: [prod, dr]
    instances: 1
    size_each: 64 GB
    needs: db
    stored_on: local
    backups: {nightly: {every: 1 day, in: dr}}
    restore: {decided_by: admin, duration: 4 h}
  crm: {like: wiki}
users:
  staff: {count: 50, enter: wiki, needs: crm}
people:
  admin: {count: 1, notice: 5 min, decide: 10 min}
objectives:
  back: {rto: 8 h, rpo: 25 h, after: disaster, of: [db, wiki, crm]}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
