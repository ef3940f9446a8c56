# unavailability: 2.9210e-04
# 3 q² - 2 q³.
hadr: 1
title: Two of three servers
places:
  north: {failures: {}}
services:
  pool: {instances: 3, min_available: 2, health_check: {noticed_after: 0 s}, failures: {crash: {mtbf: 1000 h, mttr: 10 h}}}
users:
  all: {rate: 1 requests/s, enter: pool}
