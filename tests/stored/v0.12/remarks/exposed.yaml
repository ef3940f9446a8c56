hadr: 1
places: [main, dr]
services: {db: {in: main, stateful: true}}
users: {staff: {count: 100, enter: db}}
objectives: {kept: {rpo: 2 days}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
