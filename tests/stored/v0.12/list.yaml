# Written by `hadr import`. Check each guessed value, then remove it from `guessed`.
# A value under `assume` applies to each entry that does not state its own.
#
# Warning: these cells have a question mark or the mark of a footnote, which was not read:
#   `4 h?` under `Recovery`
#
# Warning: are these values read correctly? Confirm one with `--value ROLE:VALUE`, or correct it with `--value ROLE:VALUE=MEANING`:
#   `4 h?` (recovery: unclear)
#
# Warning: is each of these a DR site? Answer with `--value dr-site:NAME`, or `--value dr-site:NAME=none`:
#   `Bergen`
#
# Warning: the time until people begin their work is guessed; correct the `notice` of each team
#
# Warning: a provider runs these, so their objectives are untested, and their protection is not read:
#   mail
#
# Warning: a guessed daily backup decides the data loss; add a column `Backup interval`:
#   payroll, wiki
#
# Warning: each tier is recovered with the shortest RTO first; a column `Order` can change that
hadr: 1
title: Recovery of applications
places: [Oslo, Bergen]

assume:
  backup: {every: 1 day}
  recovery_order: rto
  reserve_people: false

people:
  team: {count: 2, decide: 0 s, guessed: [count, notice], notice: 90 min} # one application each at a time

services:
  directory:
    tier: 0
    needs: []
    in: [Oslo, Bergen]
    failover: {decided_by: team, promotion: 30 min, replication: {asynchronous: {lag: 5 min}}}
  orders:
    tier: 1
    needs: [directory]
    in: [Oslo, Bergen]
    failover: {decided_by: team, promotion: 3 h, replication: {asynchronous: {lag: 5 min}}}
  staff portal:
    tier: 1
    needs: [directory]
    in: [Oslo, Bergen]
    failover: {decided_by: team, promotion: 1 h, replication: {asynchronous: {lag: 10 min}}}
  mail:                                      # run by a provider
    details: {site: SaaS}
    tier: 1
    needs: []
    sla: 100%
  payroll:
    tier: 2
    needs: [directory]
    in: Oslo
    backups: {offsite: {in: Bergen}}
    restore: {decided_by: team, duration: 2 h, to: Bergen}
    guessed: [backups.offsite.in]
  wiki:
    tier: 3
    needs: [directory]
    in: Oslo
    backups: {offsite: {in: Bergen}}
    restore: {decided_by: team, duration: 4 h, to: Bergen}
    guessed: [backups.offsite.in]

objectives:
  tier 0: {after: [disaster Oslo], of: [directory], rpo: 1 h, rto: 3 h}
  tier 1 - orders: {after: [disaster Oslo], of: [orders], rpo: 15 min, rto: 4 h}
  tier 1 - staff portal: {after: [disaster Oslo], of: [staff portal], rpo: 15 min, rto: 6 h}
  tier 2: {after: [disaster Oslo], of: [payroll], rpo: 4 h, rto: 1 day}
  tier 3: {after: [disaster Oslo], of: [wiki], rpo: 2 days, rto: 3 days}
  rto of mail: {rto: {after: disaster, at_most: 8 h, of: [mail], untested: "`SaaS` under `Primary site` is taken for a provider, whose recovery is not simulated"}} # compare it with the contract, then delete it
  rpo of mail: {rpo: {after: disaster, at_most: 1 h, of: [mail], untested: "`SaaS` under `Primary site` is taken for a provider, whose recovery is not simulated"}} # compare it with the contract, then delete it

doubts:
  "`4 h?` under `Recovery` has a question mark or a footnote": {of: [wiki], value: "recovery:4 h?"}
  "“Bergen” is a DR site": {of: [], value: "dr-site:Bergen"}

guessed:
  assume.recovery_order: the list does not state the order within a tier
  assume.reserve_people: the list does not state whether less urgent work waits
  assume.backup.every: the list does not state the interval of these backups
  services.wiki.restore.duration: "`4 h?` under `Recovery` has a question mark or a footnote"
study: {incidents: {trials: 2}, year: {horizon: 2 years, trials: 4, sampling: plain}}
what_if:
  more people: {people: {team: {count: 3}}}
