hadr: 1
services: {web: {instances: 3}}
users: {staff: {count: 100, enter: web}}
objectives: {two: {rto: 1 h, failures: 2}}
study: {max_pair_trials: 1, incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
