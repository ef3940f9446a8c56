# unavailability: 3.7707e-9
# 1e-9 from `web`, and 5 h × exp(-72 / 5) / 1,005 h, less 0.09% beyond the horizon.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {store: {tolerate: 3 days}}, failures: {crash: {mtbf: 10000 h, mttr: 36 ms}}}
  store: {failures: {crash: {mtbf: 1000 h, mttr: 5 h}}}
