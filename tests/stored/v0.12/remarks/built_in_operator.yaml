hadr: 1
places: [main, dr]
services:
  db: {in: main, backups: {nightly: {every: 1 day, in: dr}}, restore: {to: dr, duration: 2 h}}
people: {dba: {hours: Mon-Fri 08:00-18:00, notice: 30 min, decide: 30 min}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 4 h, after: disaster}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
