hadr: 1
title: Hosts that need their own guest name server to start
question: Power fails for ten minutes. Does the site restart, and how long does it take?

users:
  staff: {count: 2000, enter: portal}

services:
  storage:   {}
  host:      {instances: 3, needs: {storage: {}, dns: {only: start}}}
  dns:       {runs_on: host, instances: 2}
  directory: {runs_on: host, instances: 2, needs: {dns: {only: start}}}
  portal:    {runs_on: host, instances: 4, sign_in_rate_each: 5 users/s, needs: {directory: {only: start}}}

runbooks:
  start the first host by hand:
    when: {lost: portal}
    steps: [{start: host/1, duration: 15 min}]

incidents:
  power lost: {at: Sat 14:00, outage: site, for: 10 min}

objectives:
  back in an hour: {rto: {at_most: 1 h, after: incident}}

what_if:
  a name server of its own: {services: {dns: {runs_on: null}}}
