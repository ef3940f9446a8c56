hadr: 1
title: Users who are cut off blame what lies between them and their service, and no other link
places: {annex: {failures: {}}, branch: {failures: {}}, center: {failures: {}}, depot: {failures: {}}, relay: {}}
assume: {link: {mtbf: 1000 h, mttr: 100 h}, site: {mtbf: 1000 h, mttr: 100 h}}
links:
  annex-line: {between: [annex, center]}
  cable:      {between: [branch, center]}
  radio:      {between: [branch, center]}
  to-relay:   {between: [depot, relay], failures: {}}
  from-relay: {between: [relay, center], failures: {}}
services:
  mail: {in: center, failures: {}}
users:
  clerks:  {count: 1, enter: mail, in: branch}
  drivers: {count: 1, enter: mail, in: depot}
