# unavailability: 9.9692e-10
# q(t)³.
hadr: 1
title: Three name servers, of which one is enough
places: {hall: {failures: {}}}
services:
  names: {instances: 3, failures: {crash: {mtbf: 4000 h, mttr: 4 h}}, health_check: {noticed_after: 0 s}}
users:
  customers: {count: 5000, enter: names}
objectives:
  too strict: {availability: 99.99999999 %}
  within reach: {availability: 99.9999 %}
