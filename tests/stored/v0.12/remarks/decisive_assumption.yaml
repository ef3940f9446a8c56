hadr: 1
places: [main, spare]
services:
  orders:
    in: main
    backups: {nightly: {every: 1 day, in: spare}}
    restore: {to: spare}
users: {clerks: {count: 40, enter: orders}}
objectives: {back: {rto: 6 h, after: disaster}}
study: {year: {trials: 2}}
