# unavailability: 3.2281e-08
# A binomial tail, with q(t) from the renewal equation.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: p}}
services:
  p: {instances: 40, min_available: 31, health_check: {noticed_after: 0 s}, failures: {crash: {mtbf: 400 h, mttr: 10 h}}}
