hadr: 1
places: {east: {}, west: {failures: {}}}
links: {wan: {between: [east, west], failures: {}}}
services: {app: {in_each: [east, west], failures: {}}}
users: {staff: {count: 10, enter: app@east, fallback: app@west}}
objectives: {back: {rto: 15 min, of: app, after: site}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
