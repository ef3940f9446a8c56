hadr: 1
title: A shop on Kubernetes in three zones
question: A node or a zone fails. Can the remaining pods carry the load until the others are rescheduled?
sources:
  - "Kubernetes, taints and tolerations: pods leave an unreachable node after 300 s"

places:
  frankfurt: {zones: 3}

users:
  visitors: {rate: 900 requests/s, enter: ingress}

services:
  ingress:  {runs_on: node, instances: each, needs: shop}        # one on every node
  shop:     {runs_on: node, instances: 12, capacity_each: 100 requests/s, overload: refuse, needs: database}
  database: {runs_on: node, instances: 3, failover: patroni}
  node:     {instances: 6, capacity_each: 20 instances, reschedule: {like: kubernetes, needs: control-plane}}
  control-plane: {instances: 3, failover: etcd}

objectives:
  open again in a minute: {rto: {at_most: 1 min, after: zone}}

what_if:
  pods leave a lost node after 30 s: {services: {node: {reschedule: {evict_after: 30 s}}}}
  two pods more in each zone:        {services: {shop: {instances: 18}}}
