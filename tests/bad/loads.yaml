hadr: 1
services:
  web:     {needs: {gateway: {load: 60 calls per 1000 users}}}
  gateway: {capacity_each: 100 orders}
  mail:    {needs: {gateway: {load: 5 calls per 1000 users}}}
  wiki:    {needs: {web: {load: 5 calls}}}
  shop:    {needs: {mail: {}, gateway: {load_without: {mail: 2x, wik: 2x}}}}
users: {staff: {count: 10, enter: web, needs: mail}}
