hadr: 1
title: An estate of 25 applications
question: The datacenter is destroyed. When is each application back, and does it all fit at the recovery site?
sources:
  - All figures are invented.

places: [prod, dr]

people:
  manager: {notice: 15 min, decide: 45 min}        # declares the disaster
  team: {count: 2, notice: 0 s, decide: 0 s}       # one application each at a time

services:
  storage:
    in: [prod, dr]
    mtbf: 10 years
    failover: {decided_by: manager, promotion: 30 min, failback: immediate, replication: {asynchronous: {lag: 15 min}}}
  hosts:
    in_each: {prod: {instances: 8}, dr: {instances: 5}}
    capacity_each: 512 GB
    reschedule: vmware-ha
    needs: storage
  directory:                                       # on the mirrored storage, like tiers 1 and 2
    runs_on: hosts
    in: [prod, dr]
    size_each: 16 GB
    placement: {within: site}
    stored_on: storage
    failover: {decided_by: team, promotion: 30 min, failback: immediate}
  erp: {like: directory, tier: 1, size_each: 192 GB, needs: directory, failover: {promotion: 45 min}}
  wms: {like: erp}
  payments: {like: erp}
  email: {like: erp}
  crm: {like: erp}
  hr: {like: erp, tier: 2, size_each: 96 GB, failover: {promotion: 1 h}}
  payroll: {like: hr}
  intranet: {like: hr}
  files: {like: hr}
  bi: {like: hr}
  edi: {like: hr}
  helpdesk: {like: hr}
  print: {like: hr}
  wiki:                                            # restored from its backup
    tier: 3
    runs_on: hosts
    in: [prod, dr]
    instances: 1
    size_each: 64 GB
    needs: directory
    stored_on: local
    backups: {nightly: {every: 1 day, in: dr}}
    restore: {decided_by: team, duration: 4 h}
  archive: {like: wiki}
  cad: {like: wiki}
  licences: {like: wiki}
  training: {like: wiki}
  facilities: {like: wiki}
  fleet: {like: wiki}
  surveys: {like: wiki}
  devtools: {like: wiki}
  testlab: {like: wiki}
  signage: {like: wiki}
  visitors: {like: wiki}

users:
  operations: {count: 800, enter: erp, needs: [wms, payments, email, crm]}
  offices: {count: 300, enter: hr, needs: [payroll, intranet, files, bi, edi, helpdesk, print]}
  others:
    count: 50
    enter: wiki
    needs: [archive, cad, licences, training, facilities, fleet, surveys, devtools, testlab, signage, visitors]

objectives:
  tier 1: {rto: 4 h, rpo: 15 min, after: disaster, of: [erp, wms, payments, email, crm]}
  tier 2: {rto: 8 h, rpo: 1 h, after: disaster, of: [hr, payroll, intranet, files, bi, edi, helpdesk, print]}
  tier 3:
    rto: 72 h
    rpo: 24 h
    after: disaster
    of: [wiki, archive, cad, licences, training, facilities, fleet, surveys, devtools, testlab, signage, visitors]

what_if:
  three people: {people: {team: {count: 3}}}
  one host fewer: {people: {team: {count: 3}}, services: {hosts: {in_each: {dr: {instances: 4}}}}}
