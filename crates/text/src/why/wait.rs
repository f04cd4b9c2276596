//! The names of the phases of an outage, and why each takes time.

use crate::Lang;

/// What the service waits for during a part of an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Wait {
    /// The standbys or Sentinels have not noticed the failure.
    Detection,
    /// No follower's election timeout has expired.
    ElectionTimeout,
    /// The old master's lease at the manager is still valid.
    LeaseExpiry,
    /// A load balancer still uses a failed node.
    HealthCheck,
    /// The master fails requests, but sends heartbeats.
    Undetected,
    /// The new master is being chosen.
    Election,
    /// An election had no winner.
    RepeatedElections,
    /// The operator has been paged.
    Operator,
    /// The system needs a command to recover.
    Manual,
    /// A monitor's rules hold the failover back.
    Monitor,
    /// The master is handing its role over.
    Handover,
    /// The old master is being fenced.
    Fencing,
    /// The nodes keep fencing each other.
    FenceLoop,
    /// The new master is starting its service.
    Promotion,
    /// Clients are still routed to the old master.
    Redirection,
    /// The first write is on its way.
    FirstWrite,
    /// The master waits for a replica that does not answer.
    Replica,
    /// Clients still use a failed proxy or load balancer.
    ClientTimeout,
    /// The queues are full.
    Overload,
    /// Bad data has reached every replica.
    Restore,
    /// Too few voters can reach each other.
    NoMajority,
    /// All nodes that have the data are down.
    NoNode,
    /// No running node may take over.
    NoSuccessor,
    /// All proxies or load balancers are down.
    NoRouter,
    /// The shared storage is down.
    NoStorage,
    /// The network is partitioned.
    Network,
    /// The fault itself has to be repaired.
    Repair,
    /// No machine holds the virtual IP.
    Vrrp,
    /// The virtual IP is on a machine whose service is down.
    VipStuck,
    /// The clients' ARP entry points to the wrong machine.
    StaleArp,
    /// DNS or the global balancer still uses a failed entry point.
    Ingress,
    /// Clients use a cached DNS answer.
    DnsTtl,
    /// All app servers are down.
    NoApp,
    /// Retries keep the app servers overloaded.
    RetryStorm,
    /// Cache misses overload the database.
    Stampede,
    /// Calls to the dependency tie up the workers.
    SlowDependency,
    /// Calls to the dependency fail.
    Dependency,
    /// Calls to the database tie up the workers.
    Database,
    /// A circuit breaker is open.
    Breaker,
    /// App servers reject writes.
    ReadOnly,
    /// A rate limit, a bulkhead or load shedding rejects requests.
    Limited,
    /// Requests that were in flight have to time out.
    InFlight,
    /// No majority is left outside a failed zone.
    ZoneMajority,
    /// A whole tier was in a failed zone.
    Zone,
}

impl Wait {
    /// Returns the phase's name, and a clause that says why it takes time.
    pub(super) fn describe(self, lang: Lang) -> (&'static str, &'static str) {
        (self.name(lang), self.reason(lang))
    }

    fn name(self, lang: Lang) -> &'static str {
        match self {
            Self::Detection | Self::ElectionTimeout | Self::HealthCheck => {
                words!(lang, "failure detection", "故障检测")
            }
            Self::LeaseExpiry => words!(lang, "waiting for the lease", "等待租约到期"),
            Self::Undetected | Self::Repair => words!(lang, "waiting for a repair", "等待修复"),
            Self::Election => words!(lang, "choosing a new master", "选主"),
            Self::RepeatedElections => words!(lang, "repeated elections", "反复选举"),
            Self::Operator => words!(lang, "waiting for the operator", "等待值班人员"),
            Self::Manual => words!(lang, "waiting for a manual command", "等待人工操作"),
            Self::Monitor => words!(lang, "waiting for the monitor", "等待监控程序放行"),
            Self::Handover => words!(lang, "the handover", "主节点交接"),
            Self::Fencing => words!(lang, "fencing", "隔离旧主节点"),
            Self::FenceLoop => words!(lang, "a fence loop", "互相隔离"),
            Self::Promotion => words!(lang, "promotion", "主节点启动"),
            Self::Redirection => words!(lang, "redirecting clients", "切换路由"),
            Self::FirstWrite => words!(lang, "the first write", "完成首次写入"),
            Self::Replica => words!(lang, "waiting for a replica", "等待副本确认"),
            Self::ClientTimeout => words!(lang, "waiting for client timeouts", "等待客户端超时"),
            Self::Overload => words!(lang, "overload", "应对过载"),
            Self::Restore => words!(lang, "waiting for a restore", "等待备份恢复"),
            Self::Zone => words!(lang, "waiting for the zone", "等待可用区恢复"),
            Self::InFlight => words!(lang, "waiting for timeouts", "等待请求超时"),
            Self::NoMajority | Self::ZoneMajority => words!(lang, "waiting for a majority", "等待多数派恢复"),
            Self::NoNode => words!(lang, "waiting for a restart", "等待节点重启"),
            Self::NoSuccessor => words!(lang, "waiting for an eligible node", "等待可接管的节点"),
            Self::NoRouter => words!(lang, "waiting for a restart", "等待入口恢复"),
            Self::NoStorage => words!(lang, "waiting for the storage", "等待存储恢复"),
            Self::Network => words!(lang, "waiting for the network", "等待网络恢复"),
            Self::Vrrp => words!(lang, "the VRRP timeout", "等待 VRRP 超时"),
            Self::VipStuck => words!(lang, "waiting for the virtual IP to move", "等待虚拟 IP 漂移"),
            Self::StaleArp => words!(lang, "a stale ARP entry", "等待 ARP 缓存过期"),
            Self::Ingress => words!(lang, "moving the traffic", "切换流量"),
            Self::DnsTtl => words!(lang, "waiting for the DNS TTL", "等待 DNS 缓存过期"),
            Self::NoApp => words!(lang, "waiting for a restart", "等待应用服务器恢复"),
            Self::RetryStorm => words!(lang, "a retry storm", "重试风暴"),
            Self::Stampede => words!(lang, "a cache stampede", "缓存失效后的回源"),
            Self::SlowDependency => words!(lang, "waiting for the dependency", "等待非核心依赖"),
            Self::Dependency => words!(lang, "waiting for the dependency", "等待非核心依赖恢复"),
            Self::Database => words!(lang, "waiting for the database", "等待数据库"),
            Self::Breaker => words!(lang, "an open circuit breaker", "熔断"),
            Self::ReadOnly => words!(lang, "read-only mode", "只读模式"),
            Self::Limited => words!(lang, "rejecting excess requests", "限流"),
        }
    }

    #[rustfmt::skip]
    #[expect(clippy::too_many_lines, reason = "a flat table with one clause for each wait")]
    fn reason(self, lang: Lang) -> &'static str {
        match self {
            Self::Detection => words!(lang,
                "the failure timeout has to run out, and it counts from the last heartbeat before the fault",
                "要等故障检测超时，而超时从故障前的最后一次心跳算起"),
            Self::ElectionTimeout => words!(lang,
                "followers start an election only after a whole timeout without hearing from the leader",
                "跟随者一直收不到领导者的消息，直到超时才会发起选举"),
            Self::LeaseExpiry => words!(lang,
                "no other node may take over until the old master's lease has expired",
                "旧主节点的租约到期之前，其他节点不能接管"),
            Self::HealthCheck => words!(lang,
                "the load balancer keeps sending requests to the failed node until it notices the failure",
                "负载均衡器发现故障之前，仍会把请求发给故障节点"),
            Self::Undetected => words!(lang,
                "the master still sends heartbeats, so the fault isn't detected and there is no failover",
                "主节点仍在发送心跳，故障检测不到，也就不会故障转移"),
            Self::Election => words!(lang,
                "the nodes exchange messages to agree on who takes over",
                "各节点要交换消息，才能确定由谁接管"),
            Self::RepeatedElections => words!(lang,
                "when no candidate gets a majority, the next election starts only after another timeout",
                "没有候选者获得多数票时，要再等一次超时才能重新选举"),
            Self::Operator => words!(lang,
                "failover is manual, so a person has to respond first",
                "故障转移需要人工确认，必须先等人响应"),
            Self::Manual => words!(lang,
                "the system can't recover from this fault by itself",
                "系统无法自动从这种故障中恢复"),
            Self::Monitor => words!(lang,
                "its rules delay the failover",
                "监控程序的规则推迟了故障转移"),
            Self::Handover => words!(lang,
                "the old master stops taking writes until its successor has all the data",
                "旧主节点先停止写入，等新主节点同步完全部数据"),
            Self::Fencing => words!(lang,
                "the new master waits until the old one can't write any more",
                "必须确认旧主节点无法再写入，新主节点才能上任"),
            Self::FenceLoop => words!(lang,
                "each node assumes that the other has failed, and cuts its power",
                "两个节点都认为对方已故障，于是互相断电"),
            Self::Promotion => words!(lang,
                "the new master has to start its service and recover its log before it takes writes",
                "新主节点要先启动服务并恢复日志，才能接受写入"),
            Self::Redirection => words!(lang,
                "the new master is ready, but requests still go to the old address",
                "新主节点已就绪，但请求仍发往旧地址"),
            Self::FirstWrite => words!(lang,
                "a request has to reach the new master, be replicated and be answered",
                "请求要先到达新主节点，完成复制后再返回"),
            Self::Replica => words!(lang,
                "the master is up, but can't acknowledge writes that its replicas haven't confirmed",
                "主节点正常，但副本没有确认，写入就无法完成"),
            Self::ClientTimeout => words!(lang,
                "clients switch to another proxy or load balancer only after a request has timed out",
                "请求超时之后，客户端才会改用另一个代理或负载均衡器"),
            Self::Overload => words!(lang,
                "requests and retries arrive faster than the nodes can serve them",
                "请求和重试的速度超过了节点的处理能力"),
            Self::Restore => words!(lang,
                "the bad data has been replicated, so only a backup helps",
                "坏数据已复制到各个副本，只能用备份恢复"),
            Self::NoMajority => words!(lang,
                "too few voters are up and connected to choose a master or commit a change",
                "存活且互通的投票节点不足多数，无法选主或提交变更"),
            Self::NoNode => words!(lang,
                "every node that could serve these requests is down",
                "能处理这些请求的节点全部宕机"),
            Self::NoSuccessor => words!(lang,
                "none of the running nodes may take over",
                "存活的节点都不具备接管的条件"),
            Self::NoRouter => words!(lang,
                "every proxy or load balancer is down, so requests can't reach the nodes",
                "代理或负载均衡器全部宕机，请求到不了节点"),
            Self::NoStorage => words!(lang,
                "the shared storage is a single point of failure",
                "共享存储是单点，它宕机后所有节点都无法服务"),
            Self::Network => words!(lang,
                "some clients can't reach a master that is able to commit their writes",
                "部分客户端连不上能够提交写入的主节点"),
            Self::Repair => words!(lang,
                "failover doesn't help until the fault itself is repaired",
                "故障本身排除之前，故障转移也无济于事"),
            Self::Vrrp => words!(lang,
                "a backup takes the virtual IP only when its timer for advertisements has expired",
                "备用节点要等通告定时器超时，才会接管虚拟 IP"),
            Self::VipStuck => words!(lang,
                "keepalived keeps the virtual IP unless a tracked script finds the service down and lowers the priority enough",
                "检测脚本没有发现服务退出、或优先级降得不够时，keepalived 不会让出虚拟 IP"),
            Self::StaleArp => words!(lang,
                "the machine that kept the virtual IP hasn't announced it again, so clients send to the other one",
                "留住虚拟 IP 的机器没有重新发送免费 ARP，客户端仍把请求发给另一台"),
            Self::Ingress => words!(lang,
                "the ingress uses the failed machines until a health check or the operator takes them out",
                "在健康检查或运维人员摘除之前，流量入口仍会使用故障机器"),
            Self::DnsTtl => words!(lang,
                "DNS has switched, but clients keep the old answer until its TTL expires",
                "DNS 已切换，但客户端在 TTL 到期前仍使用旧地址"),
            Self::NoApp => words!(lang,
                "every app server is down",
                "应用服务器全部宕机"),
            Self::RetryStorm => words!(lang,
                "the app servers work on requests that have already timed out, and each timeout brings a retry",
                "应用服务器忙于处理已经超时的请求，而每次超时又带来一次重试"),
            Self::Stampede => words!(lang,
                "more reads miss the cache than the database can serve",
                "未命中缓存的读请求太多，数据库处理不过来"),
            Self::SlowDependency => words!(lang,
                "each slow call keeps a worker thread busy, so other requests find none",
                "每个慢调用都占着一个工作线程，其他请求无线程可用"),
            Self::Dependency => words!(lang,
                "a request fails when its call to the dependency does",
                "对非核心依赖的调用一失败，整个请求就失败"),
            Self::Database => words!(lang,
                "calls to the database take so long that they tie up the worker threads and connections",
                "数据库调用太慢，占满了工作线程和连接"),
            Self::Breaker => words!(lang,
                "the breaker rejects calls until its wait is over and trial calls succeed",
                "等待结束且试探请求成功之前，熔断器会拒绝调用"),
            Self::ReadOnly => words!(lang,
                "after a failed write, an app server rejects writes for a while",
                "写入失败后，应用服务器会在一段时间内拒绝写请求"),
            Self::InFlight => words!(lang,
                "requests that were on their way are lost, and fail when they time out",
                "正在传输或处理的请求已丢失，要等到超时才会失败"),
            Self::Zone => words!(lang,
                "every machine of a tier is in a zone that has failed",
                "某一层的机器全部位于故障的可用区"),
            Self::ZoneMajority => words!(lang,
                "too many of the voters are in the zones that are down or cut off",
                "宕机或失联的可用区里投票节点太多，剩下的不足多数"),
            Self::Limited => words!(lang,
                "some requests are rejected on purpose, so that the others succeed",
                "主动拒绝一部分请求，以保证其余请求成功"),
        }
    }
}
