hadr: 1
title: Each user counts once at a service, with the load that applies there
places: {a: {zones: 2}, b: {}}
services:
  gateway: {in_each: [a, b], instances: 2, capacity_each: 100 calls, needs: trunk}
  trunk:   {in: b, capacity_each: 500 calls}
  phone:   {in: b}
  web:     {in_each: [a, b], needs: [api, db]}
  api:     {in_each: [a, b], needs: db}
  db:      {in_each: [a, b], capacity_each: 1000 users}
  portal:  {in: [a, b], needs: files}
  files:   {in: b, capacity_each: 1000 users}
users:
  agents:    {count: 1000, enter: phone, needs: {gateway@a: {load: 180 calls per 1000 users}}}
  office:    {count: 1000, enter: phone, needs: {gateway@b: {load: 10 calls per 1000 users}}}
  customers: {count: 1000, split: {web@a: 70, web@b: 30}}
  staff:     {count: 100, in: a-b, enter: portal}
