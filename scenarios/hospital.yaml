hadr: 1
title: A hospital with two server rooms
question: A room burns at night, or utility power fails. Which of the six applications are down, and for how long?

places:
  hospital: {zones: [room-1, room-2, basement]}
  clinic: {}

users:
  wards:   {count: 900, enter: switch}
  offices: {count: 400, enter: switch, features: telephones}

features:
  patient records: {needs: records}
  laboratory:      {needs: laboratory}
  images:          {needs: images}
  pharmacy:        {needs: pharmacy}
  emergency room:  {needs: emergency}
  telephones:      {needs: telephony}

services:
  records:    {runs_on: host}           # one virtual machine each
  laboratory: {runs_on: host}
  images:     {runs_on: host}
  pharmacy:   {runs_on: host}
  emergency:  {runs_on: host}
  telephony:  {runs_on: host}
  host:       {in: [room-1, room-2], instances: 8, needs: [storage, switch, ups], reschedule: vmware-ha}
  storage:    {in: [room-1, room-2], needs: [switch, ups], failover: {replication: synchronous, witness: quorum}}
  quorum:     {in: clinic}
  switch:     {in: [room-1, room-2], instances: 4, needs: ups}
  ups:        {in_each: [room-1, room-2], needs: {power: {tolerate: 10 min}}}      # its battery
  power:      {members: [mains, generator]}                                       # either is enough
  mains:      {in: basement, failures: {outage: {mtbf: 2 years, mttr: 2 h}}}
  generator:  {in: basement, start: 15 s, fails_to_start: 5 %}

assume:
  repair: {by: [day, night]}

people:
  day:   {count: 4, hours: 07:00-19:00}
  night: {count: 1, hours: 19:00-07:00}

incidents:
  a room burns at night: {at: "02:00", outage: room-1, for: 3 days}
  no mains for 4 hours:  {crash: mains, for: 4 h}

objectives:
  the six are back: {rto: {at_most: 15 min, after: zone}}

what_if:
  a supply for each room:
    services:
      power:     {in_each: [room-1, room-2]}
      mains:     {in: null, in_each: [room-1, room-2]}
      generator: {in: null, in_each: [room-1, room-2]}
