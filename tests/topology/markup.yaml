# Names that HTML, SVG and Mermaid would read as markup.
hadr: 1
title: </title><script>document.title = 'ran'</script>
question: <img src=x onerror="document.title = 'ran'">
sources: [<a href=x>source</a>]
places: ['<i>"east"', end]
links:
  <s>|wan|: {between: ['<i>"east"', end]}
users:
  <u>staff: {count: 100, enter: '<em>"]&amp;'}
services:
  '<em>"]&amp;': {in: ['<i>"east"', end], instances: 2, capacity_each: 80 users}
incidents:
  '"><img src=x>': {outage: end, for: 1 h}
objectives:
  <iframe>: {rto: 1 h}
what_if:
  <!-- larger: {users: {<u>staff: {count: 120}}}
