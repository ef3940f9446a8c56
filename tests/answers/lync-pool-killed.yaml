hadr: 1
title: The services of a paired pool are stopped
places: [a, b]
services:
  pool: {in_each: [a, b], instances: 3}
  db: {members: [pool@a, pool@b], failover: lync-pool-pairing}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {kill: pool@a, for: 4 h}
