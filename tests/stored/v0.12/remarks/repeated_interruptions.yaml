hadr: 1
services:
  db:
    instances: 2
    mttr: {uniform: [4 h, 4 h]}
    failover: {witness: managed, detect: {noticed_after: 10 s}, promotion: 10 min, failback: immediate}
users: {clerks: {count: 40, enter: db}}
objectives: {back: {rto: 15 min}}
study: {year: {trials: 2}}
