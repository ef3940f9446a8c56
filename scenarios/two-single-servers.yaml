hadr: 1
title: Two single servers, each the other's backup
question: A server with 2,500 users fails for four hours, and its partner must carry 5,000. Which features are available, and when?
sources:
  - "Lync Server 2013, capacity planning: a Standard Edition server carries 5,000 users, so that one of a pair can take over"
  - "Lync Server 2013, backup service and voice resiliency: a batch every 2 min; 300 s until the partner accepts users, 240 s until they fail back"
  - "Assumed: the sign-in rate, and the decision time"

places: [lisbon, porto]

services:
  registrar: {in_each: [lisbon, porto], members: server@any, failover: {like: lync-pool-pairing, decided_by: admin}}
  server:    {in_each: [lisbon, porto], capacity_each: 5000 users, overload: serve, sign_in_rate_each: 20 users/s}

users:
  lisbon: {count: 2500, enter: registrar@lisbon}
  porto:  {count: 2500, enter: registrar@porto}

features:
  calls:    {works_in_limited_mode: true}
  presence: {}

people:
  admin: {notice: 5 min, decide: 20 min}

runbooks:
  give back:                      # Lync never fails back by itself
    when: {back: server, for: 1 h}
    by: admin
    steps:
      - {fail_back: registrar@back, duration: {base: 5 min, per_1000_users: 3 min}, users_meanwhile: limited}

incidents:
  a server dies: {at: 1 h, crash: server@lisbon/1, for: 4 h}

objectives:
  calls within 10 min: {rto: {at_most: 10 min, of: calls}}
