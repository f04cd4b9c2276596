//! What is broken in a configuration without any fault. `./dev fidelity defects` confirms rules with the real programs.

use ha_lab_engine::scenario::products::Product;

use crate::patch::LineEdit;
use crate::report::Place;

/// Something that the real program would refuse, ignore or turn into an outage.
#[derive(Clone, Debug, PartialEq)]
pub struct Defect {
    /// What is broken.
    pub kind: DefectKind,
    /// The product.
    pub product: &'static Product,
    /// The first line that has it.
    pub place: Place,
    /// A change to the files, as a unified diff with secrets masked. The changed files import without the defect.
    pub diff: Option<String>,
    pub(crate) fix: Vec<LineEdit>,
}

/// The kind of a [`Defect`]. The enum is exhaustive, so that a new variant doesn't compile until it has its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DefectKind {
    /// A container doesn't load the configuration that makes it a part of the system.
    NotConfigured,
    /// No Redis node replicates from another.
    NoReplica,
    /// Redis's master asks for a password, and this setting for it is missing.
    NoPassword(&'static str),
    /// A Sentinel monitors a host name without `resolve-hostnames`.
    HostName,
    /// HAProxy sends an HTTP check to the database's own port.
    CheckPort,
    /// Patroni's REST API can't answer HAProxy's check.
    CheckUnanswered,
    /// HAProxy doesn't check a node of a database.
    Unchecked,
    /// HAProxy expects HTTP from a database's clients.
    HttpMode,
    /// Nothing sends requests to a backend or an upstream.
    NoFrontend,
    /// This time of HAProxy is a small number without a unit.
    Milliseconds(&'static str),
    /// This timeout is too short for ordinary requests.
    ShortTimeout(&'static str),
    /// The program refuses a comment after a value.
    TrailingComment,
    /// A Sentinel directive names a master that isn't monitored.
    UnknownMaster,
    /// A Sentinel monitors two masters under one name.
    DuplicateMaster,
    /// A ZooKeeper ensemble lacks `initLimit` or `syncLimit`.
    NoLimits,
    /// etcd gets one setting both as a flag and as a variable.
    FlagAndVariable,
    /// etcd's election timeout is less than five heartbeats.
    ShortElectionTimeout,
    /// A member of etcd or ZooKeeper doesn't start, because the list of members lacks its name, its peer URL or its id.
    Unlisted {
        /// The setting that doesn't match the list.
        setting: &'static str,
        /// Whether the other members still are a majority.
        has_quorum: bool,
    },
    /// keepalived's nodes differ in this setting.
    PeersDiffer(&'static str),
    /// Strict mode makes keepalived drop the packets for the virtual IP.
    Strict,
    /// HAProxy's health check doesn't tell the master from the replicas.
    ReplicasPass,
    /// Redis has fewer replicas than `min-replicas-to-write`.
    TooFewReplicas,
    /// Patroni is paused.
    Paused,
    /// This setting keeps every replica from being promoted.
    NoCandidate(&'static str),
    /// The quorum is higher than the number of Sentinels.
    UnreachableQuorum,
    /// A tracked script is defined after the instance.
    ScriptAfterInstance,
    /// A tracked script is not defined.
    ScriptUndefined,
    /// The database has one node.
    OneNode,
    /// This many of that many machines have one address, and the rest can't serve without them.
    SharedHost(usize, usize),
    /// All containers are in one Compose file.
    OneComposeHost,
    /// All backends are on the load balancer's host.
    LocalBackends,
    /// Patroni discards its whole dynamic configuration, because this timing has a unit.
    TimingUnit(&'static str),
    /// Patroni ignores this setting, because its value has a unit.
    Unit(&'static str),
    /// Patroni ignores this setting outside `bootstrap.dcs`.
    Misplaced(&'static str),
    /// ZooKeeper ignores this setting, because its name is in the wrong case.
    WrongCase(&'static str),
    /// Every Sentinel monitors a loopback address.
    LocalMaster,
    /// The Kubernetes API server rejects this field.
    Rejected(&'static str, crate::Violation),
    /// A container has this configuration file, but its command doesn't load it.
    NotLoaded,
    /// The only load balancer is in front of a system that the lab simulates without it.
    OneProxy,
}

impl DefectKind {
    /// Whether the scenario has the defect too. Otherwise it runs as if the defect were fixed.
    pub fn is_simulated(self) -> bool {
        !self.rules_out_verdict()
            || matches!(
                self,
                Self::PeersDiffer("advert_int" | "auth_pass")
                    | Self::Paused
                    | Self::ShortTimeout(_)
                    | Self::NoCandidate("replica-priority")
                    | Self::Rejected(..)
                    | Self::ScriptAfterInstance
                    | Self::ScriptUndefined
            )
    }

    /// Whether the scenario runs as if the defect were fixed. A shared host is no such defect, since it stops nothing.
    pub fn is_assumed_fixed(self) -> bool {
        !self.is_simulated()
            && !matches!(self, Self::LocalMaster | Self::SharedHost(..) | Self::OneComposeHost | Self::LocalBackends)
    }

    /// Whether a system with the defect can't be called free of single points of failure.
    pub fn rules_out_verdict(self) -> bool {
        !matches!(
            self,
            Self::TimingUnit(_)
                | Self::Unit(_)
                | Self::Misplaced(_)
                | Self::WrongCase(_)
                | Self::NotLoaded
                | Self::Milliseconds(_)
        )
    }

    /// Whether a system with the defect can't serve requests or fail over, although its scenario can.
    pub(crate) fn prevents_recovery(self) -> bool {
        !self.is_simulated()
            && !matches!(
                self,
                Self::PeersDiffer(_)
                    | Self::Unlisted { has_quorum: true, .. }
                    | Self::SharedHost(..)
                    | Self::OneComposeHost
                    | Self::LocalBackends
                    | Self::LocalMaster
                    | Self::OneProxy
            )
    }
}

impl Defect {
    pub(crate) fn new(kind: DefectKind, product: &'static Product, place: Place) -> Self {
        Self { kind, product, place, diff: None, fix: Vec::new() }
    }
}
