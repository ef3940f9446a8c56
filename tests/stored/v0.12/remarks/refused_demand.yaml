hadr: 1
services:
  web: {instances: 4, capacity_each: 100 users}
users: {staff: {count: 210, enter: web}}
maintenance: {patching: {of: web, every: 1 month, duration: 30 min, drain: 5 min, max_unavailable: 2}}
objectives: {room: {utilization: 80%}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
