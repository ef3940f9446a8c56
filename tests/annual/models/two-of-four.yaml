# unavailability: 1.9872e-06
# 4 q³ (1 - q) + q⁴.
hadr: 1
title: Four servers of which two must work
places: {hall: {failures: {}}}
services:
  app: {instances: 4, min_available: 2, failures: {crash: {mtbf: 1500 h, mttr: 12 h}}, health_check: {noticed_after: 0 s}}
users:
  staff: {count: 100, enter: app}
study: {year: {precision: 5 %}}
