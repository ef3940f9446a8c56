# unavailability: 5.6645e-3
# The data is gone with q(t) = 1 - exp(-t / 1,000 years), on average 4.9834e-3. Otherwise 30 min a month are planned.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: db}}
services:
  db: {stateful: true, failures: {disk: {mtbf: 1000 years, mttr: 1 day, destroys: true}}}
maintenance: {patching: {of: db, every: 1 month, duration: 30 min}}
objectives: {sla: {availability: {at_least: 99.9%, planned: excluded}}}
