hadr: 1
places: [main, dr, vault]
links: {a: {between: [main, dr]}, b: {between: [main, vault]}, c: {between: [vault, dr], bandwidth: 1 Gbit/s}}
services:
  erp: &s
    in: main
    backups: {disk: {every: 1 day, in: dr}, cloud: {every: 4 h, in: vault}}
    restore: {to: dr}
    data: {size: 2 TB, throughput: 400 MB/s}
  crm: *s
users: {staff: {count: 100, enter: erp, needs: crm}}
objectives: {back: {rto: 12 h, after: disaster}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
