hadr: 1
services:
  web: {instances: 2, capacity_each: 80 users, cost_each: $100/month, overload: refuse, mtbf: 1000 h, mttr: 30 h}
users:
  staff: {count: 100, enter: web, demand: {base: 5%, periods: [{hours: 08:00-12:00, level: 100%}]}}
objectives:
  headroom: {utilization: 100%}
  contract:
    availability: {at_least: 99.9%, window: 1 month, missed_at_most: 10%, credits: [{below: 99.9%, cost: $1000}]}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
what_if:
  larger: {services: {web: {instances: 3}}}
