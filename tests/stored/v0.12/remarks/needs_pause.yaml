hadr: 1
places: [main, dr, vault]
links: {wan: {between: [main, dr]}, line: {between: [vault, dr], bandwidth: 1 Gbit/s}}
people: {team: {count: 3}}
services:
  wiki:
    in: main
    tier: 3
    data: {size: 900 GB, throughput: 10 Gbit/s}
    backups: {nightly: {every: 1 day, in: vault}}
    restore: {to: dr, decided_by: team}
  erp: {like: wiki, tier: 1}
users: {staff: {count: 10, enter: erp}, others: {count: 10, enter: wiki}}
objectives:
  erp: {rto: 3.5 h, of: erp, after: disaster}
  wiki: {rto: 1 day, of: wiki, after: disaster}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
