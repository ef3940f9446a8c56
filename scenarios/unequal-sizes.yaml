hadr: 1
title: Servers and hosts of unequal size
question: Is there enough capacity without the largest server, or without the largest host?

users:
  customers: {count: 5000, enter: web}
  staff:     {count: 2400, enter: desktop}

services:
  web:     {capacities: [4000 users, 2000 users, 2000 users], overload: serve}
  host:    {capacities: [20 instances, 12 instances, 12 instances], reschedule: vmware-ha}
  desktop: {runs_on: host, instances: 24, capacity_each: 100 users, overload: refuse}
