hadr: 1
services: {web: {instances: 2, capacity_each: 80 users, overload: serve, collapses: true}}
users: {staff: {count: 100, enter: web}}
incidents: {brief: {crash: web/1, for: 10 min}}
objectives: {back: {rto: 1 day, after: incident}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
