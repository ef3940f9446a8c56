# unavailability: 3.3233e-08
# A birth-death process.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: p}}
services:
  p: {instances: 5, min_available: 3, health_check: {noticed_after: 0 s}, failures: {crash: {mtbf: 7300 h, mttr: 6 h}}, repair: {by: crew}}
people: {crew: {count: 1}}
