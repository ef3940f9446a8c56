hadr: 1
places: {main: {}, dr: {failures: {}}}
services:
  mail:
    instances: {main: 2, dr: 1}
    mtbf: 1000 h
    mttr: 10 h
    failover:
      partitions: {count: 2, copies: 3, passive_in: dr, balance: always}
      replication: {asynchronous: {lag: 5 s}}
      in_sync_only: true
      continues_alone: true
      resync_in_order: false
      failback: immediate
  files:
    in: main
    instances: 1
    backups: {nightly: {every: 1 day, in: dr}, weekly: {every: 7 days, in: dr}}
    restore: {from: weekly, decided_by: on-call, duration: 4 h}
users:
  staff: {count: 100, enter: mail, needs: files}
  jobs: {rate: 40 messages/s, enter: mail}
incidents:
  question: {crash: files/1, for: 3 h, judged: false}
  ransomware: {corrupt: files}
objectives:
  named: {rto: 1 min, after: [site main, mail/1]}
  pair: {rto: 1 min, after: [mail/1], then: [mail/2]}
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
what_if:
  busier: {users: {staff: {count: 200}}}
