hadr: 1
services: {db: {backups: {nightly: {every: 1 day}}}}
users: {staff: {count: 100, enter: db}}
objectives: {kept: {rpo: 2 days, accepts: untested_backups}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
