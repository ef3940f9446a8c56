hadr: 1
places: {main: {failures: {}}, dr: {failures: {}}}
links: {wan: {between: [main, dr], failures: {}}}
services:
  app: {in: [main, dr], failures: {}, needs: [db, files]}
  db: {in: [main, dr], failures: {}, failover: {decided_by: on-call, replication: synchronous}}
  files: {in: main, failures: {}}
users: {staff: {count: 100, enter: app}}
objectives: {data: {rpo: 1 min, after: disaster}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
