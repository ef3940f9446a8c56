# unavailability: 3.679e-6 1.0548e-5
# The link's 12 / 1,892 of the time after a failover in 3,000 years: 1.733 years until the next switchover, or 4.989 to the end. Switchovers add 2 s in 4 years.
hadr: 1
places: {a: {failures: {}}, b: {failures: {}}}
users: {u: {count: 100, enter: web}, v: {count: 100, enter: shop}}
services:
  web: {in: a, needs: patched, failures: {}}
  shop: {in: a, needs: forgotten, failures: {}}
  patched:
    in: [a, b]
    failures: {crash: {mtbf: 3000 years, mttr: 1 h}}
    failover: {voters: managed, detect: {noticed_after: 0 s}, promotion: {duration: 1 s}}
  forgotten: {like: patched}
maintenance: {upgrade: {of: patched, every: 4 years, duration: 10 s, drain: 1 s}}
