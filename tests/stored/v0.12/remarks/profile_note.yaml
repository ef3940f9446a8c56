hadr: 1
services: {db: {instances: 2, failover: pg-auto-failover}}
users: {staff: {count: 10, enter: db}}
incidents: {restart: {kill: db/1, for: 1 s}}
objectives: {back: {rto: 5 s, after: incident}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
