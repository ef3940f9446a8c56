hadr: 1
services:
  node: {instances: 2}
  sales: {runs_on: node, instances: 2, capacity_each: 1000 users, failover: {quorum: 1}}
  stock: {runs_on: node, instances: 2, capacity_each: 1000 users, failover: {quorum: 1}}
users:
  sellers: {count: 600, enter: sales}
  packers: {count: 600, enter: stock}
objectives: {room: {utilization: 80%}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
