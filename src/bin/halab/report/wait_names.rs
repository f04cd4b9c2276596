//! The names of timers and rules in JSON. Programs rely on them, so they don't follow the Rust names.

use ha_lab_engine::explain::chain::End;
use ha_lab_systems::ha::patroni::Ineligible;
use ha_lab_systems::ha::product::Hold;
use ha_lab_systems::ha::wait::{Holdback, Rule, Timeout};

pub(super) fn of_end(end: End) -> Option<&'static str> {
    match end {
        End::Timer(_, timeout, _) => Some(of_timeout(timeout)),
        End::Rule(_, rule) => Some(of_rule(rule)),
        End::Fault(..) | End::Load(_) | End::Cycle(_) => None,
    }
}

pub(super) fn of_holdback(holdback: Holdback) -> &'static str {
    match holdback {
        Holdback::Hears(_) => "still_heard",
        Holdback::Reaches(_) => "still_answers",
        Holdback::Renewed(_) => "lease_renewed",
        Holdback::Outranked(_) => "newer_log",
        Holdback::NoReplica => "no_replica",
        Holdback::NoPreempt(_) => "nopreempt",
        Holdback::SmallWeight(_) => "small_weight",
        Holdback::NoScript(_) => "no_script",
    }
}

fn of_timeout(timeout: Timeout) -> &'static str {
    match timeout {
        Timeout::Detection => "detection",
        Timeout::Connection => "connection",
        Timeout::Lease => "lease",
        Timeout::StepDown => "step_down",
        Timeout::Election => "election",
        Timeout::Cooldown => "cooldown",
        Timeout::Failsafe => "failsafe",
        Timeout::Tilt => "tilt",
        Timeout::Operator => "operator",
        Timeout::Fencing => "fencing",
        Timeout::Replay => "replay",
        Timeout::Apply => "apply",
        Timeout::Promotion => "promotion",
        Timeout::Handover => "handover",
        Timeout::Replication => "replication",
        Timeout::Recording => "recording",
        Timeout::Restore => "restore",
        Timeout::Start => "start",
        Timeout::Supervisor => "supervisor",
        Timeout::Reconnection => "reconnection",
        Timeout::HealthCheck => "health_check",
        Timeout::Dns => "dns",
        Timeout::Request => "request",
        Timeout::Vrrp => "vrrp",
        Timeout::TrackScript => "track_script",
        Timeout::Arp => "arp",
        Timeout::Outlier => "outlier",
        Timeout::Ejection => "ejection",
        Timeout::Breaker => "breaker",
        Timeout::ReadOnly => "read_only",
        Timeout::NodeGrace => "node_grace",
        Timeout::Toleration => "toleration",
        Timeout::Endpoints => "endpoints",
        Timeout::Probe => "probe",
        Timeout::BackOff => "back_off",
    }
}

fn of_rule(rule: Rule) -> &'static str {
    match rule {
        Rule::NotInSync => "not_in_sync",
        Rule::NoData => "no_data",
        Rule::Barred => "barred",
        Rule::BadData => "bad_data",
        Rule::NoSpace => "no_space",
        Rule::Drained => "drained",
        Rule::KeepsAddress => "keeps_address",
        Rule::Cordoned => "cordoned",
        Rule::Unschedulable => "unschedulable",
        Rule::NoEviction => "no_eviction",
        Rule::KeepsLease => "keeps_lease",
        Rule::ApplyPaused => "apply_paused",
        Rule::SlowApply => "slow_apply",
        Rule::NeedsReinit => "needs_reinit",
        Rule::Product(Hold::Patroni(why)) => match why {
            Ineligible::Paused => "paused",
            Ineligible::NotSynchronous => "not_synchronous",
            Ineligible::NotInFailsafeKey => "not_in_failsafe_key",
            Ineligible::Lagging => "lagging",
            Ineligible::PrimaryAlive => "primary_alive",
            Ineligible::Behind => "newer_log",
            Ineligible::NoQuorum => "no_quorum",
        },
        Rule::Product(Hold::DeadReplica(_)) => "dead_replica",
        Rule::Product(Hold::OutsideGroup) => "outside_group",
        Rule::Product(Hold::Arbiter) => "arbiter",
        Rule::Product(Hold::NoGoodReplica) => "no_good_replica",
        Rule::Product(Hold::Replaced) => "replaced",
    }
}
