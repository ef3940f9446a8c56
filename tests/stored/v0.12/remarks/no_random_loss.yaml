hadr: 1
services: {db: {backups: {nightly: {every: 1 day}}}}
users: {staff: {count: 9, enter: db}}
objectives: {durable: {total_loss: once in 1000 years}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
