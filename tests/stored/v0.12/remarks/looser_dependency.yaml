hadr: 1
services: {web: {needs: db}, db: {}}
users: {staff: {count: 10, enter: web, guessed: [enter]}}
objectives: {strict: {rto: 1 h, of: web}, loose: {rto: 30 days, of: db}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
