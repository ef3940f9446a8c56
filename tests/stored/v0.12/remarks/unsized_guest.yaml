hadr: 1
services:
  esx: {instances: 2, capacity_each: 128 GB, reschedule: vmware-ha}
  db: {runs_on: esx, size_each: 128 GB}
  erp: {runs_on: esx, needs: db}
users: {staff: {count: 100, enter: erp}}
objectives: {back: {rto: 10 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
