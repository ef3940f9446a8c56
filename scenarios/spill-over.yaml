hadr: 1
title: Spill-over to a second pool
question: Two of four servers fail. How much traffic stays, and how much goes to the second pool?

users:
  clients: {rate: 1000 requests/s, enter: api}

services:
  api: {members: [primary, secondary], spill_over: {overprovisioning: 1.4}}
  primary: {instances: 4, capacity_each: 400 requests/s, overload: refuse}
  secondary: {like: primary}

incidents:
  two servers: {crash: [primary/1, primary/2], for: 1 h}

what_if:
  by utilization: {services: {api: {spill_over: {above: 90 %}}}}
  no spill-over:  {services: {api: {spill_over: null}}}
