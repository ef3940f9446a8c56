hadr: 1
places: [zurich, bern]
services:
  store: {in: [zurich, bern], failover: {decided_by: move}}
  registrar: {in_each: [zurich, bern], members: pool@any, failover: {decided_by: move}}
  pool: {in_each: [zurich, bern]}
users:
  staff: {count: 1000, enter: registrar@zurich}
runbooks:
  move:
    when: {lost: store}
    steps:
      - {fail_over: store, duration: 4 min}
      - {fail_over: registrar@lost, duration: 10 min}
