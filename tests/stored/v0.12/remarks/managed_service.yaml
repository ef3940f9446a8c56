hadr: 1
places: [east, west]
services: {db: {sla: 99.99%}, app: {in: [east, west], needs: db}}
users: {staff: {count: 10, enter: app}}
objectives: {back: {rto: 15 min, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
