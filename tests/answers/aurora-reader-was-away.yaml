hadr: 1
title: Aurora instances share one volume
services:
  db: {instances: 2, failover: aurora}
users:
  app: {count: 1200, enter: db}
incidents:
  it: [{crash: db/2, for: 30 min}, {at: 30 min, crash: db/1, for: 4 h}]
what_if:
  both stay down: {incidents: {it: {1: {for: 4 h}}}}
