hadr: 1
places: {prod: {title: Oslo}, dr: {title: Bergen, failures: {}}}
services:
  app: {in_each: [prod, dr], instances: 1, needs: db}
  db:
    title: Orders/Billing
    details: {owner: Finance}
    last_test: {date: June 2026, recovery_time: 3 h, data_loss: 2 s}
    in: [prod, dr]
    failover: {decided_by: admin, promotion: 5 min, replication: {asynchronous: {lag: 5 s}}}
users:
  staff: {count: 50, enter: app@prod, fallback: app@dr}
people:
  admin: {count: 1, notice: 5 min, decide: 10 min}
runbooks:
  switch:
    when: {lost: app@prod}
    by: admin
    steps:
      - {fail_over: db}
      - {title: Validate the application, duration: 20 min}
      - {redirect: staff, duration: 1 min}
objectives:
  back: {rto: 2 h, rpo: 1 min, after: disaster, of: db}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
