hadr: 1
places: [prod, dr]
services:
  db: {in: prod, instances: 2, failover: {decided_by: move, replication: asynchronous}}
people: {dba: {}}
runbooks: {move: {when: {lost: db}, by: dba, steps: [{fail_over: db, duration: 2 h}]}}
users: {staff: {count: 800, enter: db}}
objectives: {back: {rto: 3 h, after: disaster}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
