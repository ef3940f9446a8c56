hadr: 1
title: Four web servers behind HAProxy
question: A server refuses connections, or stops responding. How many requests fail, and do retries save them?
sources:
  - "HAProxy 2.6, inter 500 ms, fall 3, rise 2: detection was measured in the same setting"
  - "Assumed: the request rate and server capacity"

services:
  web: {instances: 4, capacity_each: 100 requests/s, overload: serve, health_check: {like: haproxy, interval: 500 ms, timeout: 500 ms}}

users:
  clients: {rate: 200 requests/s, enter: web}

incidents:
  it refuses connections: {at: 10 min, kill: web/2, for: 10 min}
  it falls silent:        {at: 10 min, crash: web/2, for: 10 min}

objectives:
  noticed within 5 s: {rto: {at_most: 5 s, after: instance}}

what_if:
  with retries:   {services: {web: {retries: 3}}}
  on a busy day:  {users: {clients: {rate: 360 requests/s}}}
