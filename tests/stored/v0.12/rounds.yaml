hadr: 1
places: {hall: {failures: {}}}
services:
  web: {instances: 2, mtbf: 90 h, mttr: 1 h}
users:
  staff: {count: 10, enter: web}
study: {incidents: {trials: 2}, year: {horizon: 2 years, precision: 5%, sampling: plain}}
