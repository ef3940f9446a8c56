hadr: 1
services: {web: {instances: 2, capacity_each: 200 users}}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 1 h}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
