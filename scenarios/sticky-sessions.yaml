hadr: 1
title: Long-lived connections
question: One server fails and returns, and later the other fails. How many users have to reconnect?

users:
  clients: {count: 1000, enter: gateway}

services:
  gateway: {instances: 2, capacity_each: 1200 users, overload: serve, sign_in_rate_each: 10 users/s, sticky: true}

incidents:
  one after the other: [{crash: gateway/1, for: 10 min}, {at: 1 h, crash: gateway/2, for: 10 min}]

what_if:
  rebalanced: {services: {gateway: {sticky: false}}}
