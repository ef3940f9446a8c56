hadr: 1
title: A warm standby that scales out
question: The primary region fails. How long until the standby region carries all users?

places: [east, west]

users:
  customers: {count: 1000, enter: app@east, fallback: app@west, via: dns}

services:
  app:
    in_each:
      east: {instances: 8}
      west: {instances: 2, autoscale: {max: 8, target: 100 %, delay: 10 min}}
    capacity_each: 150 users
    overload: refuse

objectives:
  all users are back: {rto: {at_most: 15 min, after: site}}

what_if:
  pilot light:    {services: {app: {in_each: {west: {instances: 1, autoscale: {delay: 25 min}}}}}}
  no DNS caching: {users: {customers: {via: {dns: {ttl: 0 s}}}}}
  no autoscaling: {services: {app: {in_each: {west: {autoscale: null}}}}}
