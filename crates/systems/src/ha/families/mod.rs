//! The list of the families of systems. Each has a folder here, with its processes, messages and options.
//!
//! Families combine: a service has a database, and a master can hold its lease at an ensemble. Master-standby is a part of every
//! system, because it has the clients and the routers. The page fetches the others [on demand](crate::on_demand!).

pub mod cluster;
pub mod kubernetes;
pub mod master_standby;
pub mod multi_writer;
pub mod paper_raft;
pub mod service;

use std::any::Any;
use std::rc::Rc;

use ha_lab_sim::MachineId;

use super::config::{Config, Router};
use super::decision::Decision;
use super::message::{Brief, Message};
use super::note::Note;
use super::shape::{Decider, Shape};
use super::topic::Purpose;
use super::{Durable, Node, Program, Write, client, fencing, router, sentinel, storage};

/// A family besides master-standby.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Family {
    /// The Raft of the paper, whose steps you take by hand.
    PaperRaft,
    /// Kubernetes, which runs a service's app servers.
    Kubernetes,
    /// Raft and Zab ensembles, and the workers whose shards they assign.
    Cluster,
    /// Pools of stateless workers, and the tiers of a service.
    Service,
    /// Several masters, or none.
    MultiWriter,
}

impl Family {
    /// All families. Where several have an answer, that of the first counts.
    pub const ALL: [Self; 5] = [Self::PaperRaft, Self::Kubernetes, Self::Cluster, Self::Service, Self::MultiWriter];
}

/// The kind of system: what runs on the machines of [`Part::Data`](super::Part::Data).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "a run has only one")]
pub enum SystemKind {
    /// A master and its standbys, or a master alone.
    MasterStandby,
    /// The members of a manager ensemble, which hold the client data themselves. Of [`Config::nodes`], only the service
    /// times apply.
    Ensemble(cluster::manager::EnsembleConfig),
    /// Stateless workers behind a balancer. [`Config::nodes`] doesn't apply.
    Pool(service::pool::PoolConfig),
    /// Workers that hold the data in shards, and a manager ensemble that says which worker owns which shard. With one
    /// shard it is a master with its standbys under the manager's lease.
    Cluster(cluster::manager::ClusterConfig),
    /// No data system: a service's app servers answer by themselves.
    Stateless,
    /// The Raft of the paper, without clients. [`Config::nodes`] doesn't apply.
    PaperRaft(std::sync::Arc<paper_raft::PaperRaft>),
    /// Several masters, or none. Of [`Config::nodes`], only the service times apply.
    MultiWriter(multi_writer::Options),
}

impl Config {
    /// Returns the system's general properties.
    pub fn shape(&self) -> Shape {
        match &self.system {
            SystemKind::MasterStandby if self.layout.data.len() < 2 => master_standby::shape(Decider::Nobody),
            SystemKind::MasterStandby => master_standby::shape(Decider::from(&self.nodes.decision)),
            SystemKind::Ensemble(_) => cluster::manager::ENSEMBLE,
            SystemKind::PaperRaft(_) => paper_raft::SHAPE,
            SystemKind::MultiWriter(_) => multi_writer::SHAPE,
            SystemKind::Pool(_) | SystemKind::Stateless => service::pool::SHAPE,
            SystemKind::Cluster(_) if self.router == Router::Balancer => cluster::shards::SHAPE,
            SystemKind::Cluster(_) => master_standby::shape(Decider::Manager),
        }
    }

    /// Whether timers expire and messages arrive only when the user says so.
    pub fn is_by_hand(&self) -> bool {
        self.paper_raft().is_some_and(|raft| raft.by_hand)
    }

    /// Returns the families that the system has besides master-standby, in the order of [`Family::ALL`].
    pub fn families(&self) -> impl Iterator<Item = Family> {
        Family::ALL.into_iter().filter(|family| match family {
            Family::PaperRaft => self.paper_raft().is_some(),
            Family::Kubernetes => self.kubernetes().is_some(),
            Family::Cluster => self.ensemble().is_some(),
            Family::Service => self.has_tiers(),
            Family::MultiWriter => self.multi_writer().is_some(),
        })
    }
}

/// A machine whose process is about to start.
#[derive(Clone, Copy)]
pub struct Boot<'a> {
    /// The system's configuration.
    pub config: &'a Rc<Config>,
    /// The machine.
    pub machine: MachineId,
    /// What is on its disk.
    pub durable: &'a Durable,
    /// Whether it starts for the first time.
    pub first: bool,
}

/// A family's processes.
pub trait Processes: Sync {
    /// Returns a machine's process, if the machine is one of the family's.
    fn boot(&self, boot: Boot<'_>) -> Option<Box<dyn Program>>;

    /// Writes what the family keeps on a machine's disk before its first start.
    fn provision(&self, _config: &Rc<Config>, _machine: MachineId, _disk: &mut Durable) {}
}

crate::on_demand! {
    fn processes(family: Family) -> &'static dyn Processes = |family| match family {
        Family::PaperRaft => &paper_raft::Servers,
        Family::Kubernetes => &kubernetes::Components,
        Family::Cluster => &cluster::Machines,
        Family::Service => &service::Tiers,
        Family::MultiWriter => &multi_writer::Nodes,
    };
    pub(super) fn update_store(store: &mut Rc<multi_writer::Store>, update: &multi_writer::Update) = multi_writer::write_to_disk;
    pub(super) fn update_member(disk: &mut cluster::manager::MemberDisk, write: Write) = cluster::manager::MemberDisk::apply;
    pub(super) fn first_holders(config: &Config, shard: u8) -> u8 =
        |config, shard| cluster::manager::registry::Registry::cold(config).shards()[usize::from(shard)].holders;
    fn popularity(config: &Config, cache: service::CacheConfig) -> service::Popularity = service::Popularity::new;
}

/// Returns the processes of a system's families, with master-standby last.
pub(super) fn of_system(config: &Config) -> impl Iterator<Item = &'static dyn Processes> {
    config.families().map(processes).chain([&master_standby::Machines as _])
}

/// A family's own type of message.
pub(super) trait OwnMessage {
    /// Returns its summary for the trace.
    fn brief(&self) -> Brief;

    /// Returns its topic, and whether it is an answer.
    fn topic(&self) -> Purpose;

    /// Returns a key, if the message is a context that a caller keeps, and sends back before it writes that key.
    fn context_of(&self) -> Option<u8> {
        None
    }
}

/// A family's own type of note.
pub(super) trait OwnNote {
    /// Whether it is a key event, which is also a turn in the run's summary.
    fn is_key(&self) -> bool {
        true
    }

    /// Returns the decision that it records, unless that is none, or takes a report from its process.
    fn decision(&self) -> Option<Decision> {
        None
    }
}

/// A pattern for the messages that have a family's own type.
#[macro_export]
macro_rules! own_message {
    () => {
        $crate::ha::message::Message::Raft(_)
            | $crate::ha::message::Message::Zab(_)
            | $crate::ha::message::Message::Registry(_)
            | $crate::ha::message::Message::Kubernetes(_)
            | $crate::ha::message::Message::PaperRaft(_)
            | $crate::ha::message::Message::MultiWriter(_)
    };
}

/// A pattern for the timers that only their family has words for.
#[macro_export]
macro_rules! own_timer {
    () => {
        $crate::ha::message::Timer::MultiWriter(_)
    };
}

/// A pattern for the notes that have a family's own type.
#[macro_export]
macro_rules! own_note {
    () => {
        $crate::ha::note::Note::Raft(_)
            | $crate::ha::note::Note::Zab(_)
            | $crate::ha::note::Note::Registry(_)
            | $crate::ha::note::Note::Service(_)
            | $crate::ha::note::Note::Kubernetes(_)
            | $crate::ha::note::Note::PaperRaft(_)
            | $crate::ha::note::Note::MultiWriter(_)
    };
}

impl Message {
    /// Returns the contents of an [`own_message!`].
    #[inline(always)]
    pub(super) fn own(&self) -> &dyn OwnMessage {
        match self {
            Self::Raft(own) => own,
            Self::Zab(own) => own,
            Self::Registry(own) => &**own,
            Self::MultiWriter(own) => &**own,
            Self::Kubernetes(own) => own,
            Self::PaperRaft(own) => own,
            _ => unreachable!("it isn't a family's own"),
        }
    }
}

impl Note {
    /// Returns the contents of an [`own_note!`].
    #[inline(always)]
    pub(super) fn own(&self) -> &dyn OwnNote {
        match self {
            Self::Raft(own) => own,
            Self::Zab(own) => own,
            Self::Registry(own) => own,
            Self::Service(own) => own,
            Self::MultiWriter(own) => own,
            Self::Kubernetes(own) => own,
            Self::PaperRaft(own) => own,
            _ => unreachable!("it isn't a family's own"),
        }
    }
}

/// A type in the list of programs below.
pub trait Listed: Any {
    /// Returns a copy.
    fn boxed_clone(&self) -> Box<dyn Program>;
}

/// Implements [`Listed`], and defines `Typed`.
macro_rules! programs {
    ($($name:ident($program:ty),)+) => {
        $(impl Listed for $program {
            fn boxed_clone(&self) -> Box<dyn Program> {
                Box::new(self.clone())
            }
        })+

        /// A program with its type, for tests that compare, hash or print it. As methods of [`Program`], those would all be
        /// linked into the page.
        #[derive(Debug, PartialEq, Eq, Hash)]
        pub(super) enum Typed<'a> {
            $($name(&'a $program),)+
        }

        impl<'a> Typed<'a> {
            pub(super) fn of(node: &'a Node) -> Option<Self> {
                None$(.or_else(|| node.get().map(Self::$name)))+
            }
        }
    };
}

programs! {
    Client(client::Client),
    Proxy(router::Proxy),
    Dns(router::Dns),
    Data(master_standby::DataNode),
    Witness(super::Witness),
    Fencer(fencing::Fencer),
    Operator(fencing::Operator),
    Storage(storage::Storage),
    Sentinel(sentinel::Sentinel),
    Member(cluster::manager::Member),
    Holder(cluster::shards::Worker),
    Gateway(cluster::shards::Gateway),
    Worker(service::pool::Worker),
    Balancer(service::pool::Balancer),
    App(service::App),
    Cache(service::Cache),
    Kubelet(kubernetes::Kubelet),
    ControlPlane(kubernetes::ControlPlane),
    PaperRaft(paper_raft::Process),
    Master(multi_writer::master::Master),
    Peer(multi_writer::leaderless::Peer),
}
