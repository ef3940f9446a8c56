hadr: 1
places: {main: {mtbf: 200 years}, spare: {}}
links: {wan: {between: [main, spare], mtbf: 2 months}}
services:
  app: {in: main, instances: 2, needs: sql}
  sql: {in: [main, spare], failover: {like: patroni, voters: managed}}
users:
  staff: {count: 500, in: main, enter: app}
study: {incidents: {trials: 2}}
