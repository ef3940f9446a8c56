hadr: 1
services:
  web: {instances: 4, capacity_each: 600 users, overload: refuse}
users:
  east: {count: 1000, enter: web}
  west: {count: 1000, enter: web}
objectives:
  east is back: {rto: {at_most: 5 min, of: east}}
  west is back: {rto: {at_most: 5 min, of: west}}
