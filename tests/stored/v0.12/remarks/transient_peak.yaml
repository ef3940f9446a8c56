hadr: 1
services:
  web: {instances: 6, capacity_each: 200 users}
users: {staff: {count: 600, enter: web}}
objectives: {room: {utilization: 80%, after: [instance, site]}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
