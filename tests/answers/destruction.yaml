hadr: 1
title: A single server and its backups are destroyed
places: {main: {zones: 2}, vault: {zones: 2}, spare: {}}
services:
  db:
    in: main
    backups: {nightly: {every: 1 day, at: "00:00", duration: 1 h, in: vault}, hourly: {every: 1 h, at: "00:00", in: main-b}}
    restore: {noticed_after: 0 s, duration: 3 h}
users: {staff: {count: 10, enter: db}}
people: {on-call: {notice: 0 s, decide: 30 min}}
incidents:
  outage:               {at: 630 min, outage: main, for: 2 h}
  server:               {at: 630 min, destroy: db/1, for: 2 h}
  zone:                 {at: 630 min, destroy: main-a, for: 2 h}
  site:                 {at: 630 min, destroy: main, for: 2 h}
  never rebuilt:        {at: 630 min, destroy: main}
  slowly rebuilt:       {at: 630 min, destroy: main, for: 40 days}
  during a backup:      {at: 1470 min, destroy: main, for: 2 h}
  with a vault zone:    {at: 630 min, destroy: [main, vault-a], for: 2 h}
  with the vault:       {at: 630 min, destroy: [main, vault], for: 2 h}
  vault down:           [{at: 630 min, destroy: main, for: 2 h}, {at: 630 min, outage: vault, for: 5 h}]
  vault first:          [{at: 2 h, destroy: vault, for: 1 h}, {at: 10 h, destroy: main, for: 2 h}]
  vault the day before: [{at: 2 h, destroy: vault, for: 1 h}, {at: 34 h, destroy: main, for: 2 h}]
  vault in the restore: [{at: 10 h, destroy: main, for: 2 h}, {at: 14 h, destroy: vault, for: 1 h}]
  crash in the restore: [{at: 10 h, destroy: main, for: 2 h}, {at: 14 h, crash: db, for: 1 h}]
  twice:                [{at: 10 h, destroy: main, for: 2 h}, {at: 1050 min, destroy: main, for: 2 h}]
  corrupt first:        [{at: 10 h, corrupt: db}, {at: 11 h, destroy: main, for: 2 h}]
objectives:
  data: {rpo: {at_most: 1 day, of: db, after: disaster}}
what_if:
  elsewhere:    {services: {db: {start: 20 min, restore: {to: spare}}}}
  two sites:    {services: {db: {in: [main, spare]}}}
  two zones:    {services: {db: {instances: 2}}}
  no backups:   {services: {db: {backups: null}}}
  only a cache: {services: {db: {stateful: false}}}
