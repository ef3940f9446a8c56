# What `like: NAME`, or the name alone, stands for, in the words of the language.
# `source` says where the values come from; those in `assumed` are not fixed by the product.
failover:
  patroni:
    voters: managed
    detect: {lease: {ttl: 30 s, renew: 10 s, poll: 500 ms}}
    step_down: 10 s
    restart_first: 5 min
    replication: asynchronous
    max_lag: 10 s
    promotion: 1 s
    source: "Patroni, dynamic configuration: ttl, loop_wait, retry_timeout, primary_start_timeout; maximum_lag_on_failover is 1 MiB"
    assumed: [max_lag, promotion]
  pg-auto-failover:
    witness: managed
    detect: {lease: {ttl: 20 s, renew: 1 s}}
    restart_first: 20 s
    replication: synchronous
    promotion: 30 s
    source: "pg_auto_failover, configuration: unhealthy after 20 s, demote timeout 30 s"
  sql-mirroring:
    detect: {heartbeat: {interval: 1 s, timeout: 10 s, rejoins: false}}
    replication: synchronous
    promotion: 2 s
    source: "SQL Server, possible failures during database mirroring: 10 s and one ping; how a witness affects database availability"
    assumed: [promotion]
  lync-pool-pairing:
    detect: {heartbeat: {interval: 30 s, timeout: 300 s}}
    standby_serves: limited
    returns_after: 240 s
    decided_by: on-call
    replication: {batches: {every: 2 min, duration: 30 s}}
    source: "Lync Server 2013, planning for central site voice resiliency; Set-CsBackupServiceConfiguration"
    assumed: [detect.heartbeat.interval, replication.batches.duration]
  etcd:
    detect: {election: {interval: 100 ms, timeout: 1 s, tick: 100 ms}}
    replication: {synchronous: {wait_for: majority}}
    source: "etcd, tuning: heartbeat 100 ms, election timeout 1 s"
  consul:
    detect: {election: {interval: 500 ms, timeout: 5 s, sticky: true}}
    step_down: 2.5 s
    replication: {synchronous: {wait_for: majority}}
    source: "hashicorp/raft, defaults times raft_multiplier 5"
  mongodb:
    detect: {election: {interval: 2 s, timeout: 10 s, spread: 1.5 s}}
    agree: 1
    replication: {synchronous: {wait_for: majority}}
    standby_serves: reads
    source: "MongoDB, electionTimeoutMillis"
  redis-sentinel:
    step_down: never
    detect: {heartbeat: {interval: 1 s, timeout: 30 s, poll: 100 ms, reset: false}}
    agree: 2
    replication: asynchronous
    promotion: {uniform: [1 s, 1.3 s]}
    source: "sentinel.conf: down-after-milliseconds 30000, quorum 2"
  group-replication:
    detect: {lease: {ttl: 10 s, renew: 1 s}}
    replication: {synchronous: {wait_for: majority}}
    promotion: 0 s
    source: "MySQL, group replication: suspected after 5 s, expelled 5 s later"
    assumed: [promotion]
  aurora:
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: 30 s
    replication: synchronous
    standby_serves: reads
    source: "Amazon Aurora MySQL, administrator's handbook: typically within 30 s, detection included"
  aurora-global:
    decided_by: on-call
    replication: {asynchronous: {lag: 1 s}}
    promotion: 1 min
    source: "Amazon Aurora User Guide, global databases"
    assumed: [promotion]
  rds-multi-az:
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: {uniform: [60 s, 120 s]}
    replication: synchronous
    source: "Amazon RDS User Guide, Multi-AZ DB instances: typically 60 to 120 s"
  elasticache:
    voters: managed
    detect: {noticed_after: 30 s}
    promotion: 5 s
    replication: asynchronous
    source: "Amazon ElastiCache User Guide, minimizing downtime with Multi-AZ"
    assumed: [detect, promotion]
  cloudnative-pg:
    voters: managed
    detect: {lease: {ttl: 50 s, renew: 10 s}}
    promotion: 5 s
    replication: asynchronous
    source: "CloudNativePG, automated failover; Kubernetes, node-monitor-grace-period"
    assumed: [promotion]
  keepalived:
    quorum: 1
    detect: {advertisement: {interval: 1 s}}
    failback: immediate
    source: "keepalived.conf: lost after three advertisements and a skew below 1 s; preempts"
  pacemaker:
    quorum: 1
    detect: {noticed_after: 3 s}
    fencing: {duration: 5 s, delay: 10 s}
    restart_first: 20 s
    replication: synchronous
    promotion: 5 s
    source: "corosync.conf: token 3 s, two_node; Pacemaker: start timeout 20 s"
    assumed: [fencing, promotion]
  drbd:
    decided_by: on-call
    replication: {synchronous: {drop_after: 6 s}}
    diverged: manual
    promotion: 5 s
    source: "drbdsetup: timeout 6 s, after-split-brain disconnect"
    assumed: [promotion]
  orchestrator:
    witness: managed
    quorum: 2
    agree: all
    detect: {health_check: {interval: 5 s, timeout: 1 s}}
    step_down: never
    max_failovers: {count: 1, within: 1 h}
    replication: asynchronous
    promotion: 5 s
    source: "orchestrator, failure detection; RecoveryPeriodBlockSeconds 3600"
    assumed: [promotion]
  always-on:
    detect: {heartbeat: {interval: 1 s, timeout: 10 s}}
    dynamic_quorum: true
    step_down: 10 s
    max_failovers: {count: 2, within: 6 h}
    replication: {synchronous: {wait_for: all}}
    standby_serves: reads
    promotion: 5 s
    source: "SQL Server, lease, cluster and health check timeouts; Windows Server, understanding quorum"
    assumed: [promotion]
  exchange-dag:
    detect: {heartbeat: {interval: 1 s, timeout: 10 s}}
    dynamic_quorum: true
    replication: {asynchronous: {lag: 5 s}}
    max_lag: 1 min
    promotion: 5 s
    source: "Exchange, AutoDatabaseMountDial: at most 6 logs missing; Windows Server, understanding quorum"
    assumed: [replication, max_lag, promotion]
  galera:
    writers: all
    detect: {heartbeat: {interval: 1 s, timeout: 5 s, reset: false}}
    replication: {synchronous: {wait_for: all}}
    promotion: 0 s
    source: "Galera: evs.keepalive_period 1 s, evs.suspect_timeout 5 s since the last packet, as running servers print them"
    assumed: [promotion]
  lync-front-end-pool:
    detect: {heartbeat: {interval: 5 s, timeout: 30 s}}
    voting_members: [1, 2, 3, 4, 5, 6, 7, 7, 7, 9, 9, 9]
    start_with: [1, 1, 3, 3, 4, 5, 5, 6, 7, 8, 9, 10]
    step_down: 5 min
    partitions: {count: [1, 2, 6, 12, 20, 30, 42, 56, 72, 90, 110, 132], copies: 3, replaced_after: 5 min}
    replication: {synchronous: {wait_for: majority}}
    failback: immediate
    promotion: 0 s
    source: "Lync Server 2013, topologies and components for front end servers: the servers that it takes to start and to run, three copies of each user's data"
    assumed: [detect, step_down, partitions.count, partitions.replaced_after, promotion]
  kafka:
    voters: managed
    detect: {lease: {ttl: 9 s, renew: 2 s}}
    replication: {synchronous: {wait_for: all, at_least: 1, drop_after: 9 s}}
    partitions: {count: 12, copies: 3}
    failback: immediate
    promotion: 0 s
    source: "Kafka: broker.session.timeout.ms, broker.heartbeat.interval.ms, min.insync.replicas, auto.leader.rebalance.enable"
    assumed: [partitions, promotion]
reschedule:
  kubernetes:
    noticed_after: 50 s
    evict_after: 300 s
    start: 20 s
    runs_probes: true
    moves_stateful: false
    source: "Kubernetes: node-monitor-grace-period 50 s, tolerations of unreachable nodes 300 s; the kubelet runs the probes; a StatefulSet pod stays until its node is deleted"
    assumed: [start, moves_stateful]
  vmware-ha:
    noticed_after: 15 s
    evict_after: 0 s
    start: 3 min
    runs_probes: false
    moves_stateful: true
    plain: [runs_probes, moves_stateful]
    source: "VMware vSphere, failure detection and host network isolation: 15 s without heartbeats"
    assumed: [start]
health_check:
  none: false
  kubernetes:
    interval: 10 s
    timeout: 1 s
    unhealthy_threshold: 3
    healthy_threshold: 1
    on_host: true
    plain: [on_host]
    source: "Kubernetes, probes"
  haproxy:
    interval: 2 s
    interval_from: end
    timeout: 2 s
    unhealthy_threshold: 3
    healthy_threshold: 2
    source: "HAProxy: inter, fall, rise; that inter counts from the end of a check was measured"
  aws-alb:
    interval: 30 s
    timeout: 5 s
    unhealthy_threshold: 2
    healthy_threshold: 5
    source: "Elastic Load Balancing, target group health checks"
  route-53:
    interval: 30 s
    timeout: 4 s
    unhealthy_threshold: 3
    healthy_threshold: 3
    source: "Amazon Route 53, health checks"
