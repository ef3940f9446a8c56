# unavailability: 7.1041e-10
# Sixteen cut sets of two to four failures: the site or a whole tier, on each side.
hadr: 1
assume: {health_check: {noticed_after: 0 s}, server: {mtbf: 4000 h, mttr: 10 h}}
places:
  north: {failures: {outage: {mtbf: 1000000 h, mttr: 8 h}}}
  south: {failures: {outage: {mtbf: 1000000 h, mttr: 8 h}}}
links: {wan: {between: [north, south], failures: {}}}
services:
  web: {in_each: [north, south], instances: 2, needs: app}
  app: {in_each: [north, south], instances: 2, needs: store}
  store: {in_each: [north, south], instances: 2}
users:
  all: {count: 1, enter: web@north, fallback: web@south, via: {load_balancer: {health_check: {noticed_after: 0 s}}}}
