# unavailability: 5.9791e-8
# 1e-8 from `web`, and the integral of P(repair > a) (1 - a / 10 years) over a > 150 h, divided by 1,005 h.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {api: {tolerate: 50 h}}, failures: {crash: {mtbf: 1000 h, mttr: 36 ms}}}
  api: {needs: {cache: {tolerate: 50 h}}, failures: {}}
  cache: {needs: {store: {tolerate: 50 h}}, failures: {}}
  store: {failures: {crash: {mtbf: 1000 h, mttr: {weibull: {mean: 5 h, shape: 0.7}}}}}
