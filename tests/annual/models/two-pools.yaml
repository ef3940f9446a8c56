# unavailability: 9.7239e-09
# The square of the probability that a site or its pool is down.
hadr: 1
title: Two sites, each with two of three servers
places:
  north: {failures: {outage: {mtbf: 100000 h, mttr: 8 h}}}
  south: {failures: {outage: {mtbf: 100000 h, mttr: 8 h}}}
links:
  wan: {between: [north, south], failures: {}}
services:
  pool: {in_each: [north, south], instances: 3, min_available: 2, health_check: {noticed_after: 0 s}, failures: {crash: {mtbf: 4000 h, mttr: 10 h}}}
users:
  all: {rate: 1 requests/s, enter: pool@north, fallback: pool@south, via: {load_balancer: {health_check: {noticed_after: 0 s}}}}
objectives:
  nine nines: {availability: 99.9999999 %}
