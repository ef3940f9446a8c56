hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: p}}
services:
  p: {instances: 3, min_available: 1, health_check: {noticed_after: 0 s}, failures: {crash: {mtbf: {weibull: {mean: 7300 h, shape: 0.7}}, mttr: {lognormal: {mean: 5.9 h, median: 1 h}}}}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
