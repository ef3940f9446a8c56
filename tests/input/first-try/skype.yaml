hadr: 1
title: Skype for Business 2019, paired pools
places: {london: {}, dublin: {}}
services:
  fe-lon: {in: london, instances: 3, capacity_each: 6600 users, needs: sql-lon, quorum: majority, paired_with: fe-dub}
  fe-dub: {in: dublin, instances: 3, capacity_each: 6600 users, needs: sql-dub, quorum: majority, paired_with: fe-lon}
  sql-lon: {in: london, instances: 2, failover: sql-mirroring, witness: true}
  sql-dub: {in: dublin, instances: 2, failover: sql-mirroring, witness: true}
  edge: {in: [london, dublin], instances: 4, capacity_each: 12000 users, needs: fe-lon or fe-dub}
users:
  uk: {count: 9000, enter: fe-lon, backup: fe-dub}
  ie: {count: 6000, enter: fe-dub, backup: fe-lon}
  remote: {count: 3000, enter: edge}
objectives:
  pool failover: {rto: 30 min, rpo: 5 min}
