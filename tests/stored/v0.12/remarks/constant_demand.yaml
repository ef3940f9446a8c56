hadr: 1
services:
  web: {instances: 2}
  login: {mtbf: 1 month, mttr: 8 h}
users: {staff: {count: 100, enter: web, needs: {login: {only: sign_in}}}}
objectives: {back: {rto: 5 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
