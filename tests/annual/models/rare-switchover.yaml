# unavailability: 9.273e-6
# 24 switchovers a year: 0.9999 × 5 s + 0.0001 × 20 h, less 0.05% beyond the horizon.
hadr: 1
places: {here: {failures: {}}}
users: {u: {count: 100, enter: p}}
services:
  p:
    instances: 2
    failures: {}
    failover: {voters: managed, promotion: {duration: 5 s, success: 99.99%, else: 20 h}}
maintenance: {patching: {every: 1 month, of: p, duration: 1 day, drain: 2 days}}
