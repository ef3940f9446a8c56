hadr: 1
places: [prod, dr]
assume: {health_check: {noticed_after: 0 s}}
people: {on-call: {notice: 5 min, decide: 10 min}}
services:
  shop: {members: [web, web-dr], failover: {decided_by: on-call, promotion: 1 min}}
  web: {in: prod}
  web-dr: {in: dr, start: 10 min}
users: {staff: {count: 10, enter: shop}}
objectives: {back: {rto: 4 h, after: site prod}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
