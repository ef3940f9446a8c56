hadr: 1
assume: {health_check: {noticed_after: 0 s}, server: {mttr: {uniform: [100 s, 100 s]}}}
services: {worker: {instances: 2, capacity_each: 40 messages/s}}
users: {orders: {rate: 50 messages/s, enter: worker, backlog: unlimited}}
objectives: {prompt: {delay: 3 min}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
