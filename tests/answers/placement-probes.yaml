hadr: 1
title: A probe dies with its node
services:
  node: {instances: 3, reschedule: kubernetes}
  shop: {runs_on: node, instances: 3}
users:
  visitors: {count: 1200, enter: shop}
incidents:
  node: {crash: node/1, for: 4 h}
  pod: {crash: shop/1, for: 1 h}
  pod, then its node: [{at: 60 s, crash: shop/1, for: 1 h}, {at: 70 s, crash: node/1, for: 1 h}]
  reboot: {crash: node/1, for: 10 s}
what_if:
  fast probe: {services: {shop: {health_check: {like: kubernetes, interval: 1 s}}}}
  external check: {services: {shop: {health_check: {on_host: false}}}}
  virtual machines: {services: {node: {reschedule: vmware-ha}}}
  slow start: {services: {shop: {start: 10 min}}}
  control plane:
    services: {control: {}, node: {reschedule: {needs: control}}}
    incidents: {both: [{crash: node/1, for: 4 h}, {crash: control, for: 10 min}]}
