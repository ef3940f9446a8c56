# unavailability: 1.3044e-7
# 1e-8 from `web`, and 2 h × exp(-24 / 2) / 102 h.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {api: {tolerate: 1 day}}, failures: {crash: {mtbf: 1000 h, mttr: 36 ms}}}
  api: {failures: {}, outages: {history: {mtbf: 100 h, mttr: 2 h}}}
