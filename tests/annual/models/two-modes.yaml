# unavailability: 1.7162e-09
# The cube of the probability that either mode has failed.
hadr: 1
assume: {health_check: {noticed_after: 0 s}, server: {mtbf: 4000 h, mttr: 10 h}}
places: {hall: {failures: {}}}
services:
  web: {instances: 3, failures: {crash: {mtbf: 500 h, mttr: 6 min}, board: {mtbf: 200000 h, mttr: 200 h}}}
users: {all: {count: 1, enter: web}}
