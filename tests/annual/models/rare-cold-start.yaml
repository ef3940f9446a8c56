# unavailability: 1.0451e-6
# Every 1,010 h: 2 s to start, and once in 10,000 times the 5 h until the first of two repairs ends.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: power}}
services:
  power: {members: [grid, generator]}
  grid: {failures: {crash: {mtbf: 1000 h, mttr: 10 h}}}
  generator: {start: 2 s, fails_to_start: 0.01%, failures: {crash: {mtbf: 100000000 years, mttr: 10 h}}}
