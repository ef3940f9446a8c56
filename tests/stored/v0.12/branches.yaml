hadr: 1
places: {branch: {count: 3, failures: {}}}
services:
  till: {in: branch, mtbf: 1000 h, mttr: 10 h}
users:
  staff: {in: branch, count: 3, enter: till}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
