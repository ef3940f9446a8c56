hadr: 1
title: Clients retry by the stated distribution
assume: {client: {timeout: 10 s, retry: {triangular: [0 s, 60 s, 120 s]}}}
services: {web: {instances: 2, health_check: none}, main: {}, spare: {}}
users:
  staff: {count: 1000, enter: web}
  apps:  {count: 1000, enter: main, fallback: spare, via: client}
