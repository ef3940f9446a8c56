hadr: 1
places: {main: {}, vault: {failures: {}}}
services:
  web:
    in: main
    instances: 2
    needs: db
    health_check: {deep: false}
    failures: {crash: {mtbf: 1000 h, mttr: 10 h, beta: 5%}}
  db:
    in: main
    instances: 2
    failover: {like: patroni, status_timeout: 20 s}
    data: {size: 864 GB, throughput: 240 MB/s, write_rate: 10 MB/s}
    backups: {full: {every: 1 day, logs_every: 15 min, in: vault}}
    restore: {to: vault}
    guessed: {failover.status_timeout: a survey}
users:
  staff: {count: 100, enter: web, downtime_cost: $100/h}
  guests: {count: 20, enter: web, downtime_cost: $10/h}
objectives:
  back: {rto: {at_most: 10 min, after: instance}}
  accepted: {rto: {at_most: 10 min, after: instance, of: web, accepts: [common_cause]}}
  kept: {rpo: {at_most: 30 min, after: disaster}}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
what_if:
  open: {objectives: {later: {rto: {at_most: 1 h, untested: not agreed}}}}
