hadr: 1
services:
  database: {instances: 2, failover: {like: sql-mirroring, witness: share}}
  share: {needs: database}
users:
  staff: {count: 100, enter: database}
incidents:
  power: {outage: site, for: 1 h}
