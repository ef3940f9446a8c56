hadr: 1
people: {on-call: {notice: 0 s, decide: 0 s}}
services:
  db: {backups: {dump: {every: 6 h}}, restore: {noticed_after: 2 h, duration: 3 h}}
users: {staff: {count: 100, enter: db}}
incidents: {ransomware: {corrupt: db}}
objectives: {back: {rto: 4 h, after: ransomware}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
