//! The reasons an action can't be applied to a running system.

use super::action::Target;
use super::problems::Problem;

/// The reason an action can't be applied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ActionError {
    /// There is no such machine.
    #[error("this system has no {0:?}")]
    NoSuchMachine(Target),
    /// No machine currently has the role.
    #[error("nobody is {0:?} now")]
    NobodyIs(Target),
    /// The action requires a data node.
    #[error("{0:?} is not a data node")]
    NotADataNode(Target),
    /// No process is running on the target.
    #[error("nothing runs on {0:?}: start it first")]
    NotRunning(Target),
    /// The run has reached its limit of user actions.
    #[error("{0} actions by hand are the most that one run keeps: undo some, or start again")]
    TooMany(usize),
    /// The system has its maximum number of data nodes.
    #[error("this system can't have more than {0} data nodes")]
    TooManyNodes(usize),
    /// A pool has neither master nor data.
    #[error("in a pool nobody is master, and nothing is stored")]
    Stateless,
    /// The action requires a load balancer.
    #[error("this system has no balancer")]
    NoBalancer,
    /// The target is already the master.
    #[error("{0:?} is master already")]
    IsMaster(Target),
    /// There is nothing to restore.
    #[error("{0:?} has no backup")]
    NoBackup(Target),
    /// The action needs standbys that apply a log.
    #[error("this system has no standby that applies a log")]
    NoApplier,
    /// The action would change nothing.
    #[error("nothing would change")]
    SoAlready,
    /// An ensemble elects its leader, so a member can't be promoted manually.
    #[error("the members elect their leader: crash it, or let it hand over")]
    MembersElect,
    /// The manager chooses the master, so a node can't be promoted manually.
    #[error("the manager decides who is master: take the master's claim from it, or hand over")]
    ManagerDecides,
    /// The target is already a member of the ensemble.
    #[error("{0:?} belongs to the ensemble: remove it first")]
    IsAMember(Target),
    /// The target is not a server of the ensemble.
    #[error("{0:?} is no server of the manager")]
    NotAServer(Target),
    /// The target can't form a new cluster: it has no data, or its protocol doesn't support that.
    #[error("{0:?} cannot go on alone: it has to be a server like etcd's that has not lost its disk")]
    CannotStandAlone(Target),
    /// The system has no manager.
    #[error("this system has no manager that workers could join")]
    NoManager,
    /// There is no such shard.
    #[error("this system has no shard {0}")]
    NoSuchShard(u8),
    /// The shard has an owner, so there is no data loss to accept.
    #[error("shard {0} has an owner: nothing of it is to be given up")]
    ShardHasOwner(u8),
    /// No registered worker can own the shard.
    #[error("no worker is registered that could own shard {0}")]
    NobodyToOwn(u8),
    /// There is no such zone.
    #[error("this system has no zone {0}")]
    NoSuchZone(u8),
    /// Both ends of the link are the same machine.
    #[error("both ends are the same machine")]
    SameMachine,
    /// A number is out of its range.
    #[error("{0}")]
    OutOfRange(Problem),
    /// A partition has two to four groups.
    #[error("a partition has two to four groups")]
    Groups,
    /// The target is not waiting for a timer that can be fired.
    #[error("{0:?} has no timer running")]
    NoTimer(Target),
    /// The message to drop is not in flight.
    #[error("no such message is in flight")]
    NoMessage,
    /// Patroni rejects a switchover or a manual failover.
    #[error("Patroni finds no candidate that may be promoted")]
    NoCandidate,
    /// The system can't have this many app servers.
    #[error("this system can't have more than {0} app servers")]
    TooManyApps(usize),
    /// No running load balancer is in front of the machines that are to be drained.
    #[error("no running load balancer sends requests to these machines")]
    NotBalanced,
    /// A write or read must come from a client group.
    #[error("{0:?} is not a client group")]
    NotAClient(Target),
    /// The run has reached its limit of writes, or of reads, of the user's own value.
    #[error("one run can have at most {0} writes and {0} reads of x")]
    TooManyOperations(u8),
    /// The action or its target doesn't suit Kubernetes.
    #[error("this action needs {0}")]
    Kubernetes(super::KubernetesRule),
    /// No pod has this name now.
    #[error("there is no pod {0:?} now")]
    NoSuchPod(Target),
    /// The user's program chooses the master.
    #[error("only the script can change the master")]
    ScriptDecides,
    /// A step of the paper's Raft can't be done.
    #[error("{0}")]
    Step(crate::families::StepError),
}
