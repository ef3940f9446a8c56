hadr: 1
places: [main, dr]
services: {web: {in: main, instances: 2, capacity_each: 2000 users}, spare: {in: dr}}
users: {staff: {count: 900, enter: web, fallback: spare}}
objectives: {headroom: {utilization: 95%}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
