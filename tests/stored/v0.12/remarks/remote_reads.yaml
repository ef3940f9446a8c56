hadr: 1
title: A readable standby in the DR site
places: [main, dr]
services:
  db:
    in: main
    capacity_each: 1000 users
    failover: {like: oracle-data-guard, read_from: replicas, standby_serves: reads}
    copies: {far: {in: dr, lag: 2 s}}
users:
  staff: {count: 1200, enter: db, writes: 25%}
incidents:
  short outage: {outage: main, for: 10 min}
objectives:
  headroom: {utilization: 100%, after: link}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
