hadr: 1
places: [main, spare]
services:
  app:
    in_each: {main: {instances: 3}, spare: {instances: 1}}
    autoscale: {max: 3, delay: 4 min}
    capacity_each: 100 users
    cost_each: $100/month
    overload: refuse
users:
  staff: {count: 200, enter: app@main, fallback: app@spare, via: load_balancer}
objectives:
  back: {rto: 30 min, after: site}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
