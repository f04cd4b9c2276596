//! The names and one-sentence explanations of options and metrics.

use super::{Lang, ScheduleOptions};

/// A name with a one-sentence explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Label {
    /// A short name, for a control or a heading.
    pub name: &'static str,
    /// The explanation, in one sentence.
    pub explain: &'static str,
}

macro_rules! labels {
    (
        $(#[$meta:meta])* $name:ident;
        $($field:ident $(of $($option:literal)+)?: $en:literal, $en_explain:literal; $zh:literal, $zh_explain:literal;)*
    ) => {
        $(#[$meta])*
        #[derive(Debug)]
        pub struct $name {
            $(#[doc = concat!($en, ": ", $en_explain)] pub $field: Label,)*
        }

        impl $name {
            /// The English labels.
            pub const EN: Self = Self { $($field: Label { name: $en, explain: $en_explain },)* };
            /// The Chinese labels.
            pub const ZH: Self = Self { $($field: Label { name: $zh, explain: $zh_explain },)* };
            /// Every label: its field name, the options listed after `of`, and its text in both languages.
            #[allow(clippy::large_stack_arrays, reason = "the array is static")]
            pub const ALL: &'static [(&'static str, &'static [&'static str], [Label; 2])] =
                &[$((stringify!($field), &[$($($option),+)?], [Self::EN.$field, Self::ZH.$field]),)*];
        }
    };
}

pub(super) use labels;

labels! {
    /// The labels of a scenario's options and their values.
    Options;

    // The system.
    system: "System", "What is built."; "系统", "要搭建的系统。";
    single of "single_node": "Single node", "No redundancy: a crash is an outage until the repair is done."; "单节点", "没有冗余：一旦崩溃，修好之前服务都不可用。";
    master_standby: "Master-standby", "One master takes the writes; standbys copy its log and one of them takes over."; "主备", "一个主节点接受写入，备节点复制它的日志，并在它失效时接替。";
    data_nodes: "Data nodes", "The master and its standbys together."; "数据节点数", "主节点与备节点的总数。";
    standbys: "Standbys", "How many copies of the data stand by, one to four; an even number of data nodes gets a witness."; "备节点数", "有几个备节点，一到四个；数据节点为偶数时会加一个见证节点。";
    never_promoted: "Barred from promotion", "So many standbys, the last ones, become master only if the operator orders it; they vote and have all data like the others (Patroni: nofailover)."; "不参与自动提升", "排在最后的这么多个备节点，只有人工下令才会成为主节点；它们照常投票，也有全部数据（Patroni 的 nofailover）。";
    witness: "Witness", "A machine that votes but holds no data, so that an even number of data nodes can still form a majority."; "见证节点", "只投票、不存数据的机器，让偶数个数据节点也能形成多数派。";
    cold_start: "Cold start", "The system begins without a master and has to find one."; "冷启动", "系统启动时没有主节点，需要先选出一个。";

    // The cluster.
    cluster: "Cluster", "A manager whose members agree by majority; the data are with workers that it gives shards to, or in its own log."; "集群", "集群管理器的成员按多数派达成一致；数据分片存放在工作节点上，或直接存在管理器自己的日志里。";
    protocol: "Protocol", "How the members agree, and who leads them."; "协议", "成员如何达成一致、由谁领导。";
    etcd: "Raft, as in etcd", "A leader for each term, elected after a random silence; an entry of its term is committed once a majority has it on disk."; "Raft（etcd）", "每个任期一个领导者；随机时长内没有领导者的消息就重新选举；本任期的条目在多数派落盘后提交。";
    zookeeper: "Zab, as in ZooKeeper", "Members exchange votes until a quorum agrees; the new leader first brings its followers to one history."; "Zab（ZooKeeper）", "成员交换选票直到多数派一致；新领导者先让跟随者与自己的历史对齐，再开始广播。";
    members: "Members", "One to seven. Three survive one loss; four survive no more than three do, and two survive none."; "成员数", "一到七个。三个成员可以坏一个；四个也只能坏一个；两个则一个都不能坏。";
    read_level: "Reads", "What a read may miss."; "读", "读到的数据可以有多旧。";
    local_reads: "Local", "Any member answers from what it has: fast, also without a majority, and possibly old."; "本地", "任何成员都用自己的数据响应：快，没有多数派也能读，但数据可能是旧的。";
    linearizable: "Linearizable", "A Raft leader first confirms that it still leads, so no acknowledged write is missed; ZooKeeper only does a sync, which can still return stale data."; "线性一致", "Raft 的领导者先确认自己仍是领导者，因此不会漏掉已确认的写入；ZooKeeper 只做一次 sync，仍可能读到旧数据。";
    idempotence: "Idempotence keys", "A write that is retried because its answer was lost is applied once."; "幂等键", "响应丢失后重发的写入只生效一次。";
    ensemble_timing: "Timeouts", "How long a member waits for its leader."; "超时", "成员等待领导者多久。";
    continuous: "From a range", "Any time between the shortest and the longest, as in Ongaro's dissertation."; "取自区间", "在最短与最长之间任取，如 Ongaro 的博士论文所述。";
    ticks: "In ticks", "As etcd counts: n to 2n − 1 ticks."; "按节拍", "按 etcd 的计法：n 到 2n − 1 个节拍。";
    hashicorp: "As in hashicorp/raft", "A follower refuses to vote until it has timed out itself, so a majority has to time out before an election succeeds."; "按 hashicorp/raft", "跟随者自己超时之前拒绝投票，所以要等多数派都超时，选举才能成功。";
    hashicorp_heartbeat_timeout: "Heartbeat timeout", "A follower campaigns after one to three times this long without hearing from the leader (HeartbeatTimeout)."; "心跳超时", "跟随者收不到领导者的消息达到该时长的 1 到 3 倍后发起选举（HeartbeatTimeout）。";
    hashicorp_election_timeout: "Election timeout", "A candidate that hasn't won tries again after one to two times this long (ElectionTimeout)."; "选举超时", "候选人未能当选时，等待该时长的 1 到 2 倍后重试（ElectionTimeout）。";
    election_lo: "Shortest election timeout", "A member that hears no leader for this long may campaign."; "最短选举超时", "没有领导者的时间超过它，成员就可能参选。";
    election_hi: "Longest election timeout", "The wider the range, the fewer votes are split."; "最长选举超时", "区间越宽，选票越不容易分散。";
    tick: "Tick", "The unit of the limits."; "节拍", "各项时限的单位。";
    election_ticks: "Election, in ticks", "The shortest election timeout, in ticks."; "选举节拍数", "选举超时最少的节拍数。";
    heartbeat_ticks: "Heartbeat, in ticks", "Ticks from one heartbeat to the next."; "心跳节拍数", "两次心跳之间的节拍数。";
    pre_vote: "Pre-vote", "A member first asks whether the others would vote for it, and raises its term only then."; "预投票", "成员先询问其他成员是否愿意投票给它，得到多数同意才增加任期。";
    check_quorum: "Check quorum", "A leader that hears no majority steps down; a member that hears a leader votes for nobody else."; "多数派检查", "联系不上多数派的领导者主动退位；仍能收到领导者消息的成员不投票给别人。";
    strict_reconfig_check: "Check before members change", "No member is added while a voter is down, and none is removed that a majority needs (etcd: strict-reconfig-check)."; "变更成员前检查", "有投票权的成员宕机时不允许加入新成员，也不允许移除维持多数派所需的成员（etcd 的 strict-reconfig-check）。";
    learner_first: "New members learn first", "A new member gets its vote when it has the log. Otherwise it counts at once."; "新成员先作学习者", "新成员追上日志后才有投票权；否则一加入就计入多数派。";
    forward_writes: "Forward writes", "A member that does not lead forwards writes to the leader, and holds them while there is none. Otherwise it refuses."; "转交写请求", "不是领导者的成员把写请求转交给领导者；没有领导者时让请求等待。否则直接拒绝。";
    tick_advance of "initial_election_tick_advance": "Short first wait", "With ticks: a member that starts and reaches the others does not wait a whole election timeout for a leader."; "启动时缩短等待", "按节拍计时，成员启动后若能连上其他成员，就不必等满一个选举超时。";
    blocks_on_disk: "Block on a stalled disk", "A member sends no heartbeats or other messages during a slow disk sync, so a leader whose disk stalls is replaced, as in etcd."; "磁盘卡顿时阻塞", "刷盘卡住期间，成员不发送心跳和其他消息，因此磁盘卡顿的领导者会被替换，与 etcd 一致。";
    init_limit: "initLimit", "Ticks that a new leader has for each step on its way."; "initLimit", "新领导者每一步可用的节拍数。";
    sync_limit: "syncLimit", "Ticks that leader and follower may be silent to each other."; "syncLimit", "领导者与跟随者之间可以静默的节拍数。";
    finalize_wait: "Finalise wait", "How long a vote with a quorum waits for a better one."; "结束等待", "已获多数派支持后再等多久，看有没有更合适的人选。";
    notify: "Notification interval", "First pause before a vote is sent again; it doubles."; "通知间隔", "重发选票前的第一次停顿，之后加倍。";
    connect_retry: "Connection retry", "Pause between two tries to reach the elected leader."; "重连间隔", "两次尝试连接当选领导者之间的停顿。";
    stop_work of "jvm_stop": "Work: ending the server", "Mean time until a member that has lost its leader looks for another."; "耗时：停止服务", "失去领导者的成员先停掉自己的服务，再开始选举；这里是平均耗时。";
    cold_work of "jvm_cold": "Work: a cold JVM", "The follower with the highest id was restarted a moment ago, and takes this much longer to end its server."; "耗时：新的 JVM", "编号最大的跟随者刚重启过，停止服务平均要多花这些时间。";
    vote_work of "jvm_vote": "Work: a vote", "Mean time until a vote leaves its sender."; "耗时：发出选票", "一张选票从投出到离开发送方的平均耗时。";
    listen_work of "jvm_listen": "Work: preparing to lead", "Mean time until an elected leader can be followed. A follower that comes earlier must try again."; "耗时：准备领导", "当选者从当选到能接受跟随者的平均耗时；来早了的成员要重试。";
    serve_work of "jvm_serve": "Work: starting the server", "Mean time until a leader with a quorum serves."; "耗时：启动服务", "领导者得到法定人数后，到开始提供服务的平均耗时。";
    session_work of "jvm_session": "Work: a session", "Mean time to open a client's session at a member. Zero: clients need none."; "耗时：建立会话", "客户端换到新成员时建立会话的平均耗时；0 表示不需要会话。";

    // Replication.
    replication: "Replication", "Who must have a write before the client is told that it is done."; "复制", "写入要先复制到哪些节点，才向客户端确认。";
    asynchronous: "Asynchronous", "The master acknowledges alone: fast, but what no standby has yet is lost with it."; "异步", "主节点不等备节点就确认：快，但主节点一旦损坏，备节点还没收到的写入就丢了。";
    semi_sync: "Semi-synchronous", "The master waits until this many standbys have the write."; "半同步", "等到指定数量的备节点收到写入，主节点才确认。";
    sync: "Synchronous", "The master waits for every member of the agreed in-sync set; only members may be promoted."; "同步", "主节点等同步集中的每个成员都收到写入才确认；也只能提升同步集中的成员。";
    shared_storage: "Shared storage", "Nothing is replicated: all data nodes share one storage (SAN or NAS), which must have the write. It is a single point of failure."; "共享存储", "不做复制：所有数据节点共用一份存储（SAN 或 NAS），写入进了存储才确认。它是单点故障。";
    standbys_needed of "semi_sync_standbys" "to_write": "Standbys that must have it", "How many standbys a semi-synchronous master waits for."; "需要确认的备节点数", "半同步时主节点要等待的备节点数量。";
    durability: "\"Has it\" means", "Whether a standby answers when the write is in memory, or when it is on disk."; "何时算收到", "备节点收进内存就确认，还是落盘后才确认。";
    durability_alone: "A write is done", "When it is in memory, or when it is on disk."; "写入何时算完成", "进入内存时，还是落盘之后。";
    received: "Received", "In the standby's memory: lost if it loses power."; "已收到", "写入在备节点内存中：断电会丢失。";
    synced: "On disk", "On the standby's disk: survives a loss of power."; "已落盘", "写入已在备节点磁盘上：断电也不会丢失。";
    received_alone: "In memory", "Lost if the node loses power."; "在内存中", "节点断电会丢失。";
    synced_alone: "On disk", "Survives a loss of power."; "已落盘", "断电也不会丢失。";
    fallback: "Too few standbys", "What the master does when not enough standbys answer."; "备节点不足时", "能确认的备节点不够时，主节点怎么办。";
    strict: "Wait", "Writes wait until enough standbys are back: safe, but not available."; "等待", "写入一直等到备节点足够：安全，但不可用。";
    degrade: "Go on without them", "After a while the master goes on alone and says so: available; semi-synchronous writes can be lost with it, synchronous ones only with its disk."; "继续运行", "等待一段时间后，主节点不再等备节点，并记录下来：服务仍然可用；半同步时，它宕机就可能丢数据；同步时，只有它的磁盘损坏才会丢。";
    degrade_after: "Patience", "How long the master waits for its standbys before it goes on without them."; "等待时限", "主节点最多等备节点多久，之后独自确认写入。";

    // Standby.
    info_period of "info": "INFO period", "Pause between a Sentinel's INFO requests to a replica, while all is well."; "INFO 周期", "一切正常时，哨兵两次向副本查询状态的间隔。";
    min_replicas: "Standbys needed for writes", "The master takes writes only while enough standbys are in touch with it (Redis: min-replicas-to-write)."; "写入所需备节点", "保持联系的备节点足够多时，主节点才接受写入（Redis 的 min-replicas-to-write）。";
    max_lag: "Last heard within", "A standby counts if it has answered within this time (Redis: min-replicas-max-lag)."; "最近响应时限", "在该时间内响应过的备节点才算数（Redis 的 min-replicas-max-lag）。";
    standby: "Standby", "How ready a standby is to take over."; "备节点", "需要接替时，备节点准备到什么程度。";
    hot: "Hot", "The service already runs on it."; "热备", "服务已经在备节点上运行。";
    warm: "Warm", "The service is running, but still has to finish starting up."; "温备", "服务已在运行，但还要完成启动。";
    cold: "Cold", "The data is there, but the service is not running."; "冷备", "数据已在，但服务尚未运行。";
    start_up: "Start-up time", "How long it takes to start the service on a standby."; "启动时间", "在备节点上启动服务需要多久。";
    copy_time of "copy": "Copying all data", "How long a node needs for a whole copy when its disk was wiped or its log has parted from the master's; until then it cannot take over (pg_basebackup, MySQL clone)."; "全量拷贝耗时", "磁盘被清空、或日志与主节点分叉的节点，需要多久才能重新复制全部数据；在此之前它无法接替（如 pg_basebackup、MySQL clone）。";
    serves_reads: "Standbys serve reads", "Standbys answer reads from their own data, which may be behind."; "备节点提供读", "备节点用自己的数据响应读请求，数据可能落后。";

    // Detection.
    detection: "Detection", "How a dead master is noticed."; "故障检测", "如何发现主节点失效。";
    heartbeat: "Heartbeat period", "Pause between two heartbeats of the master."; "心跳周期", "主节点两次心跳之间的间隔。";
    missed of "heartbeats": "Missed heartbeats", "The master is suspected after this many periods without a heartbeat."; "丢失心跳数", "连续这么多个周期没有心跳，就怀疑主节点失效。";
    phi: "Phi-accrual", "Suspicion grows with the silence, measured against the heartbeats seen so far."; "Phi 累积检测", "对照以往心跳的规律，越久没有心跳，怀疑度越高。";
    phi_threshold: "Phi threshold", "Suspected from this level on: 8 means that one alarm in 100 million would be false."; "Phi 阈值", "怀疑度达到该值就判定失效；8 表示约一亿次中误报一次。";

    // Decision.
    decision: "Decision", "Who decides that a standby becomes master."; "决策", "由谁决定把备节点提升为主节点。";
    alone: "The standby alone", "It cannot tell a dead master from a cut link: two masters are possible."; "备节点自行决定", "它分不清主节点失效与链路断开：可能出现两个主节点。";
    majority: "A majority of voters", "More than half of all voters, dead ones counted, must agree; two majorities always share a voter."; "投票多数派", "需要全部投票成员（含失效的）过半同意；任何两个多数派必有共同成员。";
    by_manager: "The manager's lease", "The master holds a lease at a manager ensemble; when it runs out, the manager names another."; "管理器租约", "主节点在集群管理器处持有租约；租约到期后由管理器另行指定。";
    by_sentinels: "Sentinels", "Redis Sentinel: processes that watch the nodes, agree that the master is down, and have a replica promoted."; "哨兵", "Redis Sentinel：独立的哨兵进程监视各节点，一致认定主节点下线后提升一个副本。";
    by_operator: "An operator", "A person looks at it and orders the promotion."; "人工决定", "由值班人员判断并下令提升。";
    canvass: "Time to ask around", "How long a standby that decides alone waits for the others' log positions."; "询问时间", "自行决定的备节点等待其他备节点日志位置的时间。";
    sentinels of "sentinels_count": "Number of Sentinels", "Each runs on a machine of its own; to lead a failover takes the votes of more than half of them."; "哨兵数量", "每个哨兵在单独的机器上运行；主导故障切换需要过半哨兵的选票。";
    quorum: "Quorum", "How many Sentinels must find the master down before one of them begins a failover."; "法定数量（quorum）", "至少这么多个哨兵认为主节点已下线，才会有哨兵发起故障切换。";
    down_after: "Down after", "A Sentinel considers a node down when it has not answered for this long (down-after-milliseconds)."; "下线判定时间", "超过该时间没有响应，哨兵就判定节点下线（down-after-milliseconds）。";
    failover_timeout: "Failover timeout", "A step that takes longer is given up; the next attempt comes after twice this time (failover-timeout)."; "故障切换超时", "某一步超过该时间就放弃；再次尝试至少要等两倍时间（failover-timeout）。";
    parallel_syncs: "Parallel syncs", "How many replicas get the new master's data at the same time (parallel-syncs)."; "并行同步数", "同时从新主节点同步数据的副本数量（parallel-syncs）。";
    reaction_lo: "Quickest reaction", "The shortest time until the operator acts."; "最快反应", "值班人员采取行动的最短时间。";
    reaction_hi: "Slowest reaction", "The longest time until the operator acts."; "最慢反应", "值班人员采取行动的最长时间。";

    // Fencing.
    fencing: "Fencing", "How the old master is kept from writing."; "隔离（围栏）", "如何确保旧主节点不能再写入。";
    no_fencing: "None", "Nothing keeps an old master that still lives from writing."; "无", "旧主节点如果还活着，就可以继续写入。";
    stonith: "Power cut (STONITH)", "A device cuts the old master's power; without confirmation nobody is promoted."; "断电隔离（STONITH）", "用设备切断旧主节点电源；没有确认就不提升。";
    stonith_delay: "Time to cut power", "From the order until the power is off."; "断电耗时", "从下令到电源切断的时间。";
    stonith_success: "Success", "How often an order works."; "成功率", "一次断电命令成功的概率。";
    stonith_tries: "Tries", "Orders before the operator is called."; "尝试次数", "呼叫值班人员之前的断电命令次数。";
    stonith_stagger: "Stagger", "Each data node waits this long times its number before it shoots, so that two do not shoot each other."; "错开时间", "各数据节点按序号错开一段时间再动手，避免互相断电。";
    stonith_reboot: "Switch on again", "The device switches the node on again afterwards."; "断电后重新上电", "设备随后让该节点重新上电启动。";
    exclude_fenced: "Stop waiting after fencing", "The master stops waiting for a node to confirm writes as soon as it has fenced that node."; "隔离后不再等待", "节点一旦被隔离，主节点就不再等它确认写入。";
    monitor: "External monitor", "A monitor such as MHA or orchestrator can hold a failover back. It finds a stopped master only through failed checks."; "外部监控", "MHA、orchestrator 之类的监控程序可以推迟故障转移；主节点正常停止时，它也只能靠检查失败来发现。";
    cooldown: "Failover cooldown", "How long automatic failover is blocked after a failover."; "故障转移冷却期", "一次故障转移之后，多久之内不再自动故障转移。";
    replica_timeout: "Replication timeout", "Standbys confirm a failure when their connection is closed, or has been silent for this long (MySQL: slave_net_timeout). 0: they are not asked."; "复制连接超时", "复制连接被关闭，或静默达到这个时长，备节点才确认故障（MySQL 的 slave_net_timeout）。0 表示不需要确认。";
    stonith_wait of "wait_for_all": "Wait for all after a boot", "Where a standby decides alone: a node that has booted fences nobody and does not take over before it has heard every other node once (Corosync: wait_for_all)."; "启动后等待所有节点", "用于备节点自行决定的情形：刚启动的节点要先与其他每个节点联系上一次，此前既不切断别人的电源，也不接管（Corosync 的 wait_for_all）。";
    stonith_operator: "Human reaction", "How long the operator takes to react when the device fails."; "人工反应时间", "断电设备失效时，被呼叫的值班人员需要多久。";
    lease: "Lease", "The master may write only while a majority renews its lease; a successor waits until it has run out."; "租约", "主节点只有在多数派为其续约期间才能写入；接替者要等租约过期。";
    lease_length: "Lease length", "The holder counts from sending its renewal, the granter from granting."; "租约时长", "持有者从发出续约请求时算起，授予者从授予时算起。";
    lease_drift: "Clock drift allowed for", "Clocks are trusted to differ by no more than this; a worse clock breaks the lease."; "容许的时钟漂移", "假定各机器的时钟误差不超过该值；超过时租约就不可靠。";
    epochs: "Epochs", "Whoever knows a newer epoch refuses messages of an older one."; "纪元", "知道更新纪元的节点会拒绝旧纪元的消息。";

    // Promotion and failback.
    recovery: "Log recovery", "Time to replay the log before a promoted node opens."; "日志恢复", "节点提升后、开放服务前重放日志的时间。";
    recovery_alone of "single_node_recovery": "Log recovery", "Time to replay the log before the node serves again."; "日志恢复", "节点重新开放服务之前重放日志的时间。";
    failback of "has_failback_after": "Failback", "Whether the preferred master gets its role back."; "回切", "首选主节点恢复后是否收回角色。";
    failback_none: "None", "The new master stays master."; "不回切", "新主节点继续担任主节点。";
    failback_automatic: "Automatic", "A planned switchover returns the role once the preferred master has caught up."; "自动", "首选主节点追上后，通过计划切换收回角色。";
    announce_again of "has_announce_again": "Repeat announcements", "Whether the owner of the virtual address announces it again and again, and not only when it takes it over (keepalived: garp_master_refresh)."; "重复宣告", "虚拟地址的持有者是否定期重新宣告，而不只在接管时宣告（keepalived 的 garp_master_refresh）。";
    announce_every of "announce_again": "Announced every", "How often the owner of the virtual address announces it."; "宣告间隔", "虚拟地址的持有者多久宣告一次。";
    failback_after: "Failback after", "How long the preferred master must be back before it takes over."; "回切等待", "首选主节点恢复多久之后才回切。";
    backup: "Backups", "Copies that replication cannot reach: the only help against bad data."; "备份", "不随复制而改变的副本：对付坏数据的唯一办法。";
    backup_every: "Backup every", "Pause between two backups; what came since the last one is lost by a restore."; "备份间隔", "两次备份之间的时间；恢复时会丢失最近一次备份之后的数据。";
    backup_restore: "Restore time", "How long it takes to restore a backup."; "恢复耗时", "恢复一份备份需要多久。";

    // Router.
    router: "Router", "How clients find the master."; "路由", "客户端如何找到主节点。";
    proxy: "Proxy", "A machine in between checks the nodes and forwards requests; it can fail too."; "代理", "由中间的机器检查节点并转发请求；它自己也会故障。";
    vip: "Virtual address (VIP)", "An address that the master holds; a new master announces that it has moved."; "虚拟地址（VIP）", "由主节点持有的地址；新主节点通告地址已转移。";
    dns: "DNS", "A name that points to the master; clients cache the answer until it expires."; "DNS", "指向主节点的域名；客户端会缓存解析结果，直到过期。";
    discovery: "Client-side discovery", "Clients know all nodes and ask them who is master."; "客户端发现", "客户端知道所有节点，自己询问谁是主节点。";
    proxies: "Proxies", "How many proxies there are; clients use another one when theirs is silent."; "代理数", "代理的数量；客户端在代理无响应时换用另一个。";
    check of "check" "check_interval": "Check every", "Pause from the end of one health check of a node to the next."; "检查间隔", "对同一节点，一次健康检查结束到下一次开始的间隔。";
    check_timeout: "Check timeout", "Without an answer in this time a check has failed."; "检查超时", "超过该时间没有响应，即检查失败。";
    fall: "Failed checks to leave", "How many failed checks in a row take a node out, or its role away."; "摘除所需失败次数", "连续失败这么多次，就摘除节点，或不再把它当作主节点。";
    rise: "Good checks to return", "How many good checks in a row bring it back, or make the proxy treat it as the master."; "恢复所需成功次数", "连续成功这么多次，才重新启用节点，或把它认作主节点。";
    deep: "Deep checks", "A deep check does what a request does; a shallow one only asks whether somebody is there."; "深度检查", "深度检查像真实请求一样执行；浅层检查只确认进程还在。";
    shutdown_sessions: "Close connections at once", "Requests under way at a node that is taken out are given up at once; otherwise they wait for their answer (HAProxy: on-marked-down shutdown-sessions)."; "摘除时立即断开", "节点被摘除时，正在处理的请求立即作废；否则继续等待响应（HAProxy 的 on-marked-down shutdown-sessions）。";
    node_grace of "has_node_grace": "Grace for silent nodes", "Where the node itself reports how well it is, one that is silent stays in for a while (Kubernetes: node monitor grace period)."; "失联宽限", "由节点自己上报健康状况时，失联的节点要过一段时间才被摘除（Kubernetes 的 node-monitor-grace-period）。";
    node_grace_time of "node_grace": "Grace period", "How long a node that says nothing at all stays in."; "宽限时间", "节点毫无音讯多久之后才被摘除。";
    ttl: "Time to live", "How long clients keep the answer of the name server."; "缓存时间（TTL）", "客户端缓存域名解析结果的时间。";

    // Clients.
    sites: "Client sites", "Groups of clients; a partition can have clients on both sides."; "客户端站点", "客户端所在的机房；网络分区时，两侧都可能有客户端。";
    requests of "has_mean_gap": "Requests", "Clients send reads and writes; without them only the probe asks."; "请求", "客户端发送读写请求；关闭后只剩探测。";
    probe of "has_canary": "Probe", "Canaries from each site measure availability by time; without them there is no such figure."; "探测", "每个站点用探测请求测量按时间的可用性；关闭后没有这一数字。";
    mean_gap: "Mean gap", "Mean time between two requests of one site, which come at random."; "平均间隔", "一个站点两次请求之间的平均时间，请求随机到达。";
    read_share of "clients_read": "Reads", "The share of reads among the requests."; "读比例", "请求中读请求的占比。";
    reads_anywhere: "Reads from any node", "Clients read from any node that serves reads, not only from the master."; "任意节点读", "客户端可从任何提供读的节点读取，而不仅是主节点。";
    timeout: "Timeout", "When an attempt is given up."; "超时", "一次尝试等待多久后放弃。";
    attempts: "Attempts", "Attempts for each request, the first included."; "尝试次数", "每个请求的尝试次数，包括第一次。";
    backoff: "Back-off", "Pause before the second attempt; it doubles from then on."; "退避", "第二次尝试之前的等待；此后每次加倍。";
    canary: "Canary every", "Pause between two probes of a site, from which availability by time is measured; they take no capacity."; "探测间隔", "站点两次探测之间的时间，按时间的可用性由此测得；探测不占容量。";

    // Machines and the network.
    write_time of "write": "Time for a write", "Service time of a write at a node."; "写处理时间", "节点处理一次写请求的时间。";
    read_time of "read": "Time for a read", "Service time of a read at a node."; "读处理时间", "节点处理一次读请求的时间。";
    sync_time of "machines_sync": "Disk sync", "How long it takes until a write is safe on the disk."; "落盘时间", "写入安全落到磁盘需要多久。";
    boot_time of "boot": "Boot time", "From power to a running operating system."; "开机时间", "从上电到操作系统运行的时间。";
    process_start of "start": "Process start", "From a running operating system to a started process."; "进程启动时间", "从操作系统运行到进程启动完成的时间。";
    latency_lo of "lo": "Shortest latency", "The shortest one-way time of a message."; "最短延迟", "消息单程的最短时间。";
    latency_hi of "hi": "Longest latency", "The longest one-way time of a message; uniform in between."; "最长延迟", "消息单程的最长时间；在两者之间均匀分布。";
    between_nodes: "Within the system", "One way between two machines of the system."; "系统内部机器之间", "系统内部两台机器之间的单程。";
    to_clients: "Between clients and system", "One way between a client site and the system."; "客户端与系统之间", "客户端站点与系统之间的单程。";
    packet_loss of "loss": "Loss", "The share of datagrams that the network drops; on connections loss becomes delay."; "丢包率", "网络丢弃的数据报比例；在连接上丢包表现为延迟。";
    connection_timeout: "Connection timeout", "A connection without an answer is given up after this long."; "连接超时", "连接超过该时间没有响应就放弃。";

    // Failures.
    random_failures: "Random failures", "Machines fail and are repaired at random times, which the seed decides."; "随机故障", "机器按种子的随机数自行故障和修复。";
    recurring: "Other random faults", "Links, disks, clocks, gray failures and more: each comes at random, and is undone after a random while."; "其他随机故障", "链路、磁盘、时钟、灰色故障等：随机发生，过一段随机时间后自行解除。";
    comes_after: "Comes after", "On average, from the start or from when it was last undone."; "平均间隔", "从开始或上次解除算起，平均多久发生。";
    lasts: "Lasts", "On average; then it is undone where it was done."; "平均持续", "平均持续的时长，之后在原处解除。";
    mttf: "MTTF", "Mean time to failure: how long a machine is up on average."; "平均无故障时间（MTTF）", "机器平均正常运行的时长。";
    mttr: "MTTR", "Mean time to repair: how long a machine is down on average."; "平均修复时间（MTTR）", "机器平均停机的时长。";
    fails: "Which machines", "Which machines fail at random; each has times of its own."; "哪些机器", "随机故障发生在哪些机器上；每台机器的时间各自独立。";
    every_machine: "Every machine", "All but the clients and the operator."; "所有机器", "除客户端和值班人员之外的所有机器。";
    failure_kind: "What happens", "What a random failure does; its repair undoes it."; "故障类型", "随机故障的表现；修复即解除它。";
    distribution: "Distribution", "How the times scatter about their mean."; "分布", "时间如何围绕均值变化。";
    exponential: "Exponential", "Times vary at random around their mean, without memory."; "指数分布", "时间围绕均值随机变化，与已经过去多久无关（无记忆性）。";
    fixed: "Fixed", "Every time is the same."; "固定", "每次时间都相同。";
    schedule: "Schedule", "What is done to the system, and when."; "计划", "在什么时间对系统做什么。";
    seed: "Seed", "The same seed and the same actions give the same run, bit for bit."; "种子", "种子和操作都相同，运行过程就完全相同，一位不差。";
    objective of "availability": "Objective", "The availability that is promised."; "目标", "承诺的可用性。";
    rto: "Recovery time objective (RTO)", "The longest outage that is acceptable."; "恢复时间目标（RTO）", "可接受的最长中断。";
    rpo of "rpo_writes": "Recovery point objective (RPO)", "The most data that may be lost."; "恢复点目标（RPO）", "可接受的最大数据丢失。";
}

labels! {
    /// The labels of a load-balanced pool's options and their values.
    PoolOptions;

    pool: "Load-balanced pool", "Stateless nodes behind a balancer: any of them answers any request, and none is master."; "负载均衡节点池", "负载均衡器后面的无状态节点：任何一个都能响应任何请求，没有主节点。";
    nodes: "Nodes", "How many stateless nodes there are, one to eight."; "节点数", "无状态节点的数量，一到八个。";
    balancer: "Balancer", "Spreads the clients' requests over the nodes; it can fail too."; "负载均衡器", "把客户端的请求分给各个节点；它自己也会故障。";
    balancers: "Balancers", "One or two; clients use the other one when theirs is silent."; "负载均衡器数", "一个或两个；客户端在其中一个无响应时换用另一个。";
    strategy: "Strategy", "How the balancer picks a node for a request."; "策略", "负载均衡器如何为请求挑选节点。";
    round_robin: "Round robin", "One after the other, whatever they have to do."; "轮询", "依次轮流，不考虑各节点忙不忙。";
    weighted: "Weighted round robin", "In turn, heavier nodes more often, well mixed; the weights are in the document."; "加权轮询", "按权重轮流，权重大的更频繁且均匀穿插；权重写在文档中。";
    random: "Random", "At random: simple, and uneven for a while."; "随机", "随机挑选：简单，但短时间内未必均匀。";
    least_connections: "Least connections", "The node with the fewest requests under way."; "最少连接", "选择进行中请求最少的节点。";
    two_choices: "Power of two choices", "Of two nodes drawn at random, the one with fewer requests under way."; "二选一", "随机抽两个节点，选其中进行中请求较少的。";
    consistent_hash: "Consistent hashing", "By key: a key stays with its node, and when a node goes only its own keys move."; "一致性哈希", "按键选择：同一个键总在同一节点；某个节点离开时，只有它的键会移动。";
    check: "Active checks", "The balancer asks each node at intervals whether it is well."; "主动健康检查", "负载均衡器定期询问每个节点是否正常。";
    deep of "check_deep": "Deep checks", "A deep check waits and is served like a request; a shallow one only asks whether somebody is there."; "深度检查", "深度检查像请求一样排队并得到处理；浅层检查只确认进程还在。";
    ejection: "Passive ejection", "The balancer looks at what comes back: a node that fails requests in a row is out for a while."; "被动摘除", "负载均衡器观察返回的结果：连续让请求失败的节点会被摘除一段时间。";
    ejection_failures: "Failures in a row", "A node is ejected after this many failed requests in a row."; "连续失败次数", "连续这么多个请求失败，就摘除该节点。";
    ejection_base: "Ejected for", "How long an ejection lasts, times the number of the node's ejections."; "摘除时长", "一次摘除持续多久，乘以该节点被摘除的次数。";
    ejection_share: "At most this share", "No larger share of the pool is ejected at once, though one node always may be."; "摘除比例上限", "同时被摘除的节点不超过该比例，但至少允许一个。";
    panic_share of "panic": "Panic below", "With a smaller share of healthy nodes than this the balancer ignores their health and sends requests to all (Envoy: 50 %); 0: never."; "恐慌阈值", "健康节点的比例低于该值时，负载均衡器不再看健康状况，把请求分给所有节点（Envoy 默认 50%）；0 表示从不。";
    retries: "Retries", "The balancer retries a failed request, by default on another node."; "重试", "负载均衡器重试失败的请求，默认换一个节点。";
    retries_most: "Most retries", "How often, at most, for one request."; "最多重试次数", "一个请求最多重试几次。";
    retry_writes of "writes": "Retry writes that may be done", "Also when nobody knows whether the write was done: it may be done twice."; "重试结果未知的写入", "即使不知道写入是否已完成也重试：可能执行两次。";
    only_failed_connections: "Connection retries only", "Retry only if the connection was refused or timed out, and not after an error or a response timeout. This is HAProxy's default."; "仅重试连接失败", "只在连接被拒绝或连接超时后重试，返回错误或响应超时不重试。这是 HAProxy 的默认行为。";
    same_worker_after: "Same-node retries after", "Wait this long and retry on the same node instead of another one, like HAProxy without option redispatch."; "在原节点重试的间隔", "等待这段时间后仍在原节点重试，不换节点；相当于 HAProxy 未开启 option redispatch。";
    budget: "Retry budget", "Retries are at most a share of the requests, so that they cannot become a storm."; "重试预算", "重试最多占请求的一个比例，因此不会形成风暴。";
    budget_share of "share": "Share of the requests", "Retries allowed for each request; every request puts a part of a token into the bucket."; "占请求的比例", "重试次数与请求量之比；每个请求往令牌桶里放入一小部分令牌。";
    budget_burst of "burst": "Saved up at most", "How many retries can be saved up for a bad moment."; "最多积攒", "最多可以攒下这么多次重试，以备急用。";
    client_budget: "Retry budget of a site", "What bounds the attempts of a client site beyond the first; without it, trouble makes more requests."; "站点的重试预算", "限制客户端站点首次之外的尝试；没有它，出问题时请求反而更多。";
    upstream_timeout of "balancer_timeout" "workers_timeout": "Balancer's patience", "A node that has not answered after this long has failed the request."; "均衡器等待时限", "超过该时间节点没有响应，即视为请求失败。";
    slow_start: "Slow start", "A node that has come back gets a tenth of its share at first, and all of it after this time; 0: all at once."; "慢启动", "恢复的节点先只得到十分之一的份额，经过该时间后得到全部；0 表示立即全部。";
    service: "Service time", "Mean time in which one server of a node serves one request."; "服务时间", "节点的一个服务线程处理一个请求的平均时间。";
    scatter: "How it scatters", "Whether all requests take the same time."; "服务时间分布", "所有请求的处理时间是否相同。";
    servers: "Servers", "Requests that a node serves at once."; "并发数", "一个节点同时处理多少个请求。";
    queue: "Queue", "Requests that may wait at a node; what comes on top is refused at once."; "队列", "节点上最多可排队的请求数；超出的立即拒绝。";
    warm_up: "Warm-up", "A node that has just been started is slow at first: its caches are empty."; "预热", "刚启动的节点起初很慢：缓存是空的。";
    warm_up_lasts: "Lasts", "Until the node is as fast as it will be."; "持续时间", "直到节点达到正常速度的时间。";
    warm_up_factor of "warm_up_permille": "Slower at first", "How many times longer a request takes right after the start."; "起初变慢倍数", "刚启动时，一个请求的耗时是平时的多少倍。";
}

labels! {
    /// The labels of the options of clusters and ensembles.
    ClusterOptions;

    data_path: "Data", "Where the clients' data are."; "数据", "客户端的数据存在哪里。";
    through_log: "Through the log", "In the manager itself: everything goes through its log."; "全部经过日志", "存在管理器自身：一切都经过它的日志。";
    on_workers: "On workers", "In shards on workers; the manager says who owns which: coordination and data are apart."; "在工作节点上", "分片存在工作节点上，由管理器决定归属：协调与数据分开。";
    spare_members: "Spare members", "How many more servers stand by, to be added to an etcd-like ensemble."; "备用成员数", "另有几台服务器待命，可加入类似 etcd 的集群。";
    workers of "workers_count": "Workers", "How many workers belong to the cluster from the start; with the spares eight at most."; "工作节点数", "一开始就属于集群的工作节点数量，连同备用的最多八个。";
    spares: "Spares", "How many more stand by until they are told to join."; "备用节点数", "另有几个待命，接到命令才加入。";
    shards: "Shards", "Into how many parts the data are cut, one to four."; "分片数", "数据切成几份，一到四份。";
    copies: "Copies", "How many workers hold each shard, its owner included."; "副本数", "每个分片由几个工作节点保存，包括归属节点。";
    balancers of "workers_balancers": "Balancers", "One or two; they follow the registry and lead each request to the owner of its shard."; "负载均衡器", "一个或两个；它们跟随登记表，把请求送到所属分片的归属节点。";
    tokens: "Fencing tokens", "Whatever carries an older token is refused by the other holders and the balancer."; "隔离令牌", "其他副本和负载均衡器会拒绝带旧令牌的消息。";
    ttl of "claim_ttl": "Time to live", "The manager gives up a worker after this long without a keep-alive; etcd and ZooKeeper have a minimum."; "有效期", "超过该时间没有消息，管理器就认为它已失效；etcd 与 ZooKeeper 有下限。";
    keep_alive: "Keep-alive", "Pause between two keep-alives of a worker to the manager; shorter than the time to live."; "保活间隔", "工作节点两次向管理器报到的间隔，要短于有效期。";
    checked: "Stops by its own clock", "It stops when its own clock says that its claim has run out, instead of when it is told."; "按本机时钟停止", "本机时钟显示租约到期就停止，不等管理器告知。";
    polls of "has_poll": "Candidates look for themselves", "Nobody is told that a claim has run out: candidates ask the manager from time to time (Kubernetes: leader election)."; "候选人自行查看租约", "租约到期时不会有人通知；候选人每隔一段时间自己去查看（如 Kubernetes 的领导者选举）。";
    poll: "Look every", "The shortest pause between two looks; the longest is 2.2 times as long."; "查看间隔", "两次查看之间的最短间隔；最长为其 2.2 倍。";
    has_retry_timeout: "Limit lease renewal", "A master that can't renew its lease steps down before the lease expires."; "限制租约的续期时间", "无法续约的主节点不等租约到期就降级。";
    retry_timeout: "Renew deadline", "How long a master tries to renew its lease (Patroni: retry_timeout, Kubernetes: the renew deadline)."; "续期截止时间", "主节点尝试续约的最长时间（Patroni 的 retry_timeout，Kubernetes 的 renewDeadline）。";
    agent: "Agent", "An agent such as Patroni holds the lease and runs the database as a separate process."; "守护进程", "由 Patroni 之类的守护进程持有租约，数据库是单独的进程。";
    primary_start_timeout: "Start timeout", "How long a master's database may take to restart before the agent fails over. 0: it fails over at once."; "启动超时", "主节点的数据库超过这个时长仍未重启完成，就发起故障转移。0 表示立即转移。";
    agent_restart: "Database restart", "How long the database takes to restart after a crash."; "数据库重启耗时", "数据库崩溃后重启所需的时间。";
    maximum_lag_on_failover: "Lag limit", "A standby that is more than this many writes behind is not promoted. 0: no limit."; "复制延迟上限", "落后的写入次数超过这个值的备节点不会升为主节点。0 表示不限。";
    failsafe: "Failsafe mode", "A master that loses the manager goes on as long as all other holders say that they hear it."; "故障保护模式", "与管理器失联的主节点，只要其他副本都确认能收到它的心跳，就继续运行。";
    election: "Coordinator", "Whether the workers elect one that coordinates them, on nodes of the ZooKeeper-like manager."; "协调者", "工作节点是否在类似 ZooKeeper 的管理器的 znode 上选出一个协调者。";
    no_election: "None", "They elect nobody."; "无", "不选举。";
    watch_predecessor: "Watch the one before", "ZooKeeper's recipe: each watches only the node before its own, so one death wakes one."; "只监听前一个", "ZooKeeper 的标准做法：各自只监听排在前面的节点，一个失效只唤醒一个。";
    watch_all: "Watch all", "The naive way: all watch all candidates, so one death wakes the whole herd."; "监听全部", "简单做法：人人监听全部候选节点，一个失效就唤醒全体（惊群）。";
    wire: "Wire", "How the members talk to each other."; "传输方式", "成员之间如何通信。";
    connection: "Connections", "In order; a loss becomes a delay, and a crashed process is noticed at once."; "连接", "按序到达；丢包变成延迟，进程崩溃立即被发现。";
    datagram: "Datagrams", "Each message by itself, as in published simulations: lost, delayed or overtaken."; "数据报", "每条消息各自传送，如论文中的模拟：可能丢失、延迟或乱序。";
    withhold of "withhold_entries": "Withhold entries", "Leaders send heartbeats but no entries: for measuring elections in which only some can win."; "不发送日志", "领导者只发心跳、不发日志：用于测量只有部分成员能当选的选举。";
    logs: "Different logs", "With how many entries each member's log begins."; "不同的日志", "每个成员的日志从几条开始。";
    weights: "Weights", "How many requests each node gets in comparison with the others."; "权重", "各节点相对得到多少请求。";
    first: "A", "The first one."; "A", "第一个。";
    second: "B", "The second one."; "B", "第二个。";
    third: "C", "The third one."; "C", "第三个。";
    fourth: "D", "The fourth one."; "D", "第四个。";
    fifth: "E", "The fifth one."; "E", "第五个。";
    sixth: "F", "The sixth one."; "F", "第六个。";
    seventh: "G", "The seventh one."; "G", "第七个。";
    eighth: "H", "The eighth one."; "H", "第八个。";
}

labels! {
    /// The labels of metrics.
    MetricLabels;

    availability: "Availability of the service", "The share of time in which writes could be done, measured by a probe at every client site."; "服务可用性", "能够完成写入的时间占比，由每个客户端站点的探测测得。";
    availability_reads: "Availability for reads", "The share of time in which reads could be done."; "读可用性", "能够完成读取的时间占比。";
    by_requests: "By requests", "The share of finished requests that succeeded, whatever their retries; a write that timed out is unknown, not failed."; "按请求计", "已结束的请求中成功的占比，不论重试几次；超时的写入算未知，不算失败。";
    write_response: "Writes take", "Half of the writes that were done took no longer, from the request to the answer, with every retry; 99 of 100 took no longer than the second time. Writes that were not done do not count."; "写入用时", "从发出请求到得到响应，重试也计入：一半的成功写入不超过前一个时间，99% 不超过后一个时间。没有成功的写入不计。";
    read_response: "Reads take", "The same for reads."; "读取用时", "含义相同，针对读取。";
    by_time: "By time", "1 − outage / time; down from the first of two failed canaries to the first of two good ones."; "按时间计", "1 − 中断时间 / 总时间；从连续两次探测失败的第一次，到连续两次成功的第一次。";
    nines: "Nines", "−log10(1 − availability): each nine more is a tenth of the downtime."; "几个 9", "−log10（1 − 可用性）：每多一个 9，停机时间就减少到十分之一。";
    downtime: "Downtime", "All outages of the service together."; "停机时间", "服务各次中断的时长之和。";
    partial: "Partly down", "Time in which fewer than half of the client sites were cut off."; "部分中断", "有客户端站点用不了服务，但不到一半的时间。";
    failovers: "Failovers", "How often another node became master without a plan."; "故障切换", "非计划情况下由其他节点成为主节点的次数。";
    split_brains: "Split brain", "How often two nodes were able to acknowledge conflicting writes at one instant."; "脑裂", "同一时刻有两个节点都能确认相互冲突的写入的次数。";
    lost_writes: "Lost writes", "The client was told that they are done, but the log with which the service goes on does not have them. A write without an answer is unknown, not lost."; "丢失的写入", "客户端已收到成功的确认，但服务此后沿用的日志里没有这些写入。没有得到响应的写入结果未知，不算丢失。";
    conflicting_writes: "Conflicting writes", "Those of the lost writes that were acknowledged while another node was master, too."; "冲突的写入", "丢失的写入中，在双主期间（另一个节点当时也是主节点）确认的那部分。";
    unknown_writes: "Unknown writes", "Not answered in time: they may or may not have been done."; "结果未知的写入", "超时没有响应：可能已生效，也可能没有。";
    acked_writes: "Acknowledged writes", "The client was told that they are done."; "已确认的写入", "已告知客户端写入完成。";
    failed_writes: "Failed writes", "The client was told that they were not done."; "失败的写入", "已告知客户端写入未完成。";
    stale_reads: "Stale reads", "They missed a write that had been acknowledged before the read was issued."; "陈旧读", "没有读到在读请求发出之前就已确认的写入。";
    repeated_writes: "Applied twice", "Writes that were done a second time, because their clients had no answer and asked again."; "重复执行", "客户端没有得到响应而重试，使同一写入执行了两次。";
    stale_holders: "Stale owners", "How often a worker went on as master of a shard that the manager had already taken from it."; "过期归属", "分片已被管理器收回，工作节点却仍以主节点自居的次数。";
    served_reads: "Served reads", "Answered in time."; "成功的读", "及时得到响应的读请求。";
    failed_reads: "Failed reads", "Not answered, or answered with an error."; "失败的读", "没有响应，或返回错误的读请求。";
    mttf: "MTTF", "Mean time to failure: the mean time the service was up before it failed."; "平均无故障时间（MTTF）", "服务在发生故障之前平均正常运行的时长。";
    mttr: "MTTR", "Mean time to repair: the mean length of an outage that is over."; "MTTR", "平均修复时间：已结束的中断的平均时长。";
    mttr_failover: "MTTR (failovers)", "Mean time to repair, of failovers alone: the mean length of the outages that ended because another node took over. Repairs and planned changes are left out."; "MTTR（故障切换）", "只计故障切换的平均修复时间：由其他节点接替而结束的中断平均持续多久，不含维修和计划内切换。";
    mttr_repair: "MTTR (repairs)", "Mean time to repair: the mean length of the outages in which nobody took over. They ended when what was broken worked again."; "MTTR（维修）", "平均修复时间：没有节点接替、等故障本身排除才结束的中断平均持续多久。";
    mttr_planned: "MTTR (planned)", "The mean length of the outages that planned changes cost."; "MTTR（计划内）", "计划内切换造成的中断平均持续多久。";
    mtbf: "MTBF", "Mean time between failures: MTTF + MTTR. Many texts write MTBF where they mean the mean up time."; "平均故障间隔（MTBF）", "MTTF + MTTR。不少资料写的是 MTBF，指的却是平均无故障时间。";
    mttd: "MTTD", "Mean time to detect: the mean time from the fault to the suspicion."; "平均发现时间（MTTD）", "从故障到被怀疑的平均时长。";
    recovery_time: "Worst outage", "The achieved recovery time, to compare with the objective (RTO)."; "最长中断", "实际达到的恢复时间，与目标（RTO）对照。";
    data_loss: "Lost at worst", "The achieved loss: most writes lost by one failover, to compare with the objective (RPO)."; "最大丢失", "实际丢失：一次故障切换丢失的最多写入，与目标（RPO）对照。";
    budget: "Error budget", "The downtime that the objective still allows."; "错误预算", "目标所允许的剩余停机时间。";
    burn: "Burn rate", "How many times faster than allowed the budget is used up."; "消耗速率", "错误预算的消耗速度是允许速度的多少倍。";
    notice: "Until users noticed", "From the fault to the first request that failed."; "多久才有影响", "从故障发生到第一个请求失败。";

    // The phases of an outage, in order.
    detect: "Detect", "Until a standby suspects the master."; "发现", "直到备节点怀疑主节点失效。";
    decide: "Decide", "Until it is decided who becomes master, failed attempts included."; "决策", "直到决定由谁成为主节点，包括失败的尝试。";
    fence: "Fence", "Until the old master can no longer write."; "隔离", "直到旧主节点不能再写入。";
    promote: "Promote", "Until the new master has opened its log and takes writes."; "提升", "直到新主节点打开日志并接受写入。";
    redirect: "Redirect", "Until clients are routed to the new master."; "切换路由", "直到客户端的请求通向新主节点。";
    resume: "Resume", "Until a canary succeeds again."; "恢复服务", "直到探测重新成功。";
    repair: "Repair", "No promotion ended the outage: this is the time until the fault itself was gone."; "修复", "中断并非因提升而结束：这是故障本身消除所用的时间。";

    // The causes of an outage.
    cause_fault: "Fault", "Something broke."; "故障", "有部件发生了故障。";
    cause_planned: "Planned", "A switchover or other planned work."; "计划内", "计划切换或其他计划内的操作。";
    cause_overload: "Overload", "More requests than the nodes can serve."; "过载", "请求超出了节点的处理能力。";
    cause_false_alarm: "False alarm", "A healthy master was suspected and replaced."; "误报", "主节点本来健康，却受到怀疑并被替换。";
    cause_unknown: "Unknown", "No fault was active when it began."; "未知", "中断开始时没有已知的故障。";
}

/// Returns the label of the option `field`, whose parent in the scenario is `part`.
///
/// A label has its option's name without the unit: `heartbeat` for `heartbeat_us`. If that is ambiguous, it starts with
/// the parent's name: `stonith_delay`. A label with any other name lists its options after `of`.
pub fn option(lang: Lang, part: &str, field: &str) -> Option<Label> {
    let field = ["_us", "_ppm", "_permille", "_milli", "_ppb"]
        .iter()
        .find_map(|unit| field.strip_suffix(unit))
        .unwrap_or(field);
    let find = |name: &str| {
        let all = [Options::ALL, PoolOptions::ALL, ClusterOptions::ALL, ScheduleOptions::ALL];
        let (.., labels) = all
            .into_iter()
            .flatten()
            .find(|(own, options, _)| if options.is_empty() { *own == name } else { options.contains(&name) })?;
        Some(labels[usize::from(lang == Lang::Zh)])
    };
    find(&format!("{part}_{field}")).or_else(|| find(field))
}
