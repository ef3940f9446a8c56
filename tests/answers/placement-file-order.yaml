hadr: 1
title: Guests are placed in file order, whatever their names
services:
  host: {instances: 2}
  app: {runs_on: host, needs: database}
  database: {runs_on: host}
users:
  staff: {count: 100, enter: app}
incidents:
  second: {crash: host/2, for: 1 h}
what_if:
  wiki: {services: {wiki: {runs_on: host}}}
  blog: {services: {blog: {runs_on: host}}}
