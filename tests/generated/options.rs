//! The systems, settings and events from which scenarios are generated.
//!
//! Most times are shorter than the products' defaults, so that a failover fits into a run of half a minute.

/// A setting: its probability in percent, its path, and its values, separated by ` | `.
pub type Choice = (u64, &'static str, &'static str);

/// The data systems, without a product and with each. The paths are below `database`.
pub const DATABASES: &[&[Choice]] = &[
    &[(100, "type", "single_node"), (30, "durability", "received"), (30, "backup", "{every: 4s, restore: 2s}")],
    MASTER_STANDBY,
    MASTER_STANDBY,
    MASTER_STANDBY,
    &[
        (100, "nodes", "2 | 3"),
        (100, "decision/manager/ensemble", "etcd | zookeeper"),
        (100, "decision/manager/claim/ttl", "4s | 6s"),
        (30, "decision/manager/claim/failsafe", "true"),
        (60, "replication/mode", "async | sync"),
    ],
    &[
        (100, "type", "cluster"),
        (100, "data", "through_the_log"),
        (70, "members", "1 | 2 | 3 | 3 | 4 | 5"),
        (50, "manager", "zookeeper | {etcd: {pre_vote: false}} | {etcd: {forward_writes: true}}"),
        (30, "reads", "local"),
    ],
    &[
        (100, "type", "cluster"),
        (30, "manager", "zookeeper"),
        (50, "data/workers/count", "2 | 4"),
        (50, "data/workers/shards", "1 | 2 | 4"),
        (40, "data/workers/copies", "1 | 3"),
        (30, "data/workers/balancers", "2"),
        (100, "data/workers/claim/ttl", "4s | 6s"),
        (30, "reads", "local"),
    ],
    &[
        (100, "product", "etcd"),
        (50, "nodes", "1 | 2 | 4 | 5"),
        (50, "election-timeout", "500ms | 2s"),
        (20, "pre-vote", "false"),
    ],
    &[(100, "product", "zookeeper"), (40, "nodes", "4 | 5"), (80, "tickTime", "200ms | 500ms"), (40, "syncLimit", "2")],
    &[
        (100, "product", "patroni"),
        (40, "nodes", "2 | 4"),
        (100, "ttl", "20s"),
        (100, "loop_wait", "2s | 4s"),
        (100, "retry_timeout", "3s | 5s"),
        (30, "failsafe_mode", "true"),
        (40, "synchronous_mode", "on | quorum"),
        (60, "haproxy_inter", "500ms | 1s"),
        (15, "nofailover", "1"),
    ],
    &[
        (100, "product", "redis-sentinel"),
        (40, "nodes", "2 | 4"),
        (30, "sentinels", "2 | 5"),
        (90, "down-after-milliseconds", "1000 | 3000"),
        (70, "failover-timeout", "5s | 10s"),
        (25, "min-replicas-to-write", "1"),
    ],
    &[(100, "product", "keepalived"), (30, "nodes", "3"), (40, "advert_int", "2s"), (40, "nopreempt", "true")],
    &[
        (100, "product", "kubernetes"),
        (30, "nodes", "2"),
        (100, "leaseDuration", "5s | 8s"),
        (100, "renewDeadline", "3s"),
        (100, "retryPeriod", "1s"),
        (70, "periodSeconds", "1s | 2s"),
        (80, "node-monitor-grace-period", "5s | 10s"),
    ],
    &[(100, "product", "hashicorp-raft"), (40, "nodes", "4 | 5"), (40, "HeartbeatTimeout", "500ms")],
    &[(100, "product", "mongodb"), (30, "nodes", "5"), (70, "electionTimeoutMillis", "5000")],
    &[
        (100, "product", "mha"),
        (30, "nodes", "2 | 4"),
        (80, "ping_interval", "1s"),
        (40, "rpl_semi_sync_master_enabled", "true"),
        (15, "no_master", "1"),
    ],
    &[
        (100, "product", "orchestrator"),
        (30, "nodes", "2 | 4"),
        (70, "InstancePollSeconds", "1s | 2s"),
        (90, "slave_net_timeout", "2s | 4s"),
        (40, "rpl_semi_sync_master_enabled", "true"),
    ],
    &[(100, "product", "mysql-group-replication"), (30, "nodes", "5"), (60, "member_expel_timeout", "0s | 2s")],
    &[
        (100, "product", "pacemaker-corosync"),
        (60, "token", "1000"),
        (30, "stonith-enabled", "false"),
        (20, "pcmk_delay_base", "2s"),
    ],
    &[
        (100, "product", "kafka"),
        (30, "nodes", "4"),
        (30, "acks", "1"),
        (40, "min.insync.replicas", "2"),
        (40, "num.partitions", "2 | 3"),
        (80, "broker.session.timeout.ms", "4000"),
        (80, "replica.lag.time.max.ms", "3000"),
    ],
];

const MASTER_STANDBY: &[Choice] = &[
    (100, "nodes", "2 | 3 | 3 | 4 | 5"),
    (60, "replication/mode", "async | async | sync | shared_storage | {semi_sync: {standbys: 2}}"),
    (30, "replication/fallback", "{degrade: {after: 1s}}"),
    (50, "detection/heartbeat", "400ms | 700ms"),
    (15, "detection/limit", "phi"),
    (40, "decision", "alone | alone | sentinels | {operator: {reaction_lo: 2s, reaction_hi: 5s}}"),
    (20, "fencing/epochs", "false"),
    (15, "fencing/stonith", "on"),
    (15, "fencing/lease", "on"),
    (25, "standby/serves_reads", "true"),
    (10, "never_promoted", "1"),
    (10, "failback_after", "3s"),
    (10, "min_replicas", "{to_write: 1, max_lag: 2s}"),
    (10, "backup", "{every: 4s, restore: 2s}"),
];

pub const ROUTERS: &[Choice] = &[(
    50,
    "router",
    "vip | discovery | {dns: {ttl: 1s}} | {dns: {ttl: 6s}} | {proxy: {proxies: 2}} | {proxy: {shutdown_sessions: true}}",
)];

/// The load balancers, without a product and with each. The paths are below `load_balancers`.
pub const LOAD_BALANCERS: &[&[Choice]] = &[
    &[
        (100, "nodes", "1 | 2 | 2 | 3"),
        (40, "strategy", "random | least_connections | two_choices | consistent_hash"),
        (50, "check", "off | {deep: true} | {interval: 500ms, timeout: 300ms, fall: 2}"),
        (40, "retries", "off | 2"),
        (40, "timeout", "300ms | 1s | 5s"),
        (15, "ejection", "on"),
        (10, "circuit_breaker", "true"),
        (10, "rate_limit", "30/s | 500/s"),
        (20, "prefer_local", "true"),
    ],
    &[
        (100, "product", "nginx"),
        (60, "nodes", "2"),
        (50, "proxy_connect_timeout", "1s"),
        (40, "proxy_read_timeout", "1s | 2s"),
        (30, "max_fails", "0 | 3"),
        (30, "fail_timeout", "3s"),
        (25, "proxy_next_upstream", "off | error timeout http_500 non_idempotent"),
        (20, "method", "least_conn | random"),
        (10, "backup", "1"),
    ],
    &[
        (100, "product", "haproxy"),
        (60, "nodes", "2"),
        (50, "inter", "500ms | 1s"),
        (30, "httpchk", "true"),
        (40, "redispatch", "true"),
        (40, "balance", "roundrobin | leastconn"),
        (30, "timeout connect", "300ms"),
        (10, "maxconn", "4"),
    ],
];

/// The ways to reach a service's first tier.
pub const INGRESSES: &[&[Choice]] = &[
    &[],
    &[],
    &[
        (100, "keepalived/advert_int", "1s"),
        (30, "keepalived/nopreempt", "true"),
        (20, "keepalived/track_script", "false"),
    ],
    &[(100, "dns/ttl", "2s | 8s"), (40, "dns/check", "off"), (30, "dns/steering", "failover")],
    &[(100, "global_balancer/steering", "nearest | failover"), (30, "global_balancer/check", "off")],
];

pub const APPS: &[Choice] = &[
    (100, "app/nodes", "1 | 2 | 3 | 3 | 4"),
    (40, "app/workers", "2 | 32 | 100"),
    (40, "app/service_time", "2ms | 5ms | 60ms"),
    (25, "app/queue", "0 | 5 | 500"),
    (8, "app/rate_limit", "20/s | 500/s"),
    (8, "app/shed_after", "100ms"),
];

/// What only app servers in front of a database have.
pub const APP_CALLS: &[Choice] = &[
    (20, "app/database/timeout", "300ms | 3s"),
    (20, "app/database/attempts", "2 | 3"),
    (15, "app/database/circuit_breaker", "true"),
    (8, "app/database/bulkhead", "4"),
    (15, "app/connections", "2 | 50"),
    (10, "app/fallbacks/read_only", "2s"),
];

pub const CACHE: &[Choice] = &[
    (100, "cache/nodes", "1 | 2"),
    (50, "cache/ttl", "2s | 10s"),
    (20, "cache/start", "cold"),
    (30, "cache/coalesce", "true"),
    (30, "app/fallbacks/stale_cache", "true"),
];

pub const DEPENDENCY: &[Choice] = &[
    (100, "dependency/share", "10% | 30% | 100%"),
    (40, "dependency/service_time", "5ms"),
    (30, "dependency/timeout", "200ms"),
    (20, "dependency/circuit_breaker", "true"),
    (40, "app/fallbacks/skip_dependency", "true"),
];

/// The clients and the environment of every system.
pub const ENVIRONMENT: &[Choice] = &[
    (80, "load", "2/s | 10/s | 40/s | 50/s | 50/s | 80/s | 200/s"),
    (40, "clients/sites", "1 | 2 | 3"),
    (60, "clients/timeout", "500ms | 1s | 1s | 2s | 4s"),
    (40, "clients/attempts", "1 | 1 | 3"),
    (20, "clients/backoff", "0 | 100ms"),
    (30, "clients/read", "0% | 50% | 95% | 100%"),
    (70, "clients/canary", "100ms | 200ms | 200ms | 1s | off"),
    (8, "clients/reads_anywhere", "true"),
    (5, "clients/circuit_breaker", "true"),
    (5, "clients/retry_budget", "10%"),
    (4, "clients/deadline", "800ms"),
    (5, "network/loss", "1% | 5%"),
    (15, "supervisor", "systemd | kubernetes"),
];

/// A fast network, instead of the default that is slowed down so you can watch.
pub const LAN: &[Choice] =
    &[(100, "network/between_nodes", "{lo: 200us, hi: 500us}"), (100, "network/to_clients", "{lo: 5ms, hi: 10ms}")];

pub const RANDOM_FAULTS: &[Choice] = &[
    (
        8,
        "faults/random",
        "[{on: data, mttf: 30s, mttr: 3s}] | [{on: all, kind: process_crash, mttf: 60s, mttr: 2s}] | \
         [{on: data, kind: freeze, mttf: 20s, mttr: 2s}]",
    ),
    (4, "faults/recurring", "[{do: slow A 20x, mttf: 8s, mttr: 3s}] | [{do: gray A, mttf: 8s, mttr: 2s}]"),
];

/// The events. `SERVER`, `NODE`, `MACHINE` and `ZONE` become a name, and `FOR` a duration or nothing. An event that a
/// system doesn't support is drawn again.
pub const EVENTS: &[&str] = &[
    "kill master",
    "kill master",
    "kill leader",
    "kill NODE FOR",
    "kill SERVER FOR",
    "kill SERVER FOR",
    "kill SERVER FOR",
    "kill SERVER SERVER FOR",
    "kill MACHINE FOR",
    "kill nginx on SERVER FOR",
    "power_loss NODE FOR",
    "process_crash SERVER FOR",
    "database_crash master",
    "stop SERVER FOR",
    "restart old master",
    "freeze A FOR",
    "freeze SERVER FOR",
    "freeze MACHINE FOR",
    "slow SERVER 20x FOR",
    "slow_disk NODE 200x FOR",
    "disk_full NODE FOR",
    "wipe_disk NODE",
    "gray SERVER FOR",
    "hang SERVER FOR",
    "crash_loop SERVER FOR",
    "bad_release FOR",
    "bad_canary SERVER FOR",
    "cut MACHINE MACHINE FOR",
    "cut MACHINE -> MACHINE FOR",
    "isolate SERVER FOR",
    "partition NODE | MACHINE MACHINE FOR",
    "loss MACHINE SERVER 30% FOR",
    "delay MACHINE SERVER 400ms FOR",
    "clock_jump NODE -5s",
    "clock_rate NODE 10%",
    "load 4x FOR",
    "load 0x FOR",
    "switchover",
    "promote NODE",
    "drain SERVER FOR",
    "add_node",
    "poison_write",
    "restore_backup NODE",
    "manager_full FOR",
    "fail ZONE FOR",
    "fail ZONE FOR",
    "fail ZONE FOR",
    "cut ZONE ZONE FOR",
    "isolate ZONE FOR",
    "move traffic to ZONE",
];

/// Changes that an operator makes while the system runs.
pub const CHANGES: &[&str] = &[
    "set clients.attempts=1",
    "set clients.attempts=4",
    "set clients.timeout=400ms",
    "set clients.timeout=4s",
    "set clients.circuit_breaker=off",
    "set load_balancers.check=off",
    "set load_balancers.check.deep=on",
    "set load_balancers.rate_limit=20/s",
    "set app.workers=1",
    "set app.database.circuit_breaker=on",
    "set app.fallbacks.skip_dependency=on",
    "set dependency.bulkhead=2",
    "set cache.coalesce=off",
    "set app.nodes=1",
    "set app.nodes=5",
    "drain ZONE FOR",
];

/// The systems whose standbys fall behind. The paths are below `database`.
pub const LAGGING_DATABASES: &[&[Choice]] = &[
    &[
        (100, "nodes", "2 | 3 | 3 | 4"),
        (70, "apply/write", "20ms | 150ms | 500ms"),
        (30, "apply/workers", "2 | 4"),
        (30, "apply/delays", "[0s, 2s] | [0s, 0s, 4s]"),
        (60, "replication/mode", "async | async | sync"),
        (25, "replication/durability", "applied"),
        (30, "decision", "alone | {operator: {reaction_lo: 2s, reaction_hi: 5s}}"),
        (25, "log_writes", "10"),
        (20, "sync_interval_writes", "10"),
        (20, "copy", "2s"),
        (100, "standby/serves_reads", "true"),
    ],
    &[
        (100, "product", "patroni"),
        (100, "ttl", "20s"),
        (100, "loop_wait", "2s"),
        (100, "retry_timeout", "3s"),
        (70, "apply/write", "20ms | 300ms"),
        (40, "recovery_min_apply_delay", "[0s, 3s, 0s]"),
        (40, "synchronous_mode", "on"),
        (40, "synchronous_commit", "remote_apply | remote_write | local"),
        (100, "use_slots", "true | false"),
        (50, "wal_keep_size", "16MB"),
        (30, "maximum_lag_on_failover", "0 | 16384"),
        (100, "standby/serves_reads", "true"),
    ],
    &[
        (100, "product", "mha"),
        (100, "ping_interval", "1s"),
        (70, "apply/write", "20ms | 300ms"),
        (30, "replica_parallel_workers", "4"),
        (30, "SOURCE_DELAY", "[0, 3, 0]"),
        (30, "sync_binlog", "0 | 10"),
        (40, "rpl_semi_sync_master_enabled", "true"),
        (100, "standby/serves_reads", "true"),
    ],
    &[
        (100, "product", "orchestrator"),
        (100, "InstancePollSeconds", "1s"),
        (100, "slave_net_timeout", "2s"),
        (30, "nodes", "2"),
        (70, "apply/write", "20ms | 300ms"),
        (30, "SOURCE_DELAY", "[0, 3]"),
        (40, "DelayMasterPromotionIfSQLThreadNotUpToDate", "true"),
        (100, "standby/serves_reads", "true"),
    ],
    &[
        (100, "product", "redis-sentinel"),
        (100, "down-after-milliseconds", "3000"),
        (100, "repl-backlog-size", "16kb | 64kb"),
        (60, "decision/sentinels/full_sync/transfer", "1s | 5s"),
        (40, "client-output-buffer-limit", "replica 16kb 0 0 | replica 0 16kb 2"),
        (30, "repl-diskless-sync-delay", "0 | 2"),
        (20, "repl-timeout", "5"),
        (100, "appendonly", "no | no | yes"),
        (30, "appendfsync", "always | no"),
        (20, "save", "5 1"),
    ],
];

/// The events that only systems with a replicated log take.
pub const LAG_EVENTS: &[&str] = &[
    "pause_apply B FOR",
    "pause_apply NODE FOR",
    "large_write 3s",
    "large_write 12s",
    "reinit NODE",
    "kill master",
    "kill master",
    "stop NODE for 8s",
    "isolate NODE FOR",
    "switchover",
    "promote NODE",
];

/// The systems in which any node takes writes. The paths are below `database`.
pub const MULTI_WRITERS: &[&[Choice]] = &[
    &[
        (100, "product", "multi-master"),
        (60, "nodes", "3 | 4"),
        (75, "conflicts", "apply_on_arrival | keep_both | merge"),
    ],
    &[
        (100, "product", "mysql-dual-master"),
        (50, "auto_increment_increment", "2"),
        (50, "auto_increment_offset", "[1, 2]"),
        (30, "binlog_format", "statement"),
        (30, "replica_exec_mode", "idempotent"),
        (80, "replica_net_timeout", "2s | 5s"),
        (80, "source_connect_retry", "1s | 3s"),
        (20, "source_retry_count", "2"),
    ],
    &[
        (100, "product", "leaderless"),
        (100, "nodes", "3 | 4 | 5"),
        (20, "n", "2"),
        (50, "w", "1 | 3"),
        (50, "r", "1 | 3"),
        (30, "conflicts", "keep_both"),
        (30, "read_repair", "false"),
        (40, "sloppy", "true"),
        (40, "anti_entropy", "5s"),
    ],
];

/// The operations on such systems, which add to [`EVENTS`].
pub const MULTI_WRITER_EVENTS: &[&str] = &[
    "write x on NODE",
    "read x on NODE",
    "add 5 to x on NODE",
    "insert on NODE",
    "skip on NODE",
    "kill mysqld on NODE FOR",
    "cut NODE MACHINE FOR",
    "isolate NODE FOR",
];
