# Product profiles: the settings that `like: NAME`, or the name alone, stands for. See docs/reference/products.md.
# Each product is parsed on its own: indent its name by two spaces, and share no anchors.
#
# version   the release that is modeled
# source    where the values come from
# measured  set if docs/validation.md compares it with the real product
# assumed   values that the product does not fix
# covers    the numbers of members, witnesses and sites outside which `check` warns
# shapes    rules for clusters that match `when`: settings of the group, of its `service`, or a `warning` with `help`.
#           `when` may also name `replication: synchronous`, or `asynchronous`, which includes batches.
#           Rules that can match together must not set the same key.
# proportional  keys that keep their ratio to another setting if a file changes that
# cluster_manager  set if the product only runs another service. A failover then takes a stated `start`, unless the
#               file states `standby`, and a service with `stateful: false` does not get the profile's `replication`.
# server_votes  set if the cluster runs beside the service, so that a member whose process is dead keeps its vote
# names_standbys  set if a synchronous write waits for `wait_for` particular standbys, instead of any that answer
# mirrors_disk  set if replication copies disk blocks, so that a standby has only the writes that were flushed
# restarts_if_isolated  the time without quorum after which a primary is replaced, even if the quorum comes back.
#               A `managed` witness is then on the larger side of a cut.
# promotion_is_timeout  set if its `promotion` is the timeout of clients, which only a silent failure costs them
# failback_by_hand  set if its `failback` stands for the work of an operator, so that a runbook replaces it
# documented    defaults outside `failover` (see expand/documented.rs): `copy_lag` in another site, `copy_promotion`,
#               and `retention`, the vendor's shortest default for backups. 5 min is an estimate for "minutes".
#               `own_voters` is what `managed` stands for, if users have to run that themselves.
#               `failback` is the vendor's time for a whole failback, if the profile models only its switchover.
#               `slow_clients` is the `promotion` that stands for the timeout of other common clients.
# limits    where the product can do worse than its model; a shape can have them too. A PASS shows one if a failure
#           that it covers has the `situation` (see expand/limits.rs), and the most `data_loss`, further `delay` or
#           further `load` would exceed its limit. With `keys`, it is an open question until the service states one.
#           `answers` are values for the first, the favorable one first, and `advice` says how to choose.
#           A scheduler can have limits too.
failover:
  active-passive: # Times and replication are the defaults of the language.
    version: a generic pair
    covers: {members: 2, witnesses: 0..1}
    detect: {heartbeat: {interval: 1 s, timeout: 10 s}}
    source: "no particular product"
    assumed: [detect]
    shapes:
      no witness:
        when: {witnesses: 0}
        quorum: 1
        source: "Corosync 3.1, votequorum(5): two_node sets the quorum to 1"
  patroni:
    version: Patroni 3 and 4
    measured: true
    names_standbys: true # Replication modes: if the synchronous standby crashes, commits block until the next loop.
    documented: {own_voters: "Patroni's consensus store"}
    covers: {members: 2..}
    voters: managed
    detect: {lease: {ttl: 30 s, renew: 10 s, poll: 500 ms}}
    step_down: 10 s
    restart_first: 5 min
    replication: asynchronous
    max_lag: 10 s
    status_timeout: 2 s
    promotion: 1 s
    source: "dynamic configuration: ttl, loop_wait, retry_timeout, primary_start_timeout; maximum_lag_on_failover is 1 MiB; ha.py: fetch_node_status"
    assumed: [detect.lease.poll, max_lag, promotion]
    limits:
      - situation: several_members_down
        delay: 2 s
        says: "Patroni also waits 2 s for the status of a failed replica"
        source: "Patroni, ha.py: fetch_node_status"
    shapes:
      synchronous mode:
        when: {members: 3.., replication: synchronous}
        max_lag: 0 s
        source: "Patroni, replication modes: synchronous_mode promotes only a standby that is certain to have all commits"
  pg-auto-failover:
    # A primary that loses its standby and the monitor stops, unless the monitor had already dropped the standby
    # (`wait_primary`).
    version: pg_auto_failover 2
    measured: true
    documented: {own_voters: "the monitor"}
    covers: {members: 2.., witnesses: 0..1}
    witness: managed
    witness_role: monitor
    quorum: 2 # A primary continues while it reaches the monitor or any standby.
    continues_alone: true
    agree: 1
    detect: {lease: {ttl: 23 s, renew: 1 s}} # The timeout of 20 s, and the wait for the monitor's health check.
    step_down: 20 s
    restart_first: 10 s # The keeper confirms its demotion only after one attempt to restart.
    status_timeout: 30 s
    replication: synchronous
    promotion: 1 s
    source: "configuration: unhealthy after 20 s, demote timeout 30 s, partition timeout 20 s; node_metadata.c: IsUnhealthy; detection, restart and promotion as measured"
    limits:
      - situation: witness_then_member
        delay: 2 h
        says: "a keeper of pg_auto_failover can hang for hours on a monitor that was lost silently, and nothing fails over meanwhile"
        source: "measured in one run of three (docs/validation.md); the TCP keepalive time of Linux is 2 h"
      - situation: process_killed
        delay: 6 s
        says: "pg_auto_failover fails over even if PostgreSQL restarts at once, which takes about 6 s"
        source: "keeper.c: ReportPgIsRunning; measured (docs/validation.md)"
      - situation: link_cut
        delay: 9 s
        says: "replication under pg_auto_failover can resume 9 s after its link is back"
        source: "measured (docs/validation.md)"
    shapes:
      several standbys:
        when: {members: 3..}
        replication: {synchronous: {at_least: 2}}
        source: "pg_auto_failover 2, multi-node architectures: number_sync_standbys is 1 from the second standby on"
      missing standby:
        when: {members: 3.., replication: synchronous}
        max_lag: 0 s
        source: "pg_auto_failover, failover state machine: no election while a quorum standby has not reported its LSN"
      asynchronous standby:
        when: {replication: asynchronous}
        in_sync_only: true
        max_lag: 160 s # 16 MiB, at the rate of writes that is assumed for Patroni.
        source: "pg_auto_failover, configuration: only a standby that was eligible is promoted, within promote_wal_log_threshold of 16 MiB"
        assumed: [max_lag]
        limits:
          - situation: link_cut
            data_loss: 30 s
            says: "an asynchronous primary that has lost only the monitor accepts writes for up to 30 s after its failover has begun"
            source: "pg_auto_failover, configuration: primary_demote_timeout"
  cloudnative-pg:
    # Before Kubernetes 1.32, a failed node is detected 10 s sooner. The operator can also fail over when its own status
    # request times out after 30 s, which is not modeled.
    version: CloudNativePG 1.31
    documented: {own_voters: "the Kubernetes API"}
    witness: managed # The operator and the Kubernetes API.
    witness_role: monitor
    quorum: 2 # The isolation check stops a primary that reaches neither the API nor a replica.
    detect: {lease: {ttl: 50 s, renew: 10 s}}
    step_down: 13 s # An isolated primary begins a fast shutdown 10 to 13 s after it last renewed its lease.
    restarts_if_isolated: 10 s
    restart_first: 25 s # The mean time for three failed readiness probes, 10 s apart.
    status_timeout: 15 s # The candidate waits for the primary's lease, unless the former primary has released it.
    replication: asynchronous
    promotion: 5 s
    source: "automated failover: leaseDurationSeconds 15; instance manager, primary isolation; Kubernetes 1.32, node-monitor-grace-period"
    assumed: [promotion]
    shapes:
      single instance: {when: {members: 1}, quorum: 1}
  sql-mirroring:
    version: SQL Server 2012 to 2022
    covers: {members: 2, witnesses: 0..1}
    detect: {heartbeat: {interval: 1 s, timeout: 10 s, rejoins: false}}
    replication: synchronous
    promotion: 2 s
    source: "possible failures during database mirroring: 10 s and one ping; how a witness affects database availability"
    assumed: [promotion]
    limits:
      - situation: all_members_fail
        delay: 15 s
        says: "a SQL client retries its login for up to 15 s while both mirroring partners are down"
        source: "SQL Server, connect clients to a database mirroring session"
    shapes:
      no witness:
        when: {members: 2, witnesses: 0}
        automatic: never
        source: "SQL Server, database mirroring operating modes: quorum and automatic failover require a witness"
      high performance:
        when: {witnesses: 1.., replication: asynchronous}
        max_lag: 0 s # Unlike `automatic: never`, this keeps the quorum that a witness enforces.
        forced_by: on-call
        source: "SQL Server, asynchronous database mirroring: the only form of role switching is forced service"
  always-on:
    version: SQL Server 2019 on Windows Server 2019
    server_votes: true
    covers: {members: 2..5, witnesses: 0..1} # At most five replicas can be synchronous.
    detect: {heartbeat: {interval: 1 s, timeout: 20 s}}
    dynamic_quorum: true
    step_down: 10 s
    max_failovers: {count: 1, within: 6 h}
    replication: {synchronous: {wait_for: all, drop_after: 10 s}}
    standby_serves: nothing
    promotion: 5 s
    source: "cluster, lease and session timeouts; flexible failover policy: n - 1 failovers in 6 h; readable secondaries"
    assumed: [promotion]
    shapes:
      asynchronous commit:
        when: {replication: asynchronous}
        max_lag: 0 s # Unlike `automatic: never`, this keeps the quorum of the cluster.
        forced_by: on-call
        source: "SQL Server, availability groups: under asynchronous commit, the only form of failover is forced"
      3 nodes: {when: {members: 3}, max_failovers: {count: 2}}
      4 nodes: {when: {members: 4}, max_failovers: {count: 3}}
      5 nodes: {when: {members: 5}, max_failovers: {count: 4}}
      6 nodes: {when: {members: 6}, max_failovers: {count: 5}}
      7 nodes: {when: {members: 7}, max_failovers: {count: 6}}
      8 nodes: {when: {members: 8}, max_failovers: {count: 7}}
      9 nodes: {when: {members: 9..}, max_failovers: {count: 8}}
  exchange-dag:
    version: Exchange Server 2019 on Windows Server 2019
    server_votes: true
    covers: {members: 2..16, witnesses: 0..1}
    detect: {heartbeat: {interval: 1 s, timeout: 20 s}}
    dynamic_quorum: true
    replication: {asynchronous: {lag: 5 s}}
    max_lag: 1 min
    promotion: 5 s
    partitions: {balance: never}
    failback: immediate
    failback_check: 1 h
    source: "AutoDatabaseMountDial: at most 6 logs missing; cluster heartbeat thresholds; understanding quorum; best copy selection; PreferenceMoveFrequency"
    assumed: [replication, max_lag, promotion]
  azure-sql-failover-group:
    version: Azure SQL Database
    covers: {members: 2, witnesses: 0..1, sites: 2}
    voters: managed
    automatic: never # The customer-managed policy. With `anywhere`, it is Microsoft-managed.
    detect: {noticed_after: 1 h} # The shortest grace period of that policy.
    promotion: 60 s
    replication: {asynchronous: {lag: 5 s}}
    source: "failover groups: customer-managed policy recommended, grace period of at least 1 h; business continuity: failover typically within 60 s"
    assumed: [replication]
    documented: {copy_promotion: 60 s, retention: 7 days}
    limits:
      - situation: zone_lost
        delay: unbounded
        says: "an Azure SQL database survives a zone only if it is zone-redundant, which by default a secondary is only with Hyperscale"
        keys: [placement.within]
        answers: [site, zone]
        advice: "`site` means that both are zone-redundant"
        source: "Azure SQL Database, failover groups overview"
      - situation: automatic_failover_across_sites
        delay: unbounded
        says: "Microsoft fails a group over only in a widespread outage, and as a best effort, which took about 8 h in September 2023"
        keys: [failover.detect]
        answers: ["{noticed_after: 1 h}", "{noticed_after: 8 h}"]
        advice: "1 h is only the shortest grace period"
        source: "Azure SQL Database, reliability guide; Azure status history, incident 2LZ0-3DG"
    shapes:
      any:
        shared_storage: true
        service: {replaced_after: 30 s, placement: {within: site}}
        source: "Azure SQL Database, business continuity: with zone redundancy, a server or zone failure typically takes under 30 s and loses no data"
        assumed: [service]
  oracle-data-guard:
    # A primary that loses the observer and the standby at once stops after 30 s, but it continues if it loses them at
    # least 30 s apart.
    version: Oracle Data Guard broker 26
    covers: {members: 2.., witnesses: 0..1}
    detect: {heartbeat: {interval: 1 s, timeout: 30 s, reset: false}}
    replication: asynchronous
    promotion: 30 s
    source: "maximum performance is the default protection mode; FastStartFailoverThreshold 30 s"
    assumed: [detect.heartbeat.interval, promotion]
    shapes:
      no observer:
        when: {witnesses: 0}
        automatic: never
        quorum: 1
        source: "Oracle Data Guard broker: failover is manual unless fast-start failover is enabled"
      observer:
        when: {witnesses: 1..}
        witness_role: observer
        quorum: 2 # A primary continues while it reaches the observer or the standby.
        dynamic_quorum: true # Once one of them has agreed that no failover can happen, it needs neither.
        step_down: 30 s
        max_lag: 30 s
        source: "Oracle Data Guard broker 26: FastStartFailoverLagLimit 30 s; FastStartFailoverPmyShutdown; unobserved and unsynchronized states"
      several synchronous standbys:
        when: {members: 3.., replication: synchronous}
        replication: {synchronous: {wait_for: all}}
        source: "Oracle Database Reference, DATA_GUARD_SYNC_LATENCY: by default, a commit waits up to NET_TIMEOUT for each"
      several targets:
        when: {members: 3.., witnesses: 1..}
        warning: "fast-start failover has one target standby at a time, but every member is modeled as one"
        help: "keep the primary and the target as members, and list the other standbys under `copies`"
        limits:
          - situation: several_members_down
            delay: unbounded
            says: "fast-start failover does not happen if its one target standby is down too"
            source: "Oracle Data Guard broker: FastStartFailoverTarget"
  lync-pool-pairing:
    version: Lync Server 2013
    covers: {members: 2, witnesses: 0}
    detect: {heartbeat: {interval: 30 s, timeout: 300 s, reset: false}}
    standby_serves: limited
    returns_after: 240 s # Documented only for Skype for Business, in the registrar settings of Topology Builder.
    decided_by: on-call
    failback: immediate
    failback_by_hand: true
    documented: {failback: 30 min} # Recovery time for pool failover and pool failback. Users are mostly degraded.
    replication: {batches: {every: 2 min, duration: 30 s}}
    source: "planning for central site voice resiliency; Set-CsBackupServiceConfiguration"
    assumed: [detect.heartbeat.interval, replication.batches.duration, returns_after, failback]
    limits:
      - situation: failover
        data_loss: 30 min
        says: "Microsoft's target for the data loss of a Lync pool failover is 30 min"
        keys: [failover.replication.batches.duration, failover.replication.asynchronous.lag]
        answers: [30 s, 28 min]
        advice: "the measured time of a batch of the Backup Service is better"
        source: "Lync Server 2013, recovery time for pool failover and pool failback"
      - situation: untimed_failover
        delay: 30 min
        says: "Microsoft's target for the work of a Lync pool failover is 30 min, for 40,000 users"
        keys: [failover.promotion.duration]
        answers: [5 s, 30 min]
        advice: "the time of your last drill is better"
        source: "Lync Server 2013, recovery time for pool failover and pool failback"
  lync-front-end-pool:
    # The back end's first server breaks ties in pools of two, four or six servers; the mirror never inherits that vote.
    version: Lync Server 2013
    covers: {members: 2..12, witnesses: 0..1}
    detect: {heartbeat: {interval: 5 s, timeout: 30 s}}
    witness_role: first_instance
    voting_members: [1, 2, 3, 4, 5, 6, 7, 7, 7, 9, 9, 9]
    start_with: [1, 1, 3, 3, 4, 5, 5, 6, 7, 8, 9, 10]
    step_down: 5 min
    partitions: {count: [1, 2, 6, 12, 20, 30, 42, 56, 72, 90, 110, 132], copies: 3, replaced_after: 5 min, balance: always}
    replication: {synchronous: {wait_for: majority}}
    failback: immediate
    promotion: 0 s
    source: "topologies and components for front end servers: servers needed to start and to run, three replicas, the primary SQL server's vote"
    assumed: [detect, step_down, partitions.count, partitions.replaced_after, partitions.balance, promotion]
    shapes:
      stretched:
        when: {sites: 2..}
        warning: "Lync Server 2013 does not support a front end pool that spans sites"
        help: "use one pool per site, paired by `lync-pool-pairing`"
  etcd:
    version: etcd 3
    measured: true
    covers: {members: 2..7, witnesses: 0}
    detect: {election: {interval: 100 ms, timeout: 1 s, tick: 100 ms}}
    replication: {synchronous: {wait_for: majority}}
    source: "tuning: heartbeat 100 ms, election timeout 1 s"
  consul:
    # Heartbeats do not restart a follower's timer, so it gives up after 5 to 15 s, and the first election usually
    # fails. By these rules, three servers have a leader after a mean of 15 s, which is 6 s after the modeled election.
    version: Consul 1
    measured: true
    covers: {members: 2..7, witnesses: 0}
    detect: {election: {interval: 500 ms, timeout: 5 s, sticky: true}}
    promotion: 6 s
    step_down: 2.5 s
    membership: shrinking
    replication: {synchronous: {wait_for: majority}}
    source: "hashicorp/raft defaults times raft_multiplier 5; raft.go: runFollower; autopilot: cleanup_dead_servers"
    limits:
      - situation: several_members_down
        delay: unbounded
        says: "Consul's autopilot removes a dead server only after up to 32 s, and until then it counts toward the quorum"
        source: "measured (docs/validation.md)"
      - situation: member_shut_down
        delay: 16 s
        says: "a Consul leader that is stopped by SIGTERM does not hand over, and the election takes up to 22 s"
        source: "Consul, leave_on_terminate; measured (docs/validation.md)"
      - situation: member_isolated
        delay: 18 s
        says: "before Consul had pre-vote, a returning leader forced further elections for up to 18 s"
        source: "measured with Consul 1.7 (docs/validation.md); pull request 21758"
  mongodb:
    version: MongoDB 8
    measured: true
    covers: {members: 2..7, witnesses: 0..2}
    detect: {election: {interval: 2 s, timeout: 10 s, spread: 1.5 s, renewed_by_writes: true}}
    agree: 1
    replication: {synchronous: {wait_for: majority}}
    write_majority: voters
    standby_serves: nothing
    source: "electionTimeoutMillis; implicit default write concern; calculating majority for write concern; read preference primary"
    limits:
      - situation: failover
        delay: 13 s
        says: "a MongoDB election took up to 13 s longer than its timeout in a test"
        keys: [failover.promotion.duration]
        answers: [0 s, 13 s]
        advice: "the time that you measure beyond the timeout is better"
        source: "measured (docs/validation.md)"
    shapes: # The default is w: 1 unless the data-bearing members outnumber a voting majority.
      # An arbiter refuses its vote while it sees a healthy primary.
      any arbiter: {when: {witnesses: 1..}, agree: majority}
      one arbiter: {when: {members: 1..3, witnesses: 1}, replication: asynchronous}
      two arbiters: {when: {members: 1..4, witnesses: 2..}, replication: asynchronous}
  redis-sentinel:
    # The timeout starts with the next ping, or at once when a connection closes.
    version: Redis 7.0
    covers: {members: 2..}
    step_down: never
    detect: {heartbeat: {interval: 1 s, timeout: 30 s, poll: 100 ms, reset: false, timeout_from_reset: true}}
    agree: 2
    replication: asynchronous
    resync_in_order: false # Beyond its small backlog, a replica loads a whole snapshot.
    plain: [resync_in_order]
    max_lag: 300 s
    proportional: {max_lag: detect.heartbeat.timeout}
    promotion: {uniform: [1 s, 1.3 s]}
    flush_every: 1 h # It restarts from its last snapshot, and its replicas then copy that state.
    source: "sentinel.conf: down-after-milliseconds 30000, quorum 2; replica selection: disconnected for at most ten times that; redis.conf: save 3600 1, appendonly no"
    assumed: [promotion]
  group-replication:
    # A member is suspected after 5 s. Its expel timeout of 5 s is checked only every 15 s, and the new view takes 1 s.
    version: MySQL 8.0.21 to 8.4
    measured: true
    covers: {members: 2..9, witnesses: 0}
    detect: {lease: {ttl: 22 s, renew: 1 s}}
    step_down: 0 s # Without a majority, the group blocks at once, and no restarted member can join it.
    membership: shrinking
    bootstrap: manual
    replication: {synchronous: {wait_for: majority}}
    promotion: 0 s
    source: "Group Replication failure detection: expel timeout 5 s, SUSPICION_PROCESSING_THREAD_PERIOD 15 s, as measured; restarting a group"
    assumed: [promotion]
    limits:
      - situation: node_lost
        delay: 4 s
        says: "Group Replication stalls for up to 4 s in all while it expels a secondary"
        source: "measured (docs/validation.md)"
  galera:
    version: Galera 4
    measured: true
    covers: {members: 2.., witnesses: 0..1}
    writers: all
    detect: {heartbeat: {interval: 1 s, timeout: 6 s, reset: false}} # The suspect timeout, and 1 s for the new view.
    membership: shrinking
    bootstrap: last_members
    relay: true
    replication: {synchronous: {wait_for: all}}
    promotion: 0 s
    source: "evs.keepalive_period 1 s, evs.suspect_timeout 5 s and a measured 1 s to change the membership; weighted quorum; pc.recovery"
    assumed: [promotion]
    limits:
      - situation: all_members_shut_down
        delay: unbounded
        says: "after a clean shutdown of all nodes, Galera starts only once an operator bootstraps it"
        keys: [failover.bootstrap]
        answers: [last_members, manual]
        advice: "`last_members` means that a script does that"
        source: "Galera, pc.recovery; issue 283"
      - situation: node_lost
        delay: 2 s
        says: "all Galera nodes stall for up to 2 s more when one rejoins"
        source: "measured (docs/validation.md)"
      - situation: link_cut
        delay: 4 s
        says: "Galera stalls for up to 4 s before it relays messages around a failed link"
        source: "gmcast.peer_timeout 3 s; measured (docs/validation.md)"
  orchestrator:
    version: orchestrator 3.2
    documented: {own_voters: "orchestrator"}
    covers: {members: 2..}
    witness: managed
    witness_role: monitor
    quorum: 2
    agree: all
    prefer_local: true
    # Assumes that slave_net_timeout is tuned, so that replicas miss the primary within one poll.
    detect: {health_check: {interval: 5 s, timeout: 1 s, unhealthy_threshold: 1}}
    step_down: never
    max_failovers: {count: 1, within: 1 h}
    replication: asynchronous
    promotion: 5 s
    source: "failure detection: one failed poll, confirmed by the replicas; RecoveryPeriodBlockSeconds 3600"
    assumed: [promotion, detect.health_check.timeout]
    limits:
      - situation: failover
        delay: 1 min
        says: "with the default `slave_net_timeout`, the replicas confirm a failure to orchestrator only after up to 1 min"
        keys: [failover.detect]
        answers: ["{noticed_after: 6 s}", "{noticed_after: 1 min}"]
        advice: "your own timeout is better"
        source: "orchestrator, configuration: failure detection"
  aurora:
    # Of the AWS products, only Aurora documents the time to replace an instance, and only for the writer. Unless a file
    # states `replaced_after`, replicas are therefore replaced only in the annual estimate, and the `for` of an incident
    # is never cut short.
    version: Amazon Aurora MySQL 3
    covers: {members: 1..16, witnesses: 0..1}
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: 30 s
    shared_storage: true
    replication: synchronous
    standby_serves: reads
    source: "administrator's handbook: failover typically within 30 s; User Guide, high availability"
    assumed: [detect, standby_serves]
    # https://docs.aws.amazon.com/AmazonRDS/latest/AuroraUserGuide/AuroraMySQL.Replication.CrossRegion.Promote.html
    documented: {copy_promotion: 5 min, retention: 1 day}
    limits:
      - situation: failover
        delay: 30 s
        says: "the User Guide of Aurora says only that a failover typically takes under 60 s"
        keys: [failover.promotion.duration]
        answers: [30 s, 60 s]
        advice: "the time that you measure is better"
        source: "Amazon Aurora User Guide, high availability"
      - situation: failover_with_readers
        delay: 30 s
        says: "reads continue during an Aurora failover only with a second reader, and through the reader endpoint"
        keys: [failover.standby_serves]
        answers: [reads, nothing]
        advice: "`reads` needs both"
        source: "Amazon Aurora User Guide, high availability"
    shapes:
      any:
        service: {replaced_after: 10 min, placement: {within: zone}}
        source: "Amazon Aurora User Guide, high availability: a writer is recreated in its zone, typically within 10 min"
      several regions:
        when: {sites: 2..}
        automatic: within_site
        replication: asynchronous
        promotion: {cross_site: 1 min}
        warning: "an Aurora cluster cannot span sites, so failover between them is modeled as manual"
        help: "for several regions, write `aurora-global`; for availability zones, give one site `zones`"
        source: "Amazon Aurora User Guide, global databases: failover across regions must be requested"
        assumed: [promotion]
  aurora-global:
    version: Amazon Aurora MySQL 3 Global Database
    covers: {sites: 2..11, witnesses: 0..1}
    voters: managed
    automatic: within_site
    detect: {noticed_after: 0 s}
    promotion: {duration: 30 s, cross_site: 1 min}
    shared_storage: true
    replication: {asynchronous: {lag: 1 s}}
    standby_serves: reads
    source: "User Guide: lag typically under 1 s; failover often under 30 s; across regions it must be requested and takes minutes"
    assumed: [detect, promotion.cross_site, standby_serves]
    documented: {retention: 1 day}
    limits:
      - situation: failover
        delay: 30 s
        says: "the User Guide of Aurora says only that a failover typically takes under 60 s"
        keys: [failover.promotion.duration]
        answers: [30 s, 60 s]
        advice: "the time that you measure is better"
        source: "Amazon Aurora User Guide, high availability"
      - situation: failover_with_readers
        delay: 30 s
        says: "reads continue during an Aurora failover only with a second reader, and through the reader endpoint"
        keys: [failover.standby_serves]
        answers: [reads, nothing]
        advice: "`reads` needs both"
        source: "Amazon Aurora User Guide, high availability"
      - situation: failover_across_sites
        delay: 10 min # Assumed for "minutes".
        says: "AWS says only that a failover of Aurora to another region takes minutes"
        keys: [failover.promotion.cross_site]
        answers: [1 min, 10 min]
        advice: "the time that you measure is better"
        source: "Amazon Aurora User Guide, global databases"
    shapes:
      any:
        service: {replaced_after: 10 min, placement: {within: zone}}
        source: "Amazon Aurora User Guide, high availability: a writer is recreated in its zone, typically within 10 min"
  rds-multi-az:
    version: Amazon RDS Multi-AZ DB instance
    covers: {members: 1..2, witnesses: 0..1}
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: {uniform: [60 s, 120 s]}
    replication: {synchronous: {drop_after: 0 s}}
    source: "User Guide: a synchronous standby that serves no reads; failover typically takes 60 to 120 s"
    assumed: [detect, replication.synchronous.drop_after]
    # https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/USER_ReadRepl.Promote.html
    documented: {copy_promotion: 5 min, retention: 1 day}
    shapes:
      any:
        service: {replaced_after: 10 min, placement: {within: zone}}
        assumed: [service]
      several regions:
        when: {sites: 2..}
        warning: "a Multi-AZ DB instance cannot span regions"
        help: "give one site `zones`, and list cross-region read replicas under `copies`"
        limits:
          - situation: failover_across_sites
            delay: unbounded
            says: "a Multi-AZ DB instance cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
          - situation: failover_across_sites
            data_loss: 5 min
            says: "a Multi-AZ DB instance cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
      read replica:
        when: {replication: asynchronous}
        warning: "the standby of a Multi-AZ DB instance is always synchronous"
        help: "remove `replication`, and list read replicas under `copies`"
  elasticache:
    version: Amazon ElastiCache for Redis OSS 2.8.6 and later
    covers: {members: 1..6, witnesses: 0..1}
    voters: managed
    detect: {noticed_after: 30 s}
    promotion: 5 s
    replication: asynchronous
    resync_in_order: false # Beyond its small backlog, a replica loads a whole snapshot.
    flush_every: never
    plain: [resync_in_order, flush_every]
    source: "minimizing downtime with Multi-AZ: the replica with the least lag is promoted in a few seconds"
    assumed: [detect, promotion]
    shapes:
      any:
        service: {replaced_after: 10 min, placement: {within: zone}}
        source: "Amazon ElastiCache, minimizing downtime with Multi-AZ: a failed node is replaced in its zone"
        assumed: [service.replaced_after]
      several regions:
        when: {sites: 2..}
        warning: "an ElastiCache replication group cannot span regions"
        help: "give one site `zones`, and list cross-region replicas under `copies`"
        limits:
          - situation: failover_across_sites
            delay: unbounded
            says: "an ElastiCache replication group cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
          - situation: failover_across_sites
            data_loss: 5 min
            says: "an ElastiCache replication group cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
  azure-sql-database:
    # A single instance stands for all locally redundant copies, so destroying it loses the data.
    version: Azure SQL Database
    covers: {members: 1..4, witnesses: 0..1}
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: 30 s
    # https://learn.microsoft.com/en-us/azure/azure-sql/database/planned-maintenance
    switchover: 8 s
    replication: {synchronous: {wait_for: all, drop_after: 0 s}}
    source: "reliability guide: with zone redundancy, a failover typically takes under 30 s and loses no data; planned maintenance: a reconfiguration takes 8 s on average"
    assumed: [detect, replication.synchronous.wait_for, replication.synchronous.drop_after]
    documented: {copy_promotion: 60 s, retention: 7 days}
    shapes:
      locally redundant:
        when: {members: 1}
        service: {replaced_after: 30 s, placement: {within: zone}}
        source: "Azure SQL Database, reliability guide: by default, all copies are in one datacenter"
        assumed: [service.replaced_after]
      zone-redundant:
        when: {members: 2..}
        service: {replaced_after: 10 min, placement: {within: zone}}
        assumed: [service]
      several regions:
        when: {sites: 2..}
        warning: "an Azure SQL database cannot span regions"
        help: "give one site `zones`, and for two regions write `azure-sql-failover-group`"
        limits:
          - situation: failover_across_sites
            delay: unbounded
            says: "an Azure SQL database cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
          - situation: failover_across_sites
            data_loss: 5 min
            says: "an Azure SQL database cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
      read replica:
        when: {replication: asynchronous}
        warning: "the standby of an Azure SQL database is always synchronous"
        help: "remove `replication`, and list read replicas under `copies`"
  azure-flexible-server:
    version: Azure Database for PostgreSQL or MySQL
    covers: {members: 1..2, witnesses: 0..1}
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: {uniform: [60 s, 120 s]}
    replication: {synchronous: {drop_after: 0 s}}
    source: "reliability guide: a synchronous standby that serves no reads; failover typically takes 60 to 120 s; no failback"
    assumed: [detect, replication.synchronous.drop_after]
    # Reliability guides: a forced promotion typically takes 1 to 3 min for PostgreSQL, and up to 2 min for MySQL.
    documented: {copy_lag: 5 min, copy_promotion: 3 min, retention: 7 days}
    shapes:
      any:
        service: {replaced_after: 10 min, placement: {within: zone}}
        assumed: [service]
      several regions:
        when: {sites: 2..}
        warning: "a flexible server cannot span regions"
        help: "give one site `zones`, and list cross-region replicas under `copies`, with their `lag`"
        limits:
          - situation: failover_across_sites
            delay: unbounded
            says: "a flexible server cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
          - situation: failover_across_sites
            data_loss: 5 min
            says: "a flexible server cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
      read replica:
        when: {replication: asynchronous}
        warning: "the standby of a flexible server is always synchronous"
        help: "remove `replication`, and list read replicas under `copies`"
  cloud-sql:
    version: Google Cloud SQL
    covers: {members: 1..2, witnesses: 0..1}
    voters: managed
    detect: {noticed_after: 0 s}
    promotion: 60 s
    replication: {synchronous: {drop_after: 0 s}}
    source: "about high availability: writes reach the disks of two zones; a failover takes about 60 s; no failback"
    assumed: [detect, replication.synchronous.drop_after]
    # https://cloud.google.com/architecture/intro-to-cloud-sql-disaster-recovery
    documented: {copy_lag: 5 min, copy_promotion: 5 min, retention: 7 days}
    shapes:
      any:
        service: {replaced_after: 10 min, placement: {within: zone}}
        assumed: [service]
      several regions:
        when: {sites: 2..}
        warning: "a Cloud SQL instance cannot span regions"
        help: "give one site `zones`, and list cross-region replicas under `copies`, with their `lag`"
        limits:
          - situation: failover_across_sites
            delay: unbounded
            says: "a Cloud SQL instance cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
          - situation: failover_across_sites
            data_loss: 5 min
            says: "a Cloud SQL instance cannot span regions, and only an operator promotes a replica there"
            source: "the vendor's guide to high availability"
      read replica:
        when: {replication: asynchronous}
        warning: "the standby of a Cloud SQL instance is always synchronous"
        help: "remove `replication`, and list read replicas under `copies`"
  keepalived:
    version: Keepalived 2
    covers: {members: 2.., witnesses: 0}
    quorum: 1
    detect: {advertisement: {interval: 1 s}}
    failback: immediate
    source: "keepalived.conf: failover after three advertisements and a skew below 1 s; preemption"
  pacemaker:
    version: Pacemaker 2.1 with Corosync 3.1
    measured: true
    cluster_manager: true
    server_votes: true
    covers: {members: 2..16, witnesses: 0..1}
    detect: {noticed_after: 6.6 s}
    fencing: {duration: 5 s}
    restart_first: 10 s # A dead process is found by the next monitor operation, and moved at once if it cannot start.
    replication: synchronous
    promotion: 5 s
    source: "corosync.conf(5): token 3 s plus 0.65 s per node after the second, consensus 1.2 tokens; start-failure-is-fatal"
    assumed: [fencing, promotion, restart_first]
    limits:
      - situation: fencing_across_sites
        delay: unbounded
        says: "Pacemaker recovers nothing until fencing succeeds, and a fence device is usually lost with its site"
        keys: [failover.automatic]
        answers: [anywhere, within_site]
        advice: "`anywhere` means that fencing works without that site, as with SBD and a third site"
        source: "ClusterLabs, configure multiple fencing devices"
      - situation: fencing_across_zones
        delay: unbounded
        says: "Pacemaker recovers nothing until fencing succeeds, and a fence device may be lost with its zone"
        keys: [failover.fencing.duration]
        answers: [5 s]
        advice: "that must be the time of a method that works without that zone, such as SBD or a cloud's API"
        source: "Pacemaker Explained, fence devices"
      - situation: process_killed
        delay: 10 s
        says: "Pacemaker restarts a dead process only after its next monitor operation, typically within 10 s"
        source: "measured with an interval of 10 s (docs/validation.md)"
    shapes:
      fence race:
        when: {members: 2}
        fencing: {delay: 10 s}
        source: "Pacemaker Explained, pcmk_delay_base: a delay keeps two nodes from fencing each other"
        assumed: [fencing]
      two_node:
        when: {members: 2, witnesses: 0}
        quorum: 1
        start_with: 2
        source: "Corosync 3.1, votequorum(5): two_node sets the quorum to 1 and enables wait_for_all"
      3 nodes: {when: {members: 3}, detect: {noticed_after: 8.03 s}}
      4 nodes: {when: {members: 4}, detect: {noticed_after: 9.46 s}}
      5 nodes: {when: {members: 5}, detect: {noticed_after: 10.89 s}}
      6 nodes: {when: {members: 6}, detect: {noticed_after: 12.32 s}}
      7 nodes: {when: {members: 7}, detect: {noticed_after: 13.75 s}}
      8 nodes: {when: {members: 8}, detect: {noticed_after: 15.18 s}}
      9 nodes: {when: {members: 9}, detect: {noticed_after: 16.61 s}}
      10 nodes: {when: {members: 10}, detect: {noticed_after: 18.04 s}}
      11 nodes: {when: {members: 11}, detect: {noticed_after: 19.47 s}}
      12 nodes: {when: {members: 12}, detect: {noticed_after: 20.9 s}}
      13 nodes: {when: {members: 13}, detect: {noticed_after: 22.33 s}}
      14 nodes: {when: {members: 14}, detect: {noticed_after: 23.76 s}}
      15 nodes: {when: {members: 15}, detect: {noticed_after: 25.19 s}}
      16 nodes: {when: {members: 16..}, detect: {noticed_after: 26.62 s}}
  drbd:
    version: DRBD 8.4
    mirrors_disk: true
    covers: {members: 2, witnesses: 0}
    decided_by: on-call
    replication: {synchronous: {drop_after: 6 s}}
    diverged: manual
    resync_in_order: false # User's Guide: blocks are synchronized in their order on disk.
    plain: [resync_in_order]
    promotion: 5 s
    source: "drbdsetup: timeout 6 s, after-split-brain disconnect"
    assumed: [promotion]
  kafka:
    # A follower that is cut off from the leader, but still reaches the controllers, stalls its partitions for
    # 30 to 45 s. A rolling restart that drains the next broker before the imbalance check loads some brokers more than
    # an even split would.
    version: Kafka 3.9 with KRaft and the Java client
    # The socket.timeout.ms of librdkafka is 60 s, of which detection takes 9 s.
    documented: {own_voters: "the quorum of controllers", slow_clients: 51 s}
    covers: {members: 2..}
    voters: managed
    detect: {lease: {ttl: 9 s, renew: 2 s}}
    step_down: 9 s
    replication:
      synchronous:
        wait_for: all
        at_least: 1
        drop_after: 9 s
        drop_lagging_after: {uniform: [30 s, 45 s]}
        drop_on_reset: false
    partitions: {count: 12, copies: 3, balance: never}
    failback: immediate
    failback_check: 300 s
    flush_every: 35 s # Kafka leaves that to Linux.
    promotion: 21 s # Producers find the new leader when their request times out, 30 s after a silent failure.
    promotion_is_timeout: true
    source: "request.timeout.ms, broker.session.timeout.ms, broker.heartbeat.interval.ms, replica.lag.time.max.ms, min.insync.replicas, leader.imbalance.check.interval.seconds, log.flush.interval.messages; Linux, dirty_expire_centisecs plus dirty_writeback_centisecs"
    assumed: [partitions.count, partitions.copies, step_down]
    limits:
      - situation: failover
        load: 34%
        says: "Kafka spreads second replicas unevenly, so one broker can get a third more leaders than is simulated"
        keys: [failover.partitions.balance]
        answers: [never]
        advice: "first check that your assignment spreads them evenly"
        source: "Kafka 3.9, StripedReplicaPlacer: 4 of 12 leaders on one of four brokers in half of all topics"
    shapes:
      acks=1:
        when: {replication: asynchronous}
        in_sync_only: true
        max_lag: 30 s
        source: "Kafka, design: only in-sync replicas are elected, whatever acks is; replica.lag.time.max.ms"
reschedule:
  kubernetes:
    noticed_after: 50 s
    evict_after: 300 s
    start: 20 s
    runs_probes: true
    moves_stateful: false
    version: Kubernetes 1.32
    source: "node-monitor-grace-period 50 s, tolerations of unreachable nodes 300 s; the kubelet runs the probes; a StatefulSet pod stays until its node is deleted"
    assumed: [start, moves_stateful]
  vmware-ha:
    noticed_after: 50 s # Any host can be the primary. The loss of another is noticed after 18 s.
    evict_after: 0 s
    start: 3 min
    runs_probes: false
    moves_stateful: true
    plain: [runs_probes, moves_stateful]
    version: VMware vSphere 5 to 8
    source: "Epping, How long does it take before a host is declared failed?: restarts begin 50 s after the primary host fails"
    assumed: [start]
    limits:
      - situation: host_cut_off
        delay: 320 s
        says: "if a running host loses all paths to its storage, vSphere HA by default restarts its guests after 320 s at best"
        keys: [reschedule.evict_after]
        answers: [0 s]
        advice: "that holds with vSAN, or if the array reports a permanent device loss; otherwise add 320 s to this failure only, since the key would also delay a host that crashes"
        source: "vSphere Availability, VM Component Protection: APD timeout 140 s, and a delay of 180 s"
health_check:
  none: false
  kubernetes:
    interval: 10 s
    timeout: 1 s
    unhealthy_threshold: 3
    healthy_threshold: 1
    on_host: true
    plain: [on_host]
    fail_open: false
    version: Kubernetes 1.32
    source: "probes"
  haproxy:
    interval: 2 s
    interval_from: end
    timeout: 2 s
    unhealthy_threshold: 3
    healthy_threshold: 2
    fail_open: false
    version: HAProxy 2
    measured: true
    source: "configuration manual: inter, fall, rise; that inter counts from the end of a check was measured"
  aws-alb:
    interval: 30 s
    timeout: 5 s
    unhealthy_threshold: 2
    healthy_threshold: 5
    fail_open: true
    version: Elastic Load Balancing API 2015-12-01
    source: "target group health checks"
  route-53:
    # The timeout is the connection timeout of an HTTP check. The product allows 2 s more for the response, and 10 s in
    # a TCP check.
    interval: 30 s
    timeout: 4 s
    unhealthy_threshold: 3
    healthy_threshold: 3
    fail_open: true
    version: Amazon Route 53 API 2013-04-01
    source: "health checks"
  azure-application-gateway:
    interval: 30 s
    timeout: 30 s
    unhealthy_threshold: 3
    healthy_threshold: 1
    fail_open: false
    version: Azure Application Gateway v2
    source: "default health probe; troubleshooting bad gateway errors: no request is routed while all backends are unhealthy"
  azure-front-door:
    interval: 30 s
    timeout: 5 s
    unhealthy_threshold: 2
    healthy_threshold: 3
    fail_open: true
    version: Azure Front Door
    source: "health probes: every 30 s; azurerm_cdn_frontdoor_origin_group: healthy while 3 of the last 4 pass"
    assumed: [timeout]
  azure-traffic-manager:
    interval: 30 s
    timeout: 10 s
    unhealthy_threshold: 4
    healthy_threshold: 1
    fail_open: true
    version: Azure Traffic Manager
    source: "endpoint monitoring: 3 failures are tolerated, so the fourth counts"
