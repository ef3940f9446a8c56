apiVersion: openslo/v1
kind: Service
metadata: {name: shop}
spec: {description: No objective}
---
apiVersion: openslo/v1
kind: SLO
metadata: {name: staff-availability}
spec:
  service: staff
  indicator: {metadata: {name: served}, spec: {ratioMetric: {counter: true}}}
  timeWindow: [{duration: 1M, isRolling: false}]
  budgetingMethod: Occurrences
  objectives:
    - {displayName: internal, target: 0.99995}
    - {displayName: contract, targetPercent: 90}
---
apiVersion: openslo/v1
kind: SLO
metadata: {name: latency}
spec:
  service: staff
  indicator: {metadata: {name: slow}, spec: {thresholdMetric: {metricSource: {type: any}}}}
  objectives: [{op: lte, value: 0.3, target: 0.99}]
---
apiVersion: openslo/v1
kind: SLO
metadata: {name: everybody}
spec:
  service: web-shop
  objectives: [{target: 0.5}]
