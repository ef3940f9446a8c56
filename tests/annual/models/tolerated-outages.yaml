# unavailability: 4.8426e-4
# 40% × 2 h × exp(-1 / 2) / 1,002 h.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {api: {tolerate: 1 h}}, failures: {}}
  api: {failures: {}, outages: {history: {mtbf: 1000 h, mttr: 2 h, fails: 40%}}}
objectives: {uptime: {availability: 99.99%}}
