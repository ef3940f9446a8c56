hadr: 1
title: Planned work, with and without care
places: {hall: {failures: {}}}
assume: {server: {mtbf: 1000 years, mttr: 1 h}}
services:
  alone:   {failures: {}}
  careful: {instances: 4, min_available: 3, sign_in_rate_each: 20 users/s, health_check: haproxy}
  hasty:   {instances: 4, min_available: 3, sign_in_rate_each: 20 users/s, health_check: haproxy}
  pair:    {instances: 2, health_check: {interval: 10 s, healthy_threshold: 5, fail_open: false}}
  wears:   {failures: {wear: {mtbf: {uniform: [150 h, 150 h]}}}}
  led:     {instances: 2, failures: {}, failover: {witness: managed, promotion: 20 s}}
users:
  of alone:   {count: 1, enter: alone}
  of careful: {count: 4000, enter: careful}
  of hasty:   {count: 4000, enter: hasty}
  of pair:    {count: 800, enter: pair}
  of wears:   {count: 1, enter: wears}
  of led:     {count: 1, enter: led}
maintenance:
  yearly:   {of: alone, every: 1 year, duration: 1 h}
  patches:  {of: careful, duration: 20 min, drain: 5 min}
  at once:  {of: hasty, duration: 20 min}
  in turn:  {of: pair, duration: 20 min, drain: 5 min}
  new part: {of: wears, every: 100 h, duration: 1 h}
  updates:  {of: led, duration: 10 min, drain: 1 min}
incidents:
  work on alone: {maintain: yearly}
  with care:     {maintain: patches}
  in haste:      {maintain: at once}
  one by one:    {maintain: in turn}
  on a leader:   {maintain: updates}
  one is down:
    - {at: 1 min, crash: careful/1, for: 2 h}
    - {at: 30 min, maintain: patches}
study: {year: {horizon: 1 year, trials: 32}}
