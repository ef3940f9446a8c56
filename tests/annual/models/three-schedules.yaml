# unavailability: 2.778e-8 5.1122e-8 2.477e-10
# With f(t) = q · (1 - exp(-t / 2 h)) after a healthy start: 2 q · 30 min / month + q², 2 ∫ f / week + q², and 3 ∫ f² / week + q³.
hadr: 1
assume: {health_check: {noticed_after: 0 s}}
places: {here: {failures: {}}}
users: {a: {count: 100, enter: hasty}, b: {count: 100, enter: careful}, c: {count: 100, enter: triple}}
services:
  hasty: {instances: 2, failures: {crash: {mtbf: 100000 h, mttr: 2 h}}}
  careful: {instances: 2, failures: {crash: {mtbf: 100000 h, mttr: 2 h}}}
  triple: {instances: 3, failures: {crash: {mtbf: 10000 h, mttr: 2 h}}}
maintenance:
  monthly: {of: hasty, every: 1 month, duration: 30 min, only_if: always}
  weekly: {of: careful, every: 1 week, duration: 1 h}
  long: {of: triple, every: 1 week, duration: 2 h}
