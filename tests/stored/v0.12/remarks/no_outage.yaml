hadr: 1
title: A fire every ten thousand years, which no history is long enough to see
places: {hall: {failures: {fire: {mtbf: 10000 years, mttr: 30 days}}}}
services: {web: {failures: {}}}
users: {staff: {count: 10, enter: web}}
objectives:
  three nines: {availability: 99.9 %}
  six nines: {availability: 99.9999 %}
study: {year: {sampling: plain, trials: 32}}
