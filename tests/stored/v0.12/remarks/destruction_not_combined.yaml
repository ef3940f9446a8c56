hadr: 1
places: [main, dr]
services: {erp: {in: main, backups: {tape: {every: 3 days, at: '22:00', duration: 2 h, in: dr}}, restore: {to: dr}}}
users: {staff: {count: 80, enter: erp}}
objectives: {two: {rpo: 75 h, failures: 2}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
