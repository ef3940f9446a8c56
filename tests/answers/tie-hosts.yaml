hadr: 1
services:
  host: {instances: 2}
  app: {runs_on: host, needs: database}
  database: {runs_on: host}
  wiki: {runs_on: host}
users:
  staff: {count: 100, enter: app}
