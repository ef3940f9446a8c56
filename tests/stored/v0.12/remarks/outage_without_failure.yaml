hadr: 1
services:
  db: {instances: 2, capacity_each: 800 users, failover: rds-multi-az}
users:
  clerks: {count: 1000, enter: db, demand: {base: 20%, periods: [Mon-Fri 09:00-17:00]}}
objectives: {back: {rto: 5 min}}
study: {year: {trials: 2}}
