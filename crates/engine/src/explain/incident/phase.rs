//! The phases into which an outage is split.

/// What the service waits for during a part of an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitPhase {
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
    /// The master's process is stopping, and has started no switchover.
    Shutdown,
    /// The old master is being fenced.
    Fencing,
    /// The nodes keep fencing each other.
    FenceLoop,
    /// The new master applies the writes that it had only received.
    Replay,
    /// Writes wait until a standby has applied them.
    Apply,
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
    /// For Kubernetes to mark a silent node as `NotReady`.
    NodeNotReady,
    /// For a change of the endpoints to reach the proxies.
    Endpoints,
    /// For the eviction of a failed node's pods.
    Toleration,
    /// For a node that can take a pod.
    Scheduling,
    /// For a new pod to start and become an endpoint.
    PodStart,
    /// For a pod that fails its requests to stop being ready.
    FailingPod,
    /// For the end of a crash loop.
    CrashLoop,
    /// For containers that a probe keeps restarting.
    Liveness,
    /// For running pods to pass their readiness probe.
    Readiness,
    /// For the Kubernetes control plane.
    ControlPlane,
    /// For a load balancer to use a server again.
    NoBackend,
    /// The state of the system shows no reason.
    Unknown,
    /// The user's program has no master that serves.
    Script,
    /// A machine or process that the writes need is starting.
    Restart,
}
