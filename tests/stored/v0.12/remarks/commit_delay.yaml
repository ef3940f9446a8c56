hadr: 1
places: [london, sydney]
links: {wan: {between: [london, sydney], latency: 140 ms}}
services: {db: {in: [london, sydney], failover: {decided_by: on-call, replication: synchronous}}}
users: {staff: {count: 100, enter: db}}
objectives: {writes: {commit_delay: 10 ms}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
