# unavailability: 1.6206e-08
# The cube of the probability that a site or its server is down.
hadr: 1
assume: {health_check: {noticed_after: 0 s}, server: {mtbf: 4000 h, mttr: 10 h}}
places: [a, b, c]
services: {web: {in: [a, b, c]}}
users: {all: {count: 1, enter: web}}
