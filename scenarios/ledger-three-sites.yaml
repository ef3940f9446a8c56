hadr: 1
title: A ledger with a quorum over three sites
question: Which site and which link can fail without an outage?

places: [oslo, bergen, trondheim]

links:
  south: {between: [oslo, bergen], latency: 5 ms}
  north: {between: [oslo, trondheim], latency: 6 ms}

users:
  clerks:    {rate: 200 writes/s, enter: desk@oslo, in: oslo}
  merchants: {rate: 300 writes/s, enter: desk@bergen, fallback: desk@trondheim}

services:
  desk:   {in_each: [oslo, bergen, trondheim], instances: 2, needs: ledger}
  ledger: {in: [oslo, bergen, trondheim], failover: etcd}

objectives:
  merchants can pay: {rto: {at_most: 5 min, of: merchants}}
  nothing is lost:   {rpo: 0 s}

what_if:
  a third link: {links: {coast: {between: [bergen, trondheim], latency: 9 ms}}}
