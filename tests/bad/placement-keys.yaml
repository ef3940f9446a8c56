hadr: 1
services:
  node: {instances: 2, placement: {within: zone}}
  web: {runs_on: node, instances: 2, placement: {hosts: node/1, evict_after: 30 s}}
  cache: {runs_on: node, replaced_after: 5 min, placement: {apart_from: [cache, mail, wbe]}}
  mail: {instances: 2, replaced_after: 5 min, placement: {anti_affinity: site}}
  loop: {runs_on: [node, loop], instances: each}
users:
  staff: {count: 10, enter: web}
