hadr: 1
title: Annual downtime is weighted by demand, and capacity is judged at the current level
places: {site: {failures: {}}}
services:
  web:
    instances: 2
    capacity_each: 600 users
    overload: refuse
    health_check: {noticed_after: 0 s}
    failures: {crash: {mtbf: 990 h, mttr: 10 h}}
users:
  staff: {count: 1000, enter: web, demand: {base: 50 %, periods: 10:00-14:00}}
study: {year: {precision: 3 %}}
what_if:
  no limit:  {services: {web: {overload: serve}}}
  too small: {services: {web: {instances: 1}}}
