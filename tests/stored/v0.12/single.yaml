hadr: 1
services:
  web: {instances: 1, failures: {crash: {mtbf: 1000 h, mttr: 10 h}}}
users:
  staff: {count: 100, enter: web}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4}}
what_if:
  redundant: {services: {web: {instances: 2}}}
