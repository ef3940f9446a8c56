hadr: 1
title: Each spare has its own state
services:
  main: {}
  spare1: {start: 2 min}
  spare2: {start: 2 min}
  power: {members: [main, spare1, spare2]}
users: {staff: {count: 100, enter: power}}
incidents: {x: {crash: main, for: 4 h}}
what_if:
  checked: {services: {main: {health_check: {noticed_after: 25 s}}}}
  the first dies while starting: {incidents: {x: [{crash: main, for: 4 h}, {at: 2 min, crash: spare1, for: 4 h}]}}
