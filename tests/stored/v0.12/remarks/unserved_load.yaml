hadr: 1
places: {dc: {zones: 2}}
services: {web: {instances: 4, min_available: 3, capacity_each: 100 users, health_check: {noticed_after: 0 s}}}
users: {staff: {count: 280, enter: web}}
objectives: {headroom: {utilization: 100%, after: zone}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
