hadr: 1
places: {hall: {failures: {}}}
services:
  worker: {instances: 1, capacity_each: 30 messages/s, mtbf: 1000 h, mttr: 1 h}
  db:
    instances: 1
    mtbf: 1000 h
    mttr: 10 h
    cost_each: $100/month
    backups: {nightly: {every: 1 day, keep: 7 days}}
    restore: {decided_by: dba, duration: 6 h}
    corruptions: {ransomware: {mtbf: 3 months, noticed_after: {exponential: 5 days}}}
    data_loss_cost: $5M
users:
  staff: {count: 100, enter: db, downtime_cost: $100/h}
  orders: {rate: 10 messages/s, enter: worker, backlog: unlimited}
people:
  dba: {notice: 5 min, decide: 10 min}
objectives:
  open: {availability: {at_least: 99.9%, hours: Mon-Fri 08:00-18:00}}
  prompt: {delay: 15 min}
  durable: {total_loss: once in 1000 years}
  current: {write_loss: {at_most: once in 10 years, beyond: 1 h}}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
