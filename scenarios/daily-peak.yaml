hadr: 1
title: A daily peak
question: One of three servers fails. What is the load at the peak, and at night?

users:
  viewers:
    count: 1000                         # at the peak
    demand: {base: 50 %, periods: [{hours: 18:00-22:00, level: 100 %}]}
    enter: web

services:
  web: {instances: 3, capacity_each: 400 users, overload: serve}

incidents:
  at night:         {at: Tue 03:00, crash: web/1, for: 2 h}
  into the evening: {at: Tue 16:00, crash: web/1, for: 3 h}

what_if:
  load shedding: {services: {web: {overload: refuse}}}   # it protects the servers, but adds no headroom: both designs miss it

objectives:
  headroom: {utilization: {at_most: 100 %, of: web, after: instance}}
