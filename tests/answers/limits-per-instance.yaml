hadr: 1
title: Capacity and sign-in rate belong to each instance, whoever reaches it
places: [a, b]
services:
  web:  {in: [a, b], instances: 4, needs: api}
  api:  {in: [a, b], instances: 4, capacity_each: 300 users, overload: refuse}
  mail: {like: api}
  chat: {in: [a, b], sign_in_rate_each: 5 users/s, health_check: {noticed_after: 10 s}}
  db:   {in: a, instances: 3, failover: {like: etcd, partitions: 6}, capacity_each: 100 users, overload: refuse}
users:
  staff:  {count: 1000, enter: web}
  mail-a: {count: 500, in: a, enter: mail}
  mail-b: {count: 500, in: b, enter: mail}
  chat-a: {count: 500, in: a, enter: chat}
  chat-b: {count: 500, in: b, enter: chat}
  apps:   {count: 500, enter: db}
incidents:
  one server: {crash: mail/1, for: 1 h}
