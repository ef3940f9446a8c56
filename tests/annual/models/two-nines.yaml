# unavailability: 1.3489e-02
# A binomial tail, with q(t) from the renewal equation.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: p}}
services:
  p: {instances: 20, min_available: 17, health_check: {noticed_after: 0 s}, failures: {crash: {mtbf: 200 h, mttr: 10 h}}}
