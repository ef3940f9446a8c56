hadr: 1
places: {east: {failures: {}}, west: {failures: {}}}
links:
  wan: {between: [east, west], bandwidth: 100 Mbit/s, failures: {}}
services:
  web: {in: east, instances: 2, capacity_each: 100 users, cost_each: $100/month, needs: db}
  worker: {in: east, instances: 1, capacity_each: 30 messages/s, mtbf: 1000 h, mttr: {uniform: [1 h, 1 h]}}
  db: {in: [east, west], failover: {decided_by: on-call, write_rate: 10 MB/s, replication: {asynchronous: {lag: 5 s}}}}
users:
  staff: {count: 80, enter: web}
  orders: {rate: 10 messages/s, enter: worker, backlog: unlimited}
objectives:
  prompt: {delay: 6 h}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
