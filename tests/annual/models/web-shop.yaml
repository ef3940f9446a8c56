# unavailability: 4.085e-5
# The site is exact, 14 h / (43 years + 14 h); failovers add 0.37e-5, from 400,000 plain trials without it.
hadr: 1
title: A web shop with one database pair
places: {frankfurt: {zones: 3}}
services:
  web: {instances: 4, capacity_each: 2000 users, needs: database}
  database: {instances: 2, failover: patroni}
users:
  customers: {count: 5000, enter: web}
objectives:
  too strict: {availability: 99.997 %}
  within reach: {availability: 99.99 %}
