hadr: 1
places:
  west: {zones: 2, failures: {outage: {mtbf: 50 years}}, cost: 1500000 EUR/year}
  east: {cost: 14400 EUR/year}
  north: {}
links:
  wan: {between: [west, east], latency: 0 s, bandwidth: 12.5 MB/s, transit: false, failures: {cut: {mttr: 2 h}}}
services:
  web:
    start: 5 min
    retries: 1
    capacity_each: 2000 requests/s
    instances: 4
    in: [west-a, west-b, west-a, east]
    failures: {crash: {mtbf: 50000 h, mttr: 90 min}}
    health_check: route-53
    overload: refuse
  db:
    instances: 2
    in: [west-a, east]
    failover: {like: sql-mirroring, witness: db-witness, dynamic_quorum: false}
  cache:
    in: east
    instances: 3
    failover: {replication: {asynchronous: {lag: 5 min}}}
  db-witness: {in: north}
people:
  dba: {hours: Mon-Fri 16:00-00:00}
users:
  shop: {rate: 1.5 requests/s, enter: web}
  staff: {count: 5000, enter: db}
objectives:
  dr (rto): {rto: {at_most: 1 h, after: site}}
  dr (rpo): {rpo: 0 s}
  availability: {availability: 99.999%}
