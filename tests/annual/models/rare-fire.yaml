# unavailability: 8.1460e-06
# q(t) of the hall.
hadr: 1
title: A fire too rare to occur without forcing
places: {hall: {failures: {fire: {mtbf: 10000 years, mttr: 30 days}}}}
services: {web: {failures: {}}}
users: {staff: {count: 10, enter: web}}
