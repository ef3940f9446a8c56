hadr: 1
title: Only the users of a lost instance lack the feature that needs it
services:
  web:    {needs: {cache: {then: limited}}}
  cache:  {}
  search: {instances: 4}
features:
  find: {needs: search, works_in_limited_mode: true}
users:
  staff: {count: 1000, enter: web}
