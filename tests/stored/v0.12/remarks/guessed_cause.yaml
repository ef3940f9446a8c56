hadr: 1
services: {web: {mtbf: 1 month, guessed: [mtbf]}, spare: {}}
users: {staff: {count: 10, enter: web}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
