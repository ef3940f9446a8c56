hadr: 1
places: [a, b, c]
services:
  mailbox: {in: [a, b], instances: 4, failover: {like: exchange-dag, witness: share, partitions: {count: 12, copies: 2}}}
  share: {in: c}
users:
  staff: {count: 2400, enter: mailbox}
