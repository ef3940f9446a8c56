hadr: 1
places: {main: {failures: {}}, vault: {failures: {}}}
links: {wan: {between: [main, vault], bandwidth: 70 Mbit/s, failures: {}}}
services:
  db:
    in: main
    failures: {}
    data: {size: 864 GB, throughput: 240 MB/s, write_rate: 10 MB/s}
    backups: {full: {every: 1 day, logs_every: 15 min, in: vault}}
    restore: {to: vault}
users: {staff: {count: 10, enter: db}}
objectives: {kept: {rpo: 1 h, after: [disaster, data]}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
