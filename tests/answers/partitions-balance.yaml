hadr: 1
services:
  mailbox: {instances: 4, capacity_each: 1250 users, failover: {like: exchange-dag, witness: managed, partitions: {count: 24, copies: 3}}}
users:
  staff: {count: 2400, enter: mailbox}
incidents:
  two: [{crash: mailbox/1, for: 8 h}, {at: 1 h, crash: mailbox/2, for: 4 h}]
what_if:
  unequal: {services: {mailbox: {failover: {partitions: {count: 25}}}}}
