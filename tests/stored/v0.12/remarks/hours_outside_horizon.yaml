hadr: 1
services: {web: {}}
users: {staff: {count: 9, enter: web}}
objectives: {weekend: {availability: {at_least: 99%, hours: Sat 08:00-17:00}}}
study: {incidents: {trials: 2}, year: {horizon: 1 day, trials: 2, sampling: plain}}
