hadr: 1
places: [east, west]
services:
  app: {in: [east, west], failures: {}, health_check: {noticed_after: 5 s, fail_open: false}, needs: db}
  db: {in: east}
users: {staff: {count: 100, enter: app}}
incidents: {brief: {crash: db, for: 100 s}}
objectives: {back: {rto: 101 s, after: incident}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
