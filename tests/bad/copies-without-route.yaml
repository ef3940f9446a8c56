hadr: 1
places: [main, hub, far]
links: {near: {between: [main, hub]}, spur: {between: [hub, far], transit: false}}
services:
  db: {in: [main, hub, far], failover: patroni}
  files: {in: main, failover: {}, copies: {far: {}}, needs: db}
  web: {in: main, backups: {nightly: {every: 1 day, in: far}}, needs: files}
users: {staff: {count: 100, enter: web}}
