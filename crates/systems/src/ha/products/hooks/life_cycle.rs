//! The hooks for a data node's start, its inputs, and its orderly stop.

use ha_lab_sim::{Input, LocalTime, MachineId, Outbox};

use crate::ha::master_standby::DataNode;
use crate::ha::message::{Command, Message, Timer};
use crate::ha::products::{group_replication, mysql, orchestrator, redis};
use crate::ha::system::Ha;

/// Called at a start or a restart. Returns whether the product has given the node its role.
pub fn start(node: &mut DataNode, now: LocalTime, first: bool, out: &mut Outbox<Ha>) -> bool {
    redis::persistence::start_persistence(node, now, first, out);
    if !first {
        redis::psync::forget_offset(node);
    }
    if redis::has_sentinels(&node.config) && (!first || node.config.cold_start) {
        redis::role::start_under_sentinels(node, now, first, out);
        return true;
    }
    group_replication::start(node, now, first, out);
    false
}

/// Whether a node that has restarted asks for its role again at once, instead of waiting for a timeout.
pub(crate) fn resumes_after_restart(node: &DataNode) -> bool {
    mysql::monitor::resumes_as_source(node)
}

/// Called before the node handles an input. Returns whether a product has handled it instead.
pub(crate) fn takes_input(node: &mut DataNode, now: LocalTime, input: &Input<Ha>, out: &mut Outbox<Ha>) -> bool {
    match input {
        _ if group_replication::takes_input(node, now, input, out) => {}
        Input::Message { from, body, .. } => return takes_message(node, now, *from, body, out),
        Input::Opened { peer } => redis::shutdown::connection_opened(node, *peer),
        Input::Timer(Timer::Persist) => redis::persistence::persist_timer(node, now, out),
        Input::Timer(Timer::Silence) if redis::has_sentinels(&node.config) => {
            node.abort_resync();
            redis::role::link_lost(node, now);
            redis::psync::connection_ended(node, true);
        }
        Input::WriteFailed(ticket) if redis::persistence::is_saving_for_exit(node) => {
            redis::persistence::cancel_stop(node, *ticket, out);
        }
        Input::Command(Command::Join) => mysql::topology::rejoin(node, out),
        Input::Command(Command::Promote) if !node.is_managed() => {
            mysql::topology::rejoin(node, out);
            group_replication::bootstrap_group(node, now, out);
            return false;
        }
        _ => return false,
    }
    true
}

fn takes_message(node: &mut DataNode, now: LocalTime, from: MachineId, body: &Message, out: &mut Outbox<Ha>) -> bool {
    if redis::role::ignores_message(node, from, body) {
        if matches!(body, Message::Append { .. }) {
            node.explain_ignored_copy(from, out);
        }
        return true;
    }
    if orchestrator::takes_report(node, now, from, body) || mysql::topology::ignores_message(node, now, body, out) {
        return true;
    }
    match *body {
        Message::Sentinel(message) => redis::role::on_sentinel_message(node, now, from, message, out),
        Message::Cooldown { left_us } => mysql::monitor::block_failover(node, now.after(left_us), out),
        _ => return false,
    }
    true
}

/// Whether the node fails health checks although it works.
pub(crate) fn fails_checks(node: &DataNode) -> bool {
    mysql::topology::is_replaced(node)
}

/// Called when an orderly stop begins. Returns whether the product has set the stop's timer.
pub(crate) fn begins_stop(node: &mut DataNode, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
    if redis::shutdown::awaits_offsets(node) {
        redis::shutdown::await_offsets(node, now, out);
    } else if mysql::shutdown::has_dump_threads(node) {
        mysql::shutdown::await_dump_threads(node, now, out);
    } else {
        return false;
    }
    true
}

/// Called when the stop's timer fires. Returns whether the product has set it again.
pub(crate) fn extends_stop(node: &DataNode, now: LocalTime, out: &mut Outbox<Ha>) -> bool {
    redis::shutdown::awaits_offsets_again(node, now, out)
}

/// Whether a stop ends the clients' sessions at once.
pub(crate) fn stop_ends_sessions(node: &DataNode) -> bool {
    node.config.has_external_monitor() || group_replication::runs(&node.config) || node.config.agent().is_some()
}

/// Whether a stop has nothing left to wait for.
pub(crate) fn may_exit(node: &DataNode) -> Option<bool> {
    if node.config.has_external_monitor() {
        Some(!mysql::shutdown::has_dump_threads(node))
    } else if group_replication::runs(&node.config) {
        Some(group_replication::may_leave_group(node))
    } else {
        redis::shutdown::awaits_offsets(node).then_some(false)
    }
}

/// Called when the node is about to exit. Returns whether it has to wait for its disk first.
pub(crate) fn delays_exit(node: &mut DataNode, is_timer: bool, out: &mut Outbox<Ha>) -> bool {
    !redis::persistence::persist_at_exit(node, is_timer, out)
}

/// Whether the others get no announcement of a stop. Sentinels and external monitors only see their checks fail.
pub(crate) fn stops_unannounced(node: &DataNode, now: LocalTime) -> bool {
    redis::has_sentinels(&node.config)
        || node.config.monitor().is_some()
        || group_replication::lacks_group_majority(node, now)
}
