hadr: 1
places: [north, south]
services:
  esx: {in: [north, south], instances: 4, reschedule: vmware-ha}
  sql: {runs_on: esx}
users: {clerks: {count: 40, enter: sql}}
objectives: {back: {rto: 10 min, after: disaster}}
study: {year: {trials: 2}}
