hadr: 1
services:
  node: {instances: 2}
  web: {runs_on: node, instances: 3, placement: {anti_affinity: host}}
  cache: {runs_on: node, instances: 2, placement: {hosts: [node/1, node/3]}}
  db: {runs_on: node, instances: 2, placement: {hosts: [node/1, node/1], anti_affinity: host}}
users:
  staff: {count: 10, enter: web}
