hadr: 1
places: {eu: {zones: 3}}
services:
  kafka: {instances: 6, failover: {like: kafka, replication: {synchronous: {at_least: 2}}}}
users:
  producers: {rate: 1200 writes/s, enter: kafka}
incidents:
  broker, then a zone: [{crash: kafka/1, for: 8 h}, {at: 1 h, outage: eu-b, for: 1 h}]
what_if:
  many: {services: {kafka: {failover: {partitions: {count: 2000}}}}}
  rebuilt: {services: {kafka: {failover: {partitions: {replaced_after: 5 min}}}}}
  one partition: {services: {kafka: {in: [eu-a, eu-a, eu-b, eu-c], failover: {partitions: {count: 1}}}}}
