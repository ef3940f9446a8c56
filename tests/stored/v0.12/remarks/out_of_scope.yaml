hadr: 1
services: {web: {instances: 2, failures: {crash: {mtbf: 1 year, mttr: 8 h, beta: 20%}}}}
users: {staff: {count: 800, enter: web}}
objectives: {back: {rto: 5 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
