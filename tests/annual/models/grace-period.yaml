# unavailability: 2.6149e-6
# 1e-6 from `web`, and the integral of P(repair > a) (1 - a / 10 years) over a > 180 days, divided by 7,306 h.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {license: {tolerate: 180 days}}, failures: {crash: {mtbf: 1000 h, mttr: 3.6 s}}}
  license: {failures: {crash: {mtbf: 7300 h, mttr: {lognormal: {median: 1 h, mean: 6 h}}}}}
objectives: {uptime: {availability: 99.99985%}}
