hadr: 1
services: {db: {instances: 3, failover: etcd, failures: {disk: {mtbf: 5 years, mttr: 1 day, destroys: true}}}}
users: {staff: {count: 9, enter: db}}
objectives: {durable: {total_loss: once in 1000 years}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
