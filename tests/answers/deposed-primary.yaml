# The primary and one replica return from their site's outage after the remote replica, primary for 8 h, has failed.
# The replica follows the deposed primary for an instant. It still lacks 8 h of writes, and `max_lag` is 10 s.
hadr: 1
places: [east, west]
services:
  db: {instances: {east: 2, west: 1}, failover: patroni}
users:
  staff: {count: 100, enter: db}
incidents:
  both: [{outage: east, for: 8 h}, {at: 479 min, crash: db/3, for: 4 h}]
