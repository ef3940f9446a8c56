# Written by `hadr import`. Check each guessed value, then remove it from `guessed`.
# A value under `assume` applies to each entry that does not state its own.
#
# Warning: the time until people begin their work is guessed; correct the `notice` of each team
#
# Warning: a guessed daily backup decides the data loss; add a column `Backup interval`:
#   directory
#
# Warning: the lowest tier is recovered first, but the highest has a shorter RTO; check their order
#
# Warning: each tier is recovered with the shortest RTO first; a column `Order` can change that
hadr: 1
x-import:
  ignored: [Notes]
  lose: Derby
  values: [[protection, Cellar, backup]]
title: Recovery of applications
places: [Derby, Swindon]

assume:
  backup: {every: 1 day}
  recovery_order: rto
  reserve_people: false

people:
  team: {count: 3, decide: 0 s, guessed: [notice], notice: 90 min} # one application each at a time

services:
  directory:
    details: {id: A1, owner: Infrastructure}
    tier: 0
    needs: []
    in: Derby
    backups: {offsite: {in: Swindon}}
    restore: {decided_by: team, duration: 30 min, to: Swindon}
    guessed: [backups.offsite.in]
  SAP S-4HANA:
    title: SAP S/4HANA
    details: {id: A2, owner: Finance}
    tier: 1
    needs: [directory]
    in: [Derby, Swindon]
    failover: {decided_by: team, promotion: 2 h, replication: {asynchronous: {lag: 5 min}}}
  payroll:
    details: {id: A3, owner: Personnel}
    tier: 2
    needs: [directory]
    in: Derby
    backups: {offsite: {in: Swindon, every: 4 h}}
    restore: {decided_by: team, duration: 1 h, to: Swindon}
    guessed: [backups.offsite.in]
  kiosk:
    details: {id: A6, owner: Stores}
    tier: 2
    needs: []
    in: Swindon
    backups: {offsite: {in: Derby, every: 1 day}}
    restore: {decided_by: team, duration: 1 h, to: Derby}
    guessed: [backups.offsite.in]
  stock:
    details: {id: A5, owner: Stores}
    tier: 2
    needs: []
    in: Derby
    backups: {offsite: {in: Swindon, every: 1 day}}
    restore: {decided_by: team, duration: 2 h, to: Swindon}
    guessed: [backups.offsite.in]
  wiki:
    details: {id: A4, owner: Press office}
    tier: 3
    needs: []
    in: Derby
    backups: {offsite: {in: Swindon, every: 1 day}}
    restore: {decided_by: team, duration: 3 h, to: Swindon}
    guessed: [backups.offsite.in]

objectives:
  tier 0: {after: [disaster Derby], of: [directory], rpo: 1 day, rto: 4 h}
  tier 1: {after: [disaster Derby], of: [SAP S-4HANA], rpo: 1 h, rto: 6 h}
  tier 2 - payroll: {after: [disaster Derby], of: [payroll], rpo: 4 h, rto: 1 day}
  tier 2 group 2: {after: [disaster Derby], of: [kiosk, stock], rpo: 1 day, rto: 2 days}
  tier 3: {after: [disaster Derby], of: [wiki], rpo: 1 day, rto: 12 h}

guessed:
  assume.recovery_order: the list does not state the order within a tier
  assume.reserve_people: the list does not state whether less urgent work waits
  assume.backup.every: the list does not state the interval of these backups
# Reviewed in June.
# For hadr.html, the answers, changes and import choices of this plan: {"origin":"# Written by `hadr import`. Check each guessed value, then remove it from `guessed`.\n# A value under `assume` applies to each entry that does not state its own.\n#\n# Warning: the time until people begin their work is guessed; correct the `notice` of each team\n#\n# Warning: a guessed daily backup decides the data loss; add a column `Backup interval`:\n#   directory\n#\n# Warning: the lowest tier is recovered first, but the highest has a shorter RTO; check their order\n#\n# Warning: each tier is recovered with the shortest RTO first; a column `Order` can change that\nhadr: 1\nx-import:\n  ignored: [Notes]\n  lose: Derby\n  values: [[protection, Cellar, backup]]\ntitle: Recovery of applications\nplaces: [Derby, Swindon]\n\nassume:\n  backup: {every: 1 day}\n  recovery_order: rto\n  reserve_people: false\n\npeople:\n  team: {count: 2, decide: 0 s, guessed: [count, notice], notice: 90 min} # one application each at a time\n\nservices:\n  directory:\n    details: {id: A1, owner: Infrastructure}\n    tier: 0\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon}}\n    restore: {decided_by: team, duration: 30 min, to: Swindon}\n    guessed: [backups.offsite.in]\n  SAP S-4HANA:\n    title: SAP S/4HANA\n    details: {id: A2, owner: Finance}\n    tier: 1\n    needs: [directory]\n    in: [Derby, Swindon]\n    failover: {decided_by: team, promotion: 2 h, replication: {asynchronous: {lag: 5 min}}}\n  payroll:\n    details: {id: A3, owner: Personnel}\n    tier: 2\n    needs: [directory]\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 1 h, to: Swindon}\n    guessed: [backups.offsite.in]\n  kiosk:\n    details: {id: A6, owner: Stores}\n    tier: 2\n    needs: []\n    in: Swindon\n    backups: {offsite: {in: Derby, every: 1 day}}\n    restore: {decided_by: team, duration: 1 h, to: Derby}\n    guessed: [backups.offsite.in]\n  stock:\n    details: {id: A5, owner: Stores}\n    tier: 2\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 1 h, to: Swindon}\n    guessed: [backups.offsite.in]\n  wiki:\n    details: {id: A4, owner: Press office}\n    tier: 3\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 3 h, to: Swindon}\n    guessed: [backups.offsite.in]\n\nobjectives:\n  tier 0: {after: [disaster Derby], of: [directory], rpo: 1 day, rto: 4 h}\n  tier 1: {after: [disaster Derby], of: [SAP S-4HANA], rpo: 1 h, rto: 6 h}\n  tier 2 - payroll: {after: [disaster Derby], of: [payroll], rpo: 4 h, rto: 1 day}\n  tier 2 group 2: {after: [disaster Derby], of: [kiosk, stock], rpo: 1 day, rto: 2 days}\n  tier 3: {after: [disaster Derby], of: [wiki], rpo: 1 day, rto: 3 h}\n\nguessed:\n  assume.recovery_order: the list does not state the order within a tier\n  assume.reserve_people: the list does not state whether less urgent work waits\n  assume.backup.every: the list does not state the interval of these backups\n","changes":[{"edit":{"guess":"2","is_sum":false,"kind":"answer","paths":["people.team.count"],"spares_heirs":false,"value":"3"},"from":"2","label":"How many people work in “team”?","options":[],"replaces_guess":false,"to":"3"},{"edit":{"application":"wiki","field":"rto","kind":"cell","value":"12 h"},"from":"3 h","label":"RTO of wiki","replaced":"3 h","replaces_guess":false,"to":"12 h"},{"edit":{"application":"stock","field":"work","kind":"cell","value":"2 h"},"from":"1 h","label":"Work of stock","replaced":"1 h","replaces_guess":false,"to":"2 h"},{"edit":{"kind":"fix","settings":["services.payroll.backups.offsite.every=4 h"],"variant":""},"label":"Back up payroll every 4 h instead of every 24 h","replaced":"1 day","replaces_guess":false},{"label":"Edited the scenario text","edit":{"kind":"text","before":"# Written by `hadr import`. Check each guessed value, then remove it from `guessed`.\n# A value under `assume` applies to each entry that does not state its own.\n#\n# Warning: the time until people begin their work is guessed; correct the `notice` of each team\n#\n# Warning: a guessed daily backup decides the data loss; add a column `Backup interval`:\n#   directory\n#\n# Warning: the lowest tier is recovered first, but the highest has a shorter RTO; check their order\n#\n# Warning: each tier is recovered with the shortest RTO first; a column `Order` can change that\nhadr: 1\nx-import:\n  ignored: [Notes]\n  lose: Derby\n  values: [[protection, Cellar, backup]]\ntitle: Recovery of applications\nplaces: [Derby, Swindon]\n\nassume:\n  backup: {every: 1 day}\n  recovery_order: rto\n  reserve_people: false\n\npeople:\n  team: {count: 3, decide: 0 s, guessed: [notice], notice: 90 min} # one application each at a time\n\nservices:\n  directory:\n    details: {id: A1, owner: Infrastructure}\n    tier: 0\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon}}\n    restore: {decided_by: team, duration: 30 min, to: Swindon}\n    guessed: [backups.offsite.in]\n  SAP S-4HANA:\n    title: SAP S/4HANA\n    details: {id: A2, owner: Finance}\n    tier: 1\n    needs: [directory]\n    in: [Derby, Swindon]\n    failover: {decided_by: team, promotion: 2 h, replication: {asynchronous: {lag: 5 min}}}\n  payroll:\n    details: {id: A3, owner: Personnel}\n    tier: 2\n    needs: [directory]\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 4 h}}\n    restore: {decided_by: team, duration: 1 h, to: Swindon}\n    guessed: [backups.offsite.in]\n  kiosk:\n    details: {id: A6, owner: Stores}\n    tier: 2\n    needs: []\n    in: Swindon\n    backups: {offsite: {in: Derby, every: 1 day}}\n    restore: {decided_by: team, duration: 1 h, to: Derby}\n    guessed: [backups.offsite.in]\n  stock:\n    details: {id: A5, owner: Stores}\n    tier: 2\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 2 h, to: Swindon}\n    guessed: [backups.offsite.in]\n  wiki:\n    details: {id: A4, owner: Press office}\n    tier: 3\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 3 h, to: Swindon}\n    guessed: [backups.offsite.in]\n\nobjectives:\n  tier 0: {after: [disaster Derby], of: [directory], rpo: 1 day, rto: 4 h}\n  tier 1: {after: [disaster Derby], of: [SAP S-4HANA], rpo: 1 h, rto: 6 h}\n  tier 2 - payroll: {after: [disaster Derby], of: [payroll], rpo: 4 h, rto: 1 day}\n  tier 2 group 2: {after: [disaster Derby], of: [kiosk, stock], rpo: 1 day, rto: 2 days}\n  tier 3: {after: [disaster Derby], of: [wiki], rpo: 1 day, rto: 12 h}\n\nguessed:\n  assume.recovery_order: the list does not state the order within a tier\n  assume.reserve_people: the list does not state whether less urgent work waits\n  assume.backup.every: the list does not state the interval of these backups\n","after":"# Written by `hadr import`. Check each guessed value, then remove it from `guessed`.\n# A value under `assume` applies to each entry that does not state its own.\n#\n# Warning: the time until people begin their work is guessed; correct the `notice` of each team\n#\n# Warning: a guessed daily backup decides the data loss; add a column `Backup interval`:\n#   directory\n#\n# Warning: the lowest tier is recovered first, but the highest has a shorter RTO; check their order\n#\n# Warning: each tier is recovered with the shortest RTO first; a column `Order` can change that\nhadr: 1\nx-import:\n  ignored: [Notes]\n  lose: Derby\n  values: [[protection, Cellar, backup]]\ntitle: Recovery of applications\nplaces: [Derby, Swindon]\n\nassume:\n  backup: {every: 1 day}\n  recovery_order: rto\n  reserve_people: false\n\npeople:\n  team: {count: 3, decide: 0 s, guessed: [notice], notice: 90 min} # one application each at a time\n\nservices:\n  directory:\n    details: {id: A1, owner: Infrastructure}\n    tier: 0\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon}}\n    restore: {decided_by: team, duration: 30 min, to: Swindon}\n    guessed: [backups.offsite.in]\n  SAP S-4HANA:\n    title: SAP S/4HANA\n    details: {id: A2, owner: Finance}\n    tier: 1\n    needs: [directory]\n    in: [Derby, Swindon]\n    failover: {decided_by: team, promotion: 2 h, replication: {asynchronous: {lag: 5 min}}}\n  payroll:\n    details: {id: A3, owner: Personnel}\n    tier: 2\n    needs: [directory]\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 4 h}}\n    restore: {decided_by: team, duration: 1 h, to: Swindon}\n    guessed: [backups.offsite.in]\n  kiosk:\n    details: {id: A6, owner: Stores}\n    tier: 2\n    needs: []\n    in: Swindon\n    backups: {offsite: {in: Derby, every: 1 day}}\n    restore: {decided_by: team, duration: 1 h, to: Derby}\n    guessed: [backups.offsite.in]\n  stock:\n    details: {id: A5, owner: Stores}\n    tier: 2\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 2 h, to: Swindon}\n    guessed: [backups.offsite.in]\n  wiki:\n    details: {id: A4, owner: Press office}\n    tier: 3\n    needs: []\n    in: Derby\n    backups: {offsite: {in: Swindon, every: 1 day}}\n    restore: {decided_by: team, duration: 3 h, to: Swindon}\n    guessed: [backups.offsite.in]\n\nobjectives:\n  tier 0: {after: [disaster Derby], of: [directory], rpo: 1 day, rto: 4 h}\n  tier 1: {after: [disaster Derby], of: [SAP S-4HANA], rpo: 1 h, rto: 6 h}\n  tier 2 - payroll: {after: [disaster Derby], of: [payroll], rpo: 4 h, rto: 1 day}\n  tier 2 group 2: {after: [disaster Derby], of: [kiosk, stock], rpo: 1 day, rto: 2 days}\n  tier 3: {after: [disaster Derby], of: [wiki], rpo: 1 day, rto: 12 h}\n\nguessed:\n  assume.recovery_order: the list does not state the order within a tier\n  assume.reserve_people: the list does not state whether less urgent work waits\n  assume.backup.every: the list does not state the interval of these backups\n# Reviewed in June.\n"}}],"choices":{"bandwidth":null,"columns":[],"entries":[],"ignored":["Notes"],"lost_site":"Derby","sheets":[],"values":[["protection","Cellar","backup"]]}}
