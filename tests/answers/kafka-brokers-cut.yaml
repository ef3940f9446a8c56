hadr: 1
title: Two Kafka brokers lose each other but not the controllers
places: [a, b, c]
services:
  db: {in: [a, b, c], failover: kafka}
users:
  app: {count: 1200, enter: db}
incidents:
  it: {cut: a to b, for: 1 h}
