hadr: 1
title: A ransomware drill
question: Ransomware encrypts the orders at night. What is the recovery time, and how much does a delayed replica help?
places: [datacenter, off-site]
services:
  orders:
    in: datacenter
    instances: 2                        # the standby replicates the corruption
    failover: pg-auto-failover
    copies:
      delayed: {in: datacenter, delay: 8 h, restore: 45 min}
    backups:
      nightly: {every: 1 day, at: "22:00", duration: 3 h, keep: 30 days, in: off-site}
    restore: {noticed_after: 4 h, decided_by: dba, duration: 6 h}
users:
  buyers: {rate: 90 orders/min, enter: orders}
people:
  dba: {notice: 5 min, decide: {triangular: [10 min, 30 min, 2 h]}, hours: 08:00-18:00, call_in: 30 min}
incidents:
  ransomware: {at: "03:00", corrupt: orders}
objectives:
  open again within a day:    {rto: {at_most: 24 h, after: data}}
  at most 16 hours of orders: {rpo: {at_most: 16 h, after: data}}
what_if:
  no delayed copy: {services: {orders: {copies: null}}}
