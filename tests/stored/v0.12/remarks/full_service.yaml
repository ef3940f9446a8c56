hadr: 1
places: [east, west]
services:
  pool: {members: [a, b], failover: lync-pool-pairing}
  a: {in: east, instances: 3}
  b: {in: west, instances: 3}
users: {staff: {count: 20000, enter: pool}}
objectives: {back: {rto: 10 min, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
