hadr: 1
services: {app: {sla: 99.95%, mttr: 1 h}}
users: {customers: {count: 1000, enter: app}}
objectives: {contract: {availability: {at_least: 99.9%, window: 1 month}}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
