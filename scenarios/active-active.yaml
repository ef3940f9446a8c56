hadr: 1
title: Three active regions with weighted DNS
question: The largest region fails. Where does its traffic go, and can the others carry it?

places: [east, west, south]

users:
  customers: {rate: 1000 requests/s, split: {web@east: 70, web@west: 20, web@south: 10}, via: dns}

services:
  web:
    in_each: {east: {instances: 5}, west: {instances: 4}, south: {instances: 2}}
    capacity_each: 200 requests/s
    overload: serve

what_if:
  equal weights: {users: {customers: {split: {web@east: 1, web@west: 1, web@south: 1}}}}
