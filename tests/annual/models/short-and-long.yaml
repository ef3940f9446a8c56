# unavailability: 9.9900e-04 9.9873e-04
# q(t) of each service.
hadr: 1
title: Two services that are equally available
places: {hall: {failures: {}}}
services:
  jumpy: {failures: {crash: {mtbf: 100 h, mttr: 6 min}}}
  steady: {failures: {crash: {mtbf: 24000 h, mttr: 24 h}}}
users:
  clerks: {count: 100, enter: jumpy}
  drivers: {count: 100, enter: steady}
