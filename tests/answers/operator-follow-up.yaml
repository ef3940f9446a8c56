hadr: 1
title: An operator who knows of an incident only has to decide
services:
  db: {instances: 2, failover: {decided_by: on-call}}
users:
  app: {count: 100, enter: db}
incidents:
  it: [{crash: db/1, for: 4 h}, {crash: db/2, for: 1 h}]
what_if:
  dns:
    places: [east, west]
    services: {db: {in: west}, web: {in: east}}
    users: {app: {enter: web, fallback: db, via: {dns: {decided_by: on-call, ttl: 0 s}}}}
    incidents: {it: [{crash: [web, db/1], for: 4 h}]}
  no start:
    services: {db: {start: 1 min, fails_to_start: 100 %, failover: {standby: cold}}}
    incidents: {it: [{crash: db/1, for: 4 h}]}
