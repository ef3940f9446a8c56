hadr: 1
title: Three Pacemaker nodes need a majority
places: [a, b, c]
services:
  db: {in: [a, b, c], failover: pacemaker}
users:
  app: {count: 1200, enter: db, in: b}
incidents:
  it: {cut: [a to b, a to c], for: 1 h}
