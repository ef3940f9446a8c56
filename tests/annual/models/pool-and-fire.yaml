# unavailability: 1.6388e-04
# q(t) of the hall, plus 26 s / 7305.9 h. The steady state is 0.8 % higher.
hadr: 1
title: Twenty web servers in a hall that may burn
places: {hall: {failures: {fire: {mtbf: 500 years, mttr: 30 days}}}}
services:
  web: {instances: 20}
users:
  customers: {count: 5000, enter: web}
objectives:
  too strict: {availability: 99.999 %}
  within reach: {availability: 99.95 %}
