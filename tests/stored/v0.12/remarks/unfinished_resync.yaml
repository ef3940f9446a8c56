hadr: 1
services: {nfs: {instances: 2, failover: drbd}}
users: {staff: {count: 500, enter: nfs}}
incidents: {both: [{at: 1 h, crash: nfs/2, for: 2 h}, {at: 185 min, destroy: nfs/1, for: 2 days}]}
objectives: {back: {rto: 1 h, after: incident}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
