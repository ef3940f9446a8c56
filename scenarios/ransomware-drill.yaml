hadr: 1
title: A ransomware drill
question: Ransomware encrypts the orders, and may stay unnoticed for weeks. Does an offline backup pay?
places: [datacenter, off-site]
services:
  orders:
    in: datacenter
    instances: 2                        # the standby replicates the corruption
    failover: pg-auto-failover
    copies:
      delayed: {in: datacenter, delay: 8 h, restore: 45 min}
    backups:
      nightly: {every: 1 day, at: "22:00", duration: 3 h, keep: 30 days, in: off-site, cost: $4k/year}
    restore: {noticed_after: 4 h, decided_by: dba, duration: 6 h}
    corruptions:                        # 5% of these outlast the nightly backups: once in 380 years
      latent ransomware: {mtbf: 20 years, noticed_after: {exponential: 10 days}}
    cost_each: $3k/year
    data_loss_cost: $5M                 # so the loss of all orders costs $13k a year
    guessed: [corruptions, backups, cost_each, data_loss_cost]
users:
  buyers: {rate: 90 orders/min, enter: orders}
people:
  dba: {notice: 5 min, decide: {triangular: [10 min, 30 min, 2 h]}, hours: 08:00-18:00, call_in: 30 min}
incidents:
  ransomware: {at: "03:00", corrupt: orders}
objectives:
  open again within a day:    {rto: {at_most: 24 h, after: incident}}
  at most 16 hours of orders: {rpo: {at_most: 16 h, after: incident}}
what_if:
  offline backup:                       # 0.018% outlast it: once in 110,000 years
    services: {orders: {backups: {tape: {every: 7 days, duration: 8 h, keep: 90 days, in: off-site, cost: $6k/year}}}}
  no delayed copy: {services: {orders: {copies: null}}}
