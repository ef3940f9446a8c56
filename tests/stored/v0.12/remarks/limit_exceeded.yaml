hadr: 1
services: {web: {instances: 3}}
users: {staff: {count: 100, enter: web, demand: {base: 50%, periods: [{hours: 08:00-12:00, level: 100%}]}}}
incidents: {endless: {crash: web/1, for: 5000 years}}
objectives: {recovery: {rto: 1 h}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
