hadr: 1
title: A mirrored SQL Server with a witness
question: How long until the mirror takes over from the principal, and what if the mirror and the witness are both down?

users:
  application: {rate: 200 writes/s, enter: sql}

services:
  sql:
    instances: 2                  # sql/1 is the principal, sql/2 the mirror
    failover:
      like: sql-mirroring         # or always-on, patroni, mongodb, rds-multi-az, ...
      witness: witness            # the third vote, needed for automatic failover
  witness: {}                     # one server with default failure rates

incidents:                        # simulated in addition to every single failure
  mirror then witness:            # see it with `hadr run FILE --timeline mirror`
    - {at: "09:00", crash: sql/2, for: 8 h}
    - {at: "10:00", crash: witness/1, for: 1 h}

objectives:
  uptime: {availability: 99.9%}
  no data loss: {rpo: 0 s}
