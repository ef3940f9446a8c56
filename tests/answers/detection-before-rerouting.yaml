hadr: 1
title: Callers take another option only after they have detected the failure
places: [a, b]
services:
  web:     {in: a, needs: api@any}
  api:     {in_each: [a, b], health_check: {noticed_after: 60 s}, needs: disk}
  disk:    {in_each: [a, b]}
  reads:   {members: [replica, primary]}
  outer:   {members: [reads, disk@b]}
  replica: {in: a, health_check: haproxy}
  primary: {in: a, health_check: haproxy}
features:
  search: {needs: api@any}
users:
  staff:    {count: 600, enter: web, features: []}
  visitors: {count: 1000, enter: outer}
incidents:
  server:     {crash: api@a, for: 1 h}
  dependency: {crash: disk@a, for: 1 h}
  both:       {crash: [replica, primary], for: 1 h}
what_if:
  no check: {assume: {client: {timeout: 10 s, retry: {uniform: [0 s, 20 s]}}}, services: {api: {health_check: none}}}
  weighted: {services: {reads: {members: null, split: {replica: 3, primary: 1}}}}
  failover: {services: {api: {instances: 3, failover: etcd}}}
