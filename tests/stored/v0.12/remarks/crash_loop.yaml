hadr: 1
services: {web: {instances: 2, capacity_each: 80 users, overload: crash, start: 20 min}}
users: {staff: {count: 100, enter: web}}
study: {incidents: {trials: 2}, year: {horizon: 10 years, trials: 2, sampling: plain}}
