hadr: 1
places: [main]
services:
  db:
    instances: 3
    failover: etcd
    failures: {disk: {mtbf: 5 years, mttr: 4 h, destroys: true}}
users: {clerks: {count: 40, enter: db}}
objectives: {data: {total_loss: once in 10000 years}}
study: {incidents: {trials: 2}}
