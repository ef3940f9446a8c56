hadr: 1
services: {web: {capacity_each: 150 users, overload: serve, collapses: true, retries: 3}}
users: {staff: {count: 100, enter: web}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
