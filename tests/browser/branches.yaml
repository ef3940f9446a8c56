# A head office, a standby datacenter and 40 branches, each written out.
hadr: 1
title: Forty branches
places:
  [
    head-office,
    standby,
    branch-1,
    branch-2,
    branch-3,
    branch-4,
    branch-5,
    branch-6,
    branch-7,
    branch-8,
    branch-9,
    branch-10,
    branch-11,
    branch-12,
    branch-13,
    branch-14,
    branch-15,
    branch-16,
    branch-17,
    branch-18,
    branch-19,
    branch-20,
    branch-21,
    branch-22,
    branch-23,
    branch-24,
    branch-25,
    branch-26,
    branch-27,
    branch-28,
    branch-29,
    branch-30,
    branch-31,
    branch-32,
    branch-33,
    branch-34,
    branch-35,
    branch-36,
    branch-37,
    branch-38,
    branch-39,
    branch-40,
  ]
links:
  core: { between: [head-office, standby] }
  wan-1: { between: [branch-1, head-office] }
  wan-2: { between: [branch-2, head-office] }
  wan-3: { between: [branch-3, head-office] }
  wan-4: { between: [branch-4, head-office] }
  wan-5: { between: [branch-5, head-office] }
  wan-6: { between: [branch-6, head-office] }
  wan-7: { between: [branch-7, head-office] }
  wan-8: { between: [branch-8, head-office] }
  wan-9: { between: [branch-9, head-office] }
  wan-10: { between: [branch-10, head-office] }
  wan-11: { between: [branch-11, head-office] }
  wan-12: { between: [branch-12, head-office] }
  wan-13: { between: [branch-13, head-office] }
  wan-14: { between: [branch-14, head-office] }
  wan-15: { between: [branch-15, head-office] }
  wan-16: { between: [branch-16, head-office] }
  wan-17: { between: [branch-17, head-office] }
  wan-18: { between: [branch-18, head-office] }
  wan-19: { between: [branch-19, head-office] }
  wan-20: { between: [branch-20, head-office] }
  wan-21: { between: [branch-21, head-office] }
  wan-22: { between: [branch-22, head-office] }
  wan-23: { between: [branch-23, head-office] }
  wan-24: { between: [branch-24, head-office] }
  wan-25: { between: [branch-25, head-office] }
  wan-26: { between: [branch-26, head-office] }
  wan-27: { between: [branch-27, head-office] }
  wan-28: { between: [branch-28, head-office] }
  wan-29: { between: [branch-29, head-office] }
  wan-30: { between: [branch-30, head-office] }
  wan-31: { between: [branch-31, head-office] }
  wan-32: { between: [branch-32, head-office] }
  wan-33: { between: [branch-33, head-office] }
  wan-34: { between: [branch-34, head-office] }
  wan-35: { between: [branch-35, head-office] }
  wan-36: { between: [branch-36, head-office] }
  wan-37: { between: [branch-37, head-office] }
  wan-38: { between: [branch-38, head-office] }
  wan-39: { between: [branch-39, head-office] }
  wan-40: { between: [branch-40, head-office] }
services:
  app: { in: [head-office, standby], instances: 6, capacity_each: 1500 users, needs: database }
  database: { in: [head-office, standby], failover: patroni }
  gateway-1: { in: branch-1, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-2: { in: branch-2, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-3: { in: branch-3, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-4: { in: branch-4, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-5: { in: branch-5, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-6: { in: branch-6, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-7: { in: branch-7, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-8: { in: branch-8, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-9: { in: branch-9, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-10: { in: branch-10, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-11: { in: branch-11, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-12: { in: branch-12, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-13: { in: branch-13, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-14: { in: branch-14, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-15: { in: branch-15, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-16: { in: branch-16, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-17: { in: branch-17, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-18: { in: branch-18, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-19: { in: branch-19, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-20: { in: branch-20, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-21: { in: branch-21, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-22: { in: branch-22, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-23: { in: branch-23, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-24: { in: branch-24, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-25: { in: branch-25, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-26: { in: branch-26, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-27: { in: branch-27, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-28: { in: branch-28, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-29: { in: branch-29, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-30: { in: branch-30, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-31: { in: branch-31, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-32: { in: branch-32, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-33: { in: branch-33, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-34: { in: branch-34, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-35: { in: branch-35, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-36: { in: branch-36, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-37: { in: branch-37, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-38: { in: branch-38, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-39: { in: branch-39, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
  gateway-40: { in: branch-40, instances: 2, capacity_each: 150 users, needs: { app: { then: limited } } }
users:
  staff-1: { count: 62, in: branch-1, enter: gateway-1 }
  staff-2: { count: 64, in: branch-2, enter: gateway-2 }
  staff-3: { count: 66, in: branch-3, enter: gateway-3 }
  staff-4: { count: 68, in: branch-4, enter: gateway-4 }
  staff-5: { count: 70, in: branch-5, enter: gateway-5 }
  staff-6: { count: 72, in: branch-6, enter: gateway-6 }
  staff-7: { count: 74, in: branch-7, enter: gateway-7 }
  staff-8: { count: 76, in: branch-8, enter: gateway-8 }
  staff-9: { count: 78, in: branch-9, enter: gateway-9 }
  staff-10: { count: 80, in: branch-10, enter: gateway-10 }
  staff-11: { count: 82, in: branch-11, enter: gateway-11 }
  staff-12: { count: 84, in: branch-12, enter: gateway-12 }
  staff-13: { count: 86, in: branch-13, enter: gateway-13 }
  staff-14: { count: 88, in: branch-14, enter: gateway-14 }
  staff-15: { count: 90, in: branch-15, enter: gateway-15 }
  staff-16: { count: 92, in: branch-16, enter: gateway-16 }
  staff-17: { count: 94, in: branch-17, enter: gateway-17 }
  staff-18: { count: 96, in: branch-18, enter: gateway-18 }
  staff-19: { count: 98, in: branch-19, enter: gateway-19 }
  staff-20: { count: 100, in: branch-20, enter: gateway-20 }
  staff-21: { count: 102, in: branch-21, enter: gateway-21 }
  staff-22: { count: 104, in: branch-22, enter: gateway-22 }
  staff-23: { count: 106, in: branch-23, enter: gateway-23 }
  staff-24: { count: 108, in: branch-24, enter: gateway-24 }
  staff-25: { count: 110, in: branch-25, enter: gateway-25 }
  staff-26: { count: 112, in: branch-26, enter: gateway-26 }
  staff-27: { count: 114, in: branch-27, enter: gateway-27 }
  staff-28: { count: 116, in: branch-28, enter: gateway-28 }
  staff-29: { count: 118, in: branch-29, enter: gateway-29 }
  staff-30: { count: 120, in: branch-30, enter: gateway-30 }
  staff-31: { count: 122, in: branch-31, enter: gateway-31 }
  staff-32: { count: 124, in: branch-32, enter: gateway-32 }
  staff-33: { count: 126, in: branch-33, enter: gateway-33 }
  staff-34: { count: 128, in: branch-34, enter: gateway-34 }
  staff-35: { count: 130, in: branch-35, enter: gateway-35 }
  staff-36: { count: 132, in: branch-36, enter: gateway-36 }
  staff-37: { count: 134, in: branch-37, enter: gateway-37 }
  staff-38: { count: 136, in: branch-38, enter: gateway-38 }
  staff-39: { count: 138, in: branch-39, enter: gateway-39 }
  staff-40: { count: 140, in: branch-40, enter: gateway-40 }
study: { year: { trials: 2 }, incidents: { trials: 2 } }
