hadr: 1
services: {worker: {capacity_each: 40 messages/s}}
users: {orders: {rate: 50 messages/s, enter: worker, backlog: unlimited}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
