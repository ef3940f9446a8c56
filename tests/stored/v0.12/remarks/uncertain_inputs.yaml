hadr: 1
services: {web: {instances: 2, health_check: {noticed_after: {between: [10 s, 100 s]}}}}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 1 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
