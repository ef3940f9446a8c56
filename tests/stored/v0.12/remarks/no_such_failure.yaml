hadr: 1
services: {web: {instances: 2, outages: {bug: {mtbf: 2 months, mttr: 1 h}}}}
users: {staff: {count: 9, enter: web}}
incidents: {night: {at: Sat 03:00, crash: web/1}}
objectives:
  by day: {rto: {at_most: 1 h, hours: Mon-Fri 08:00-17:00}}
  absent: {rto: 1 h, after: primary web}
  headroom: {utilization: 80%}
  writes: {commit_delay: 5 ms}
  monthly: {availability: {at_least: 50%, window: 2 years}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
