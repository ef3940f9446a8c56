# unavailability: 1.1182e-7
# 0.9484 failures a year: 2.002 s for the step, and 1e-6 × 20 days, less 0.5% beyond the horizon, if both attempts fail.
hadr: 1
places: {here: {failures: {}}}
users: {u: {count: 100, enter: front}}
services:
  front: {failures: {}, needs: main}
  main: {failures: {crash: {mtbf: 1 year, mttr: 20 days}}}
  spare: {failures: {}}
people: {bot: {notice: 0 s, decide: 0 s}}
runbooks:
  move: {when: {lost: main}, by: bot, steps: [{repoint: {from: main, to: spare}, duration: 2 s, success: 99.9%, retries: 1}]}
  return: {when: {back: main}, by: bot, steps: [{repoint: {undo: move}}]}
