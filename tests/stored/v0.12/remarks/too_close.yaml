hadr: 1
services: {erp: {mttr: 1 h}}
users: {staff: {count: 9, enter: erp}}
objectives: {close: {rto: 3 h}, spread: {rto: 2 h}}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
