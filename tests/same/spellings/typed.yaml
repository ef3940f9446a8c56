# Every alternative spelling, also for validating the JSON Schema. It means the same as `canonical.yaml`.
hadr: 1
x-server: &server {start: PT5M, retries: 1}
x-large: &large {retries: 9, capacity_each: 2k rps}
places:
  west: {zones: "2", mtbf: 50y, cost: 1.5M EUR/yr}
  east: {cost: "EUR 1,200/mo"}
  north:
links:
  wan: {between: [west, east], latency: 0, bandwidth: 100 Mbps, transit: No, mttr: 2 hrs}
services:
  web:
    <<: [*server, *large]
    instances: {west: 3, east: 1, north: 0}
    mtbf: 50,000 h
    mttr: 1h30m
    health_check: Route53
    overload: Refuse
  db:
    instances: {west: 1, east: 1}
    failover: {like: SQL Mirroring, witness: north, dynamic_quorum: False}
  cache:
    in: east
    instances: 3 nodes
    failover: {replication: {async: {lag: 5m}}}
    start:
people:
  dba: {hours: monday - Friday 4pm – 24:00}
users:
  shop: {rate: 90 Requests per minute, enter: web}
  staff: {count: 5k users, enter: db}
objectives:
  dr: {RTO: {at_most: 1h, after: region}, rpo: 0}
  availability: 99,999 %
