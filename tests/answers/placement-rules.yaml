hadr: 1
title: Placement rules of one guest
places: {eu: {zones: 2}}
services:
  node: {instances: 4, reschedule: kubernetes}  # 1 and 3 are in eu-a
  app: {runs_on: node}
users:
  staff: {count: 100, enter: app}
maintenance:
  patch: {of: node, duration: 20 min, drain: 1 min}
incidents:
  first: {crash: node/1, for: 1 h}
  three: {crash: [node/1, node/3, node/4], for: 1 h}
  zone: {outage: eu-a, for: 1 h}
  patch: {maintain: patch}
what_if:
  never: {services: {app: {reschedule: never}}}
  on drain: {services: {app: {placement: {reschedule: on_drain}}}}
  zonal: {services: {app: {placement: {within: zone}}}}
  toleration: {services: {app: {placement: {evict_after: 30 s}}}}
  counted: {services: {app: {instances: {eu-a: 2}}}}
  together: {services: {app: {instances: 2, placement: {hosts: [node/1, node/1]}}}}
  apart: {services: {cache: {runs_on: node, placement: {apart_from: app}}}}
  both needed: {services: {app: {instances: 2, min_available: 2, placement: {anti_affinity: zone}}}}
  two pools:
    services: {spare: {in: eu-a, needs: san}, san: {in: eu-b}, app: {runs_on: [node, spare]}}
    incidents:
      san: {crash: san, for: 10 min}
      all: [{crash: node, for: 4 h}, {at: 1 h, crash: san, for: 10 min}]
