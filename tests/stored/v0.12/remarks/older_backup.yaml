hadr: 1
places: [main, dr, cloud]
links:
  wan: {between: [main, dr], bandwidth: 1 Gbit/s}
  up: {between: [main, cloud], bandwidth: 1 Gbit/s}
  down: {between: [dr, cloud], bandwidth: 100 Mbit/s}
services:
  orders:
    in: main
    data: {size: 2 TB, throughput: 250 MB/s}
    backups:
      nightly: {every: 1 day, at: "22:00", duration: 1 h, in: dr}
      hourly: {every: 1 h, duration: 10 min, in: cloud}
    restore: {to: dr, duration: 30 min}
users:
  clerks: {count: 200, enter: orders}
objectives:
  kept: {rpo: 2 h, after: disaster}
  back: {rto: 12 h, after: disaster}
study: {year: {trials: 4}}
