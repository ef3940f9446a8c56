hadr: 1
services: {web: {}}
users: {staff: {count: 100, enter: web}}
objectives:
  back: {rto: {at_most: 1 h, untested: the supplier has not answered}}
  kept: {rpo: 1 h}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
