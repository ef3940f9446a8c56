# unavailability: 4.3342e-9
# 1e-9 from `web`, and `mains` down for over 48 h, 5 / 1005 × exp(-48 / 5), while `second` is down, 10 / 1010.
hadr: 1
assume: {client: {retry: 0 s, timeout: 0 s}, health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {u: {count: 100, enter: web}}
services:
  web: {needs: {power: {}}, failures: {crash: {mtbf: 10000 h, mttr: 36 ms}}}
  power: {members: [first, second]}
  first: {needs: {mains: {tolerate: 48 h}}, failures: {}}
  second: {failures: {crash: {mtbf: 1000 h, mttr: 10 h}}}
  mains: {failures: {crash: {mtbf: 1000 h, mttr: 5 h}}}
