hadr: 1
title: Callers find what has changed while they were cut off, and go back to what is nearest
places: [center, office]
links: {wan: {between: [office, center]}}
services:
  keys:   {in: center, instances: 3, failover: etcd, health_check: {noticed_after: 4 s}}
  orders: {in: center, instances: 2, failover: patroni}
  files:  {in_each: [center, office]}
  web:    {in: center, needs: files@any}
  phone:  {in: center}
  trunk:  {in_each: [center, office]}
features:
  calls: {needs: trunk@any}
users:
  admins:  {count: 100, enter: keys, in: office, features: []}
  clerks:  {count: 100, enter: orders, in: office, features: []}
  readers: {count: 100, enter: web, features: []}
  callers: {count: 100, enter: phone}
incidents:
  another leader: [{cut: wan, for: 1 h}, {at: 10 min, crash: keys/1, for: 5 min}]
  writes go on:   [{cut: wan, for: 1 h}, {at: 10 min, crash: orders/2, for: 5 min}, {at: 5 h, crash: orders/1}]
  far files:      [{cut: wan, for: 5 min}, {crash: files@center, for: 5 h}]
  both trunks:    [{crash: [trunk@center], for: 5 h}, {crash: trunk@office, for: 10 min}]
