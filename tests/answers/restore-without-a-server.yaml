hadr: 1
title: Ransomware wrecks both servers, and the ledger must be restored from the vault
places: [office, vault]
services:
  ledger:
    in: office
    instances: 2
    backups: {nightly: {every: 1 day, in: vault}}
    restore: {noticed_after: 0 s, duration: 10 h}
users:
  clerks: {count: 40, enter: ledger}
incidents:
  wrecked: [{at: 1 h, crash: ledger, for: 16 h}, {at: 1 h, corrupt: ledger}]
objectives:
  back within 20 h: {rto: {at_most: 20 h, after: incident}}
study: {incidents: {trials: 2}, year: {trials: 1}}
