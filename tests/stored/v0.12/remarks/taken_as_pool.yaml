hadr: 1
places: [east, west]
services:
  web: {instances: 2, in: [east, west], needs: db@east}
  db: {in: [east, west], instances: 2}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 5 min, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
