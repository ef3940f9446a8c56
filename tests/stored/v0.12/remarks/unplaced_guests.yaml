hadr: 1
services:
  esx: {instances: 2, capacity_each: 2 instances, reschedule: vmware-ha}
  web: {runs_on: esx, needs: [a, b, c]}
  a: {runs_on: esx}
  b: {runs_on: esx}
  c: {runs_on: esx}
users: {staff: {count: 1000, enter: web}}
objectives: {back: {rto: 15 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
