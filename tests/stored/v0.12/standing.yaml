hadr: 1
services:
  web: {instances: 2, capacity_each: 80 users, cost_each: $100/month, mtbf: 1000 h, mttr: 10 h}
users:
  staff: {count: 100, enter: web, downtime_cost: $100/h}
objectives:
  recovery: {rto: 1 min}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
what_if:
  relaxed: {users: {staff: {count: 50}}, objectives: {recovery: {rto: 1 h}}}
