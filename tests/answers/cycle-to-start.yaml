hadr: 1
services:
  dns: {instances: 2, needs: {storage: {only: start}}}
  storage: {instances: 2, needs: {dns: {only: start}}}
users:
  staff: {count: 100, enter: storage}
incidents:
  power: {outage: site, for: 1 h}
