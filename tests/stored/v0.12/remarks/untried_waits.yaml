hadr: 1
places: [a, b]
services:
  db1: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db2: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db3: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db4: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db5: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db6: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db7: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db8: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db9: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db10: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db11: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
  db12: {in: [a, b], failover: {like: azure-sql-failover-group, detect: {noticed_after: 1 h}}}
users:
  staff1: {count: 9, enter: db1}
  staff2: {count: 9, enter: db2}
  staff3: {count: 9, enter: db3}
  staff4: {count: 9, enter: db4}
  staff5: {count: 9, enter: db5}
  staff6: {count: 9, enter: db6}
  staff7: {count: 9, enter: db7}
  staff8: {count: 9, enter: db8}
  staff9: {count: 9, enter: db9}
  staff10: {count: 9, enter: db10}
  staff11: {count: 9, enter: db11}
  staff12: {count: 9, enter: db12}
study: {incidents: {trials: 2}, year: {horizon: 1 year, trials: 2, sampling: plain}}
