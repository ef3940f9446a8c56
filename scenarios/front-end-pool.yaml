hadr: 1
title: A pool of front ends for 30,000 users
question: One of six front ends fails. Who is affected, for how long, and can the others carry the load? What if there are only five?
sources:
  - "Lync Server 2013, capacity planning: 6,660 users per front end"
  - "Assumed: the sign-in rate, and the health check"

services:
  front-end: {instances: 6, min_available: 3, capacity_each: 6660 users, overload: serve, sign_in_rate_each: 20 users/s, health_check: {interval: 5 s, timeout: 2 s}}

users:
  staff: {count: 30000, enter: front-end}

objectives:
  all are back in 2 min: {rto: {at_most: 2 min, after: instance}}

incidents:
  its process dies: {at: 10 min, kill: front-end/3, for: 1 h}
  its server dies:  {at: 10 min, crash: front-end/3, for: 1 h}

what_if:
  five:             {services: {front-end: {instances: 5}}}
  five that refuse: {services: {front-end: {instances: 5, overload: refuse}}}
  five that crash:  {services: {front-end: {instances: 5, overload: crash}}}
  four for 25,000:  {services: {front-end: {instances: 4, min_available: 2}}, users: {staff: {count: 25000}}}
  five for 25,000:  {services: {front-end: {instances: 5}}, users: {staff: {count: 25000}}}
