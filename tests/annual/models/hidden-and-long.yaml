# unavailability: 7.8740e-8
# 1e-8 from `web`, and the mean of 5 h × exp((w - 72 h) / 5 h) / 1,017 h over a wait w of up to 24 h for the test.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {store: {tolerate: 3 days}}, failures: {crash: {mtbf: 1000 h, mttr: 36 ms}}}
  store: {failures: {crash: {mtbf: 1000 h, mttr: 5 h, tested: 1 day}}}
