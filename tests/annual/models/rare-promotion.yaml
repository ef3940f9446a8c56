# unavailability: 4.3183e-7
# One failover a year: 0.9999 × 5 s + 0.0001 × 24 h, less the 0.14% that a failure of the candidate cuts short.
hadr: 1
places: {here: {failures: {}}}
users: {u: {count: 100, enter: p}}
services:
  p:
    instances: 3
    failures: {crash: {mtbf: 1 year, mttr: 10 min}}
    failover: {voters: managed, detect: {noticed_after: 0 s}, promotion: {duration: 5 s, success: 99.99%, else: 24 h}}
objectives: {uptime: {availability: 99.99997%}}
