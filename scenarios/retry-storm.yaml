hadr: 1
title: A retry storm
question: One of three servers fails for two minutes, and clients retry. Does the pool recover, and what cures it?
sources: ["Sizes and retries: the measured pool of docs/validation.md"]

users:
  clients: {rate: 11 requests/s, enter: app}   # 110% of two servers

services:
  app:
    instances: 3
    capacity_each: 5 requests/s
    collapses: true                     # requests queue for longer than clients wait
    retries: 2
    health_check: haproxy

incidents:
  restart: {kill: app/1, for: 2 min}

objectives:
  back: {rto: {at_most: 3 min, after: incident}}

what_if:
  load shedding: {services: {app: {collapses: false, overload: refuse}}}
  a fourth server: {services: {app: {instances: 4}}}
