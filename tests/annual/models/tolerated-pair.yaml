# unavailability: 7.0209e-10
# 1e-10 from `web`, and both servers down for over 30 h: (5 / 505 × exp(-30 / 5))², less 0.04% beyond the horizon.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {dns: {tolerate: 30 h}}, failures: {crash: {mtbf: 100000 h, mttr: 36 ms}}}
  dns: {instances: 2, failures: {crash: {mtbf: 500 h, mttr: 5 h}}}
