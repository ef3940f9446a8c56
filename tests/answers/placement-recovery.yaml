hadr: 1
title: Restart of a process, and replacement of a server
places: {eu: {zones: 2}}
services:
  app: {replaced_after: 10 min, restart: 10 s, start: 30 s}
  node: {reschedule: kubernetes, replaced_after: 2 min}
  pod: {runs_on: node, restart: 10 s}
users:
  staff: {count: 100, enter: app}
  visitors: {count: 100, enter: pod}
incidents:
  kill: {kill: [app, pod]}
  short crash: {crash: app, for: 2 min}
  twice: [{crash: app, for: 4 h}, {at: 1 h, crash: app, for: 3 min}]
  site: {outage: eu, for: 1 h}
  both zones: [{outage: eu-a, for: 2 h}, {at: 61 min, outage: eu-b, for: 4 h}]
  zones in turn: [{outage: eu-a, for: 1 h}, {at: 2 h, outage: eu-b, for: 5 min}]
what_if:
  zonal: {services: {app: {placement: {within: zone}}, pod: {placement: {within: zone}}}}
  restart only: {services: {app: {replaced_after: null}}}
  pool: {services: {app: {instances: 2, capacity_each: 50 users, overload: refuse}}}
