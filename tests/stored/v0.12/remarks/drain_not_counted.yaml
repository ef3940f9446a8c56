hadr: 1
places: [main, dr]
links: {wan: {between: [main, dr], bandwidth: 100 Mbit/s}}
services:
  db:
    in: [main, dr]
    capacity_each: 200 requests/s
    failover: {decided_by: on-call, replication: asynchronous, write_rate: 60 Mbit/s}
users: {shop: {rate: 100 requests/s, enter: db, backlog: unlimited}}
objectives: {kept: {rpo: 4 h, after: disaster}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
