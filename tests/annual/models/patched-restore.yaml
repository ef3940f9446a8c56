# unavailability: 5.155e-3
# An outage of 73.4 h, with restores that start over, after every 2 years: 4.167e-3. Otherwise 10 min a week are planned.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: db}}
services:
  db:
    failures: {disk: {mtbf: 2 years, mttr: 1 h, destroys: true}}
    backups: {nightly: {every: 1 day}}
    restore: {duration: 3 days}
maintenance: {patching: {of: db, every: 1 week, duration: 10 min}}
objectives: {sla: {availability: {at_least: 99.65%, planned: excluded}}}
