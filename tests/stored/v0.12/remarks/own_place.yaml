hadr: 1
places: [main, branch]
services: {erp: {in: [main, branch], health_check: {noticed_after: 0 s}}}
users: {shop: {count: 100, in: branch, enter: erp}}
objectives: {back: {rto: 1 h, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
