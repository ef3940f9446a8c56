hadr: 1
places: [a, b]
links: {wan: {between: [a, b], bandwidth: 100 Mbit/s}}
services:
  web: {in: [a, b], failover: {decided_by: on-call, replication: asynchronous, write_rate: 20 MB/s}}
users: {staff: {count: 1000, enter: web}}
objectives: {kept: {rpo: 1 min, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
