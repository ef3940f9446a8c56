# unavailability: 1.7170e-06
# Both sides down, q(t)², plus 1.005e-6 for the 26 s that each single failure costs half of the users.
hadr: 1
title: One web server in each of two sites
places: [north, south]
services:
  web: {in: [north, south]}
users:
  customers: {count: 5000, enter: web}
objectives:
  too strict: {availability: 99.99987 %}
  within reach: {availability: 99.9995 %}
