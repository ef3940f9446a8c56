hadr: 1
services: {host: {}, web: {runs_on: host}, db: {instances: 2, failover: {decided_by: on-call}}}
users: {staff: {count: 100, enter: web, needs: db}}
incidents: {guest: {crash: web/1}, needless: {fail_back: db}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
