# Written by `hadr import`. Check each guessed value, then remove it from `guessed`.
# A value under `assume` applies to each entry that does not state its own.
#
# Warning: these columns were not read; `--column ROLE=NAME` gives one a role:
#   Zone
#
# Warning: are these values read correctly? Confirm one with `--value ROLE:VALUE`, or correct it with `--value ROLE:VALUE=MEANING`:
#   `mainframe` (needs: a system that is always up)
#
# Warning: the time until people begin their work is guessed; correct the `notice` of each team
#
# Warning: a guessed daily backup decides the data loss; add a column `Backup interval`:
#   staff archive
#
# Warning: each tier is recovered with the shortest RTO first; a column `Order` can change that
hadr: 1
title: Recovery of applications
unread:
  columns: [Zone]
places: [prod, dr]

assume:
  backup: {every: 1 day}
  recovery_order: rto
  reserve_people: false

people:
  team: {count: 1, decide: 0 s, guessed: [notice], notice: 90 min} # one application each at a time

services:
  mainframe: {sla: 100%}                     # has no row
  orders:
    tier: 1
    needs: []
    in: prod
    backups: {offsite: {in: dr, every: 1 day}}
    restore: {decided_by: team, duration: 2 h, to: dr}
    guessed: [backups.offsite.in]
  stock:
    tier: 1
    needs: []
    in: prod
    backups: {offsite: {in: dr, every: 1 day}}
    restore: {decided_by: team, duration: 2 h, to: dr}
    guessed: [backups.offsite.in]
  payroll:
    tier: 2
    needs: [mainframe]
    in: prod
    backups: {offsite: {in: dr, every: 1 day}}
    restore: {decided_by: team, duration: 1 h, to: dr}
    guessed: [backups.offsite.in]
  staff archive:
    tier: 2
    needs: []
    in: prod
    backups: {offsite: {in: dr}}
    restore: {decided_by: team, duration: 1 h, to: dr}
    guessed: [backups.offsite.in]
  wiki:
    tier: 2
    needs: [staff archive]
    in: prod
    backups: {offsite: {in: dr, every: 1 day}}
    restore: {decided_by: team, duration: 1 h, to: dr}
    guessed: [backups.offsite.in]

objectives:
  tier 1: {after: [disaster prod], of: [orders, stock], rpo: 1 day, rto: 4 h}
  tier 2 - payroll: {accepts: managed_service, after: [disaster prod], of: [payroll], rpo: 1 day, rto: 1 day}
  tier 2 - wiki: {after: [disaster prod], of: [wiki], rpo: 1 day, rto: 2 days}
  tier 2 - staff archive: {after: [disaster prod], of: [staff archive], rpo: 30 h, rto: 2 days}

doubts:
  "`mainframe` is not in the list of applications, and is taken for a system that is always up": {of: [payroll], value: "needs:mainframe"}

guessed:
  assume.recovery_order: the list does not state the order within a tier
  assume.reserve_people: the list does not state whether less urgent work waits
  assume.backup.every: the list does not state the interval of these backups
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
