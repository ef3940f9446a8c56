hadr: 1
services:
  esx: {instances: 2, reschedule: vmware-ha}
  db: {runs_on: esx, start: 10 min, placement: {hosts: [esx/1]}}
  app: {runs_on: esx, start: 8 min, needs: db, placement: {hosts: [esx/1]}}
users: {staff: {count: 100, enter: app}}
objectives: {back: {rto: 15 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
