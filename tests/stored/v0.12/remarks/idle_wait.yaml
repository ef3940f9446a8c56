hadr: 1
services:
  db:
    instances: 2
    mttr: {uniform: [10 s, 10 s]}
    failover: {decided_by: on-call, promotion: 30 min}
users: {clerks: {count: 40, enter: db}}
objectives: {back: {rto: 5 min}}
study: {year: {trials: 2}}
