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
            Self::NoMajority => words!(lang, "waiting for a majority", "等待多数派恢复"),
            Self::NoNode => words!(lang, "waiting for a restart", "等待节点重启"),
            Self::NoSuccessor => words!(lang, "waiting for an eligible node", "等待可接管的节点"),
            Self::NoRouter => words!(lang, "waiting for a restart", "等待入口恢复"),
            Self::NoStorage => words!(lang, "waiting for the storage", "等待存储恢复"),
            Self::Network => words!(lang, "waiting for the network", "等待网络恢复"),
        }
    }

    #[rustfmt::skip]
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
        }
    }
}
