hadr: 1
places: {hall: {failures: {}}}
services:
  app: {instances: 3, capacity_each: 5 requests/s, collapses: true, retries: 2, mtbf: 1000 h, mttr: 1 h}
  api: {instances: 1, failures: {}, needs: {cache: {then: limited}, db: {load: 5%, load_without: {cache: 100%}}}}
  cache: {instances: 2, warm_up: 10 min}
  db: {instances: 1, failures: {}, capacity_each: 30 requests/s, overload: refuse}
users:
  staff: {rate: 11 requests/s, enter: app}
  readers: {rate: 100 requests/s, enter: api}
objectives:
  back: {rto: 3 min}
  warm: {rto: {at_most: 3 min, after: [cache/1]}}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
what_if:
  shedding: {services: {app: {collapses: false, overload: refuse}}}
