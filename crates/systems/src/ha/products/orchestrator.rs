//! orchestrator needs no majority: it recovers `DeadMasterAndSomeReplicas` like `DeadMaster` (`topology_recovery.go`).
//!
//! It isn't a machine of its own here, so the proxy's health checks stand in for its view of which nodes are reachable.
//!
//! It promotes the replica that has applied the most, and then resets that one's relay log (`instance_topology.go`:
//! `sortedReplicasDataCenterHint`; `topology_recovery.go`: `checkAndRecoverDeadMaster`).
//!
//! [`mysql`](super::mysql) has the rules that it shares with MHA.

use ha_lab_sim::{LocalTime, MachineId, Micros, Outbox};

use super::mysql::topology::is_replaced;
use crate::ha::config::{Config, Router};
use crate::ha::master_standby::DataNode;
use crate::ha::message::{InSync, Message};
use crate::ha::parts::durable::Durable;
use crate::ha::product::ProductKind;
use crate::ha::system::Ha;
use crate::ha::wait::{Goal, Wait};

/// `InstanceBulkOperationsWaitTimeoutSeconds`: how long the replicas may apply their relay logs before they are compared.
const APPLY_WAIT_US: Micros = 10_000_000;

/// The nodes that orchestrator reaches if they aren't a majority, as a bit set, and when that report expires.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Report(Option<(u8, LocalTime)>);

impl Report {
    /// Returns the state of a node that has just started, if orchestrator monitors it.
    pub(in crate::ha::products) fn start(config: &Config, _: &Durable) -> Option<Self> {
        config.runs(ProductKind::Orchestrator).then(Self::default)
    }
}

/// Returns the nodes that all have to agree to a failover, in place of a majority.
pub(crate) fn reachable(server: &DataNode) -> Option<u8> {
    server.product.get::<Report>()?.0.map(|(nodes, _)| nodes)
}

/// Forgets the report if it has expired.
pub(crate) fn expire(server: &mut DataNode, now: LocalTime) {
    if let Some(Report(report)) = server.product.get_mut() {
        report.take_if(|(_, until)| *until < now);
    }
}

/// Replaces the report.
pub(crate) fn set_report(server: &mut DataNode, report: Report) {
    if let Some(own) = server.product.get_mut() {
        *own = report;
    }
}

/// Tells a data node which nodes are `up`, if a majority would keep them from replacing the master.
pub(crate) fn report_reachable(config: &Config, node: usize, up: u8, out: &mut Outbox<Ha>) {
    let votes = up.count_ones() as usize + usize::from(config.layout.witness.is_some());
    if config.runs(ProductKind::Orchestrator) && up >> node & 1 == 1 && votes < config.layout.majority() {
        let set = InSync { members: up, ..InSync::default() };
        out.datagram(config.layout.data[node], Message::SetInSync { epoch: 0, set });
    }
}

/// Stores a message if it is such a report, and returns whether it was.
pub(crate) fn takes_report(server: &mut DataNode, now: LocalTime, from: MachineId, body: &Message) -> bool {
    expire(server, now);
    let (Message::SetInSync { set, .. }, Router::Proxy(proxy)) = (body, &server.config.router) else { return false };
    let is_report =
        server.config.rejoins_by_hand() && !is_replaced(server) && server.config.layout.proxies.contains(&from);
    if is_report {
        let until = now.after(2 * proxy.check_us + proxy.check_timeout_us);
        set_report(server, Report(Some((set.members, until))));
    }
    is_report
}

/// Returns the wait for a report, which replaces the votes of a majority.
pub(crate) fn wait_for_report(server: &DataNode) -> Wait {
    let layout = &server.config.layout;
    let is_awaited = server.config.runs(ProductKind::Orchestrator) && reachable(server).is_none();
    let report = Wait::answers(1, layout.proxies.iter().copied(), Goal::Promote(server.me));
    let are_few = Wait::answers(layout.majority() - 1, server.other_voters(), Goal::Reply).fails();
    Wait::each([are_few, report]).possible_if(is_awaited)
}

/// Fixes the position that counts in this failover: what the replica has applied after orchestrator's wait. It waits neither for
/// a delayed replica, nor for the only one.
pub(crate) fn limit_replay(server: &mut DataNode, now: LocalTime) {
    if server.config.runs(ProductKind::Orchestrator) && server.applied_index() < server.log.last_index() {
        let is_awaited = server.config.layout.data.len() > 2 && server.config.nodes.apply.delay_us(server.index) == 0;
        let until = now.after(APPLY_WAIT_US);
        let steps = server.apply_forecast(now).take_while(|(at, _)| is_awaited && *at <= until);
        server.applier.cutoff = Some(steps.last().map_or(server.applied_index(), |(_, applied)| applied));
    }
}

/// Whether a promotion discards what the replica hasn't applied after that wait.
pub(crate) fn promotion_discards_unapplied(server: &DataNode) -> bool {
    !server.config.monitor().is_some_and(|monitor| monitor.waits_for_replay)
}
