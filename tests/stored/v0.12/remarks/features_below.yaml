hadr: 1
services: {pool: {mtbf: 2 per year, mttr: 1 min}, mediation: {mtbf: 20 per year, mttr: 2 days}}
features: {im: {}, calls: {needs: mediation}}
users: {staff: {count: 1000, enter: pool}}
objectives: {up: {availability: 95%}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 20, sampling: plain}}
