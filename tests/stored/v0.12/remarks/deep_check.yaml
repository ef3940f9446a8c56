hadr: 1
services:
  shop: {members: [web, spare]}
  web: {needs: db}
  spare: {}
  db: {mttr: 6 h}
assume: {health_check: {noticed_after: 10 s}}
users: {staff: {count: 10, enter: shop}}
objectives: {back: {rto: 15 min, after: instance}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
