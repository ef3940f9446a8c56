hadr: 1
title: Containers on virtual machines on servers
places: {eu: {zones: 2}}
services:
  esx: {instances: 2, reschedule: vmware-ha}
  node: {runs_on: esx, instances: 3, reschedule: kubernetes}
  shop: {runs_on: node, instances: 6, capacity_each: 250 users}
  agent: {runs_on: node, in: eu-b, instances: each}
users:
  customers: {count: 600, enter: shop}
incidents:
  server, then its zone: [{crash: esx/1, for: 1 h}, {at: 2 h, outage: eu-a, for: 1 h}]
what_if:
  external check: {services: {shop: {health_check: {on_host: false}}}}
  one pod: {services: {shop: {instances: 1, capacity_each: 600 users}}}
  storage: {services: {san: {failures: {crash: {mttr: 10 s}}}, esx: {needs: san}}}
