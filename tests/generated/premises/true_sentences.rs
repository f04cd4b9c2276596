//! True sentences for the rules that no caption or phase of the other runs reaches, to show that those rules can hold.

use ha_lab_engine::explain::chain::End;
use ha_lab_engine::explain::{
    ClusterState as K, Condition as C, Reason as R, Shortage, Situation as S, Strain, WaitPhase as P,
};
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::wait::Holdback;
use ha_lab_text::data::PartitionNews;

use super::judge::Sentence;
use super::planted::{Row, node, sentences};

const NO_PREEMPTION: &str = "
load_balancers: {product: haproxy, nodes: [lb1, lb2], keepalived: {priority: [101, 100], nopreempt: true, vrrp_script: {weight: -20}}}
database: 1
events: [5s: kill haproxy on lb1]";
const NO_SCRIPT: &str = "
load_balancers: {product: haproxy, nodes: [lb1, lb2], keepalived: {track_script: false}}
database: 1
events: [5s: kill haproxy on lb1]";
const POD_EVICTION: &str = "
kubernetes: {nodes: 3, node-monitor-grace-period: 3s, node-monitor-period: 500ms, nodeLeaseDurationSeconds: 2}
app: {replicas: 3, startup: 6s, tolerationSeconds: 4, readinessProbe: {periodSeconds: 1}}
load: 2/s
events: [1s: kill node-1]";
const ALL_NODES_DEAD: &str = "
kubernetes: {nodes: 2, node-monitor-grace-period: 3s, node-monitor-period: 500ms, nodeLeaseDurationSeconds: 2}
app: {replicas: 2}
load: 2/s
events: [1s: kill node-1 node-2]";
const ONLY_NODE_DRAINED: &str = "kubernetes: {nodes: 1}\napp: {replicas: 2}\nload: 2/s\nevents: [1s: drain node-1]";
const CRASHING_RELEASE: &str = "
kubernetes: {nodes: 3}
app: {replicas: 3, readinessProbe: {periodSeconds: 1}}
load: 2/s
events: [1s: rollout crashing]";
const RECREATION: &str = "
kubernetes: {nodes: 3}
app: {replicas: 3, strategy: Recreate, startup: 6s, readinessProbe: on}
load: 2/s
events: [1s: rollout]";
const READ_ONLY_APPS: &str = "
app: {nodes: 1, database: {timeout: 300ms}, fallbacks: {read_only: 2s}}
database: 1
load: 20/s
events: [1s: kill A]";
const LARGE_EVICTION: &str = "
kubernetes: {nodes: 2, node-monitor-grace-period: 3s, node-monitor-period: 500ms, nodeLeaseDurationSeconds: 2}
app: {replicas: 9, tolerationSeconds: 0}
load: 2/s
events: [1s: kill node-1]";
const SLOW_APPS: &str =
    "load_balancers: {nodes: 1, timeout: 300ms, check: off}\napp: {nodes: 1, service_time: 1s}\ndatabase: 1\nload: 5/s";
const ISOLATED_ZONE: &str = "
global_balancer: on
load_balancers: 2
app: 2
zones: [[lb-1, app-1], [lb-2, app-2]]
load: 2/s
events: [1s: isolate zone-1, 1s: move traffic to zone-2]";
const CUT_ZONES: &str =
    "load_balancers: 2\napp: 2\nzones: [[lb-1, app-1], [lb-2, app-2]]\nevents: [1s: cut zone-1 zone-2]";
const DEAD_DEPENDENCY: &str =
    "app: 2\ndatabase: 1\ndependency: {share: 100%}\nload: 20/s\nevents: [1s: kill dependency]";
const UNPROBED_ROLLOUT: &str =
    "kubernetes: {nodes: 3}\napp: {replicas: 3, startup: 9s}\nload: 2/s\nevents: [1s: rollout]";
const BROKEN_PROGRAM: &str =
    "database:\n  nodes: 2\n  script: |\n    fn on_tick() { if me == \"B\" { this.a.b.c(); } }";
const REFUSING_PROGRAM: &str = "database:\n  nodes: 2\n  script: |\n    fn may_serve() { false }";

#[rustfmt::skip]
pub const TRUE_SENTENCES: &[Row] = &[
    ("database: {product: mha, nodes: 3}\nevents: [1s: kill C, 2s: kill A]", 30_000, |layout| sentences![
        Shortage::Replicas, Shortage::Unknown, Shortage::Route(layout.clients[0], layout.data[0]),
        S::Held(layout.data[1], Hold::DeadReplica(layout.data[2])),
    ]),
    ("database: {product: leaderless}\nevents: [1s: kill B C]", 1_200, |layout| sentences![Shortage::Quorum(layout.data[0])]),
    ("database: 3\nevents: [1s: kill B C]", 1_200, |layout| sentences![Shortage::Copies(layout.data[0])]),
    ("database: 3\nevents: [1s: kill A B, 5s: promote C]", 5_001, |layout| sentences![Shortage::Votes, S::PromotingByHand(layout.data[2])]),
    ("database: 3\nevents: [1s: stop A]", 1_001, |_| sentences![P::Shutdown]),
    ("database: 3\nnetwork: {loss: 5%}", 5_000, |_| sentences![R::PacketLoss(50_000)]),
    ("database: {nodes: 2, replication: {mode: shared_storage}}\nevents: [1s: kill storage]", 2_000, |_| sentences![P::NoStorage]),
    ("database: {product: redis-sentinel}\nevents: [1s: kill sentinel-1 sentinel-2]", 2_000, |_| sentences![Shortage::Sentinels]),
    ("database: {product: patroni}\nevents: [1s: isolate etcd-1, 1s: kill etcd-2]", 2_000, |layout| sentences![
        Shortage::Manager, R::ManagerPartitioned, R::CannotRenew(vec![layout.data[0]], Vec::new(), None),
    ]),
    ("split-brain", 20_000, |layout| sentences![PartitionNews::Unreachable(layout.data[1])]),
    ("split-brain", 30_000, |layout| sentences![PartitionNews::SteppedDown(layout.data[0], layout.data[1])]),
    ("split-votes", 17_000, |_| sentences![P::RepeatedElections]),
    ("slow-replay", 22_000, |layout| sentences![S::Replaying { node: layout.data[1], writes: 9, takes_us: 13_339_299 }, P::Replay]),
    ("apply-lag", 14_000, |_| sentences![P::Apply]),
    ("fence-race", 45_000, |_| sentences![P::FenceLoop]),
    (BROKEN_PROGRAM, 2_000, |layout| sentences![R::ScriptFailed(layout.data[1])]),
    (REFUSING_PROGRAM, 2_000, |layout| sentences![R::ScriptRefuses(layout.data[0], None), P::Script]),
    ("overload", 16_000, |layout| sentences![End::Load(layout.data[0]), Strain::LongQueues(layout.data.clone())]),
    (SLOW_APPS, 3_000, |layout| sentences![R::ShortTimeout(layout.entry_points()[0], 300_000)]),
    (READ_ONLY_APPS, 5_000, |_| sentences![P::ReadOnly]),
    ("retry-storm", 12_000, |_| sentences![P::Database]),
    ("vip-weight-too-small", 11_000, |layout| sentences![C::ProgramDown(layout.entry_points()[0])]),
    ("vip-weight-too-small", 11_000, |layout| sentences![(layout.entry_points()[1], Holdback::SmallWeight(layout.entry_points()[0]))]),
    (NO_PREEMPTION, 9_000, |layout| sentences![(layout.data[0], Holdback::NoPreempt(layout.entry_points()[1]))]),
    (NO_SCRIPT, 9_000, |layout| sentences![(layout.data[0], Holdback::NoScript(layout.entry_points()[0]))]),
    ("database: {product: kafka, replication.factor: 1}", 3_000, |layout| sentences![(layout.data[1], Holdback::NoReplica)]),
    ("database: {product: patroni}", 9_000, |layout| sentences![(layout.data[1], Holdback::Renewed(layout.data[0]))]),
    (ISOLATED_ZONE, 12_000, |_| sentences![C::ZonesCutOff { zones: vec![0], is_minority: false }, C::TrafficMoved(1)]),
    (CUT_ZONES, 5_000, |_| sentences![C::ZonesCut { zones: [0, 1], minority: [false; 2] }]),
    (DEAD_DEPENDENCY, 5_000, |_| sentences![C::DependencyFails, P::Dependency]),
    (UNPROBED_ROLLOUT, 4_000, |_| sentences![K::ReadyTooEarly]),
    (POD_EVICTION, 6_500, |_| sentences![P::Toleration]),
    (POD_EVICTION, 11_000, |layout| sentences![K::Starting(Some(node(layout, 0)))]),
    (POD_EVICTION, 20_000, |layout| sentences![K::Replaced(node(layout, 0))]),
    (ALL_NODES_DEAD, 8_000, |_| sentences![K::EvictionsPaused, P::NoApp]),
    (ONLY_NODE_DRAINED, 3_000, |_| sentences![R::Pending { pods: 2, why: None }, P::Scheduling]),
    (CRASHING_RELEASE, 20_000, |_| sentences![K::CrashLoop(2, false), K::RolloutStuck(2), P::CrashLoop]),
    (RECREATION, 1_100, |_| sentences![K::Recreating]),
    (LARGE_EVICTION, 8_000, |layout| sentences![K::OutOfSlots, R::SimulatorLimit(layout.service.control_plane.unwrap(), Limit::Pods)]),
];
