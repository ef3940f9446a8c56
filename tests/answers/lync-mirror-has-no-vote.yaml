hadr: 1
title: Only the primary SQL server votes in a Lync pool
services:
  db: {instances: 2, failover: {like: lync-front-end-pool, witness: sql}}
  sql: {instances: 2, failover: {like: sql-mirroring, witness: managed}}
users:
  app: {count: 1200, enter: db}
incidents:
  it: [{crash: sql/1, for: 4 h}, {at: 31 min, crash: db/2, for: 1 h}]
what_if:
  by name: {services: {db: {failover: {witness: sql/1, witness_role: voter}}}}
  the mirror votes: {services: {db: {failover: {witness: sql/2}}}}
