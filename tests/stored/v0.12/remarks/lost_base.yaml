hadr: 1
places: [main, spare]
services:
  orders:
    in: main
    backups:
      full: {every: 1 day, in: main}
      logs: {every: 15 min, in: spare}
    restore: {to: spare, duration: 2 h}
users: {clerks: {count: 40, enter: orders}}
objectives: {data: {rpo: 1 h, after: disaster}}
study: {year: {trials: 2}}
