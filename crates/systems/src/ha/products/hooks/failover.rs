//! The hooks for a failover: suspicion, the election, and a change of master.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use crate::ha::config::Config;
use crate::ha::decision::Decision;
use crate::ha::master_standby::{Candidate, DataNode, Master};
pub(crate) use crate::ha::products::group_replication::election::{learned_end, wait_for_no_preferred_member};
pub use crate::ha::products::group_replication::expel_detection;
pub use crate::ha::products::mysql::monitor::deferral;
pub(crate) use crate::ha::products::mysql::monitor::defers;
pub(crate) use crate::ha::products::orchestrator::promotion_discards_unapplied;
pub(crate) use crate::ha::products::pacemaker::{dies_with_requester, until_fencing_us};
use crate::ha::products::patroni::postgresql;
pub(crate) use crate::ha::products::patroni::postgresql::{has_kept_lock, is_demoted, replaces_itself};
use crate::ha::products::{group_replication, kafka, mha, mysql, orchestrator, redis};
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Wait};

/// Called on a standby whose failure detector has timed out.
pub(crate) fn master_timed_out(node: &mut DataNode, now: LocalTime) {
    group_replication::expel_master(node);
    orchestrator::limit_replay(node, now);
}

/// Called on a standby that follows another master. MHA and orchestrator start both of its replication threads.
pub(crate) fn follows_new_master(node: &mut DataNode, out: &mut Outbox<Ha>) {
    if node.config.has_external_monitor() {
        node.end_pause(out);
    }
}

/// Whether a delayed standby still waits out its delay when it is promoted. MySQL does, and PostgreSQL doesn't.
pub(crate) fn promotion_keeps_delay(node: &DataNode) -> bool {
    node.config.has_external_monitor()
}

/// Called on a standby whose master has announced its stop.
pub fn master_stopped(node: &mut DataNode, master: usize) {
    group_replication::master_leaves_group(node, master);
}

/// Returns how much longer than usual a standby waits before its election.
pub(crate) fn election_delay_us(node: &DataNode) -> Micros {
    group_replication::view_change_us(node)
}

/// Called before each round of an election.
pub(crate) fn round_begins(node: &mut DataNode, now: LocalTime) {
    orchestrator::expire(node, now);
}

/// Returns the data nodes that vote, as a bit set, and how many votes an election needs.
pub fn electorate(node: &DataNode) -> Option<(u8, usize)> {
    let reachable = orchestrator::reachable(node);
    reachable.map(|nodes| (nodes, nodes.count_ones() as usize)).or_else(|| group_replication::electorate(node))
}

/// Whether a witness takes no part.
pub(crate) fn ignores_witness(node: &DataNode) -> bool {
    group_replication::runs(&node.config)
}

/// Whether a round goes on although it has a majority.
pub(crate) fn needs_more_votes(node: &DataNode, candidate: &Candidate) -> bool {
    mha::dead_replica(node, candidate).is_some()
}

/// Called when a round has failed. Returns whether no other follows.
pub(crate) fn aborts_failover(node: &mut DataNode, candidate: &Candidate, out: &mut Outbox<Ha>) -> bool {
    mha::aborts_failover(node, candidate, out)
}

/// Returns what a candidate can wait for instead of the votes of a majority.
pub(crate) fn wait_without_majority(node: &DataNode) -> Wait {
    orchestrator::wait_for_report(node)
}

/// Called on the winner of an automatic failover.
pub fn elected(node: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) {
    mysql::monitor::start_cooldown(node, now, out);
}

/// Called when a promotion begins. Returns how much longer than usual it takes.
pub(crate) fn delay_promotion_us(node: &mut DataNode, now: LocalTime) -> Micros {
    group_replication::join::delay_promotion_us(node, now)
}

/// Called when a manager has made the node the owner. Returns whether it needs no promotion.
pub(crate) fn resumes_as_master(node: &mut DataNode) -> bool {
    postgresql::resumes_as_primary(node)
}

/// Called when the node has become master.
pub fn became_master(node: &mut DataNode, out: &mut Outbox<Ha>) {
    group_replication::inherit_departure(node);
    kafka::isr::inherit_high_watermark(node);
    mysql::topology::set_may_follow(node, false);
    orchestrator::set_report(node, orchestrator::Report::default());
    postgresql::note_standby_names(node, out);
}

/// Whether the target of a switchover is ready.
pub(crate) fn may_hand_over(node: &DataNode, master: &Master, to: usize) -> Option<bool> {
    kafka::isr::may_hand_over(node, master, to)
}

/// Called on a master that has handed over.
pub fn handed_over(node: &mut DataNode) {
    mysql::topology::set_may_follow(node, true);
}

/// Returns what a standby waits for, if other machines choose the master and tell it.
pub(crate) fn wait_for_order(node: &DataNode) -> Option<Wait> {
    let sentinels = node.config.layout.sentinels.iter().copied();
    redis::has_sentinels(&node.config).then(|| Wait::answers(1, sentinels, Goal::Promote(node.me)))
}

/// Whether a standby answers the heartbeat of a master with an older epoch.
pub(crate) fn answers_old_masters(node: &DataNode) -> bool {
    redis::has_sentinels(&node.config)
}

/// Returns the real product's decision that a won vote stands in for. That product makes no attempt that fails.
pub(crate) fn promotion_behind_vote(node: &DataNode) -> Option<Decision> {
    node.config.has_external_monitor().then_some(Decision::MonitorPromotes { node: node.me })
}

/// Returns the decision that a master's silence leads to, if a product's rules have timed that silence.
pub(crate) fn decision_on_silence(config: &Config, master: MachineId) -> Option<Decision> {
    if config.has_external_monitor() {
        return Some(Decision::MonitorMisses { master });
    }
    config.monitor().map(|_| Decision::MissesHeartbeat)
}

/// Whether the product soon ends a pause of the applier by itself.
pub(crate) fn ends_pauses(node: &DataNode) -> bool {
    node.config.agent().is_some_and(|agent| !agent.pause)
}
