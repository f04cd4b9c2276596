//! Chooses the chain that explains the failures. It starts where the requests were measured to fail.

use std::cmp::Reverse;

use ha_lab_sim::World;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::service::{Failure, Hop, Tier};
use ha_lab_systems::ha::wait::{Goal, Timeout};
use ha_lab_systems::measure::Ending;

use super::{Chain, End, Progress};
use crate::explain::{FailurePoint, Place};
use crate::scenario::Run;

impl Chain {
    /// Returns the chain that waits longest, if any waits or is delayed.
    pub fn longest(run: &Run) -> Option<Self> {
        let waiting = Self::all(run).into_iter().filter(|chain| chain.waits() || !chain.ends.is_empty());
        waiting.rev().max_by_key(|chain| chain.progress)
    }

    /// Like [`Self::all`]. If a fault keeps requests from reaching the data system, adds the wait that they would all find there.
    pub fn of_every_hop(run: &Run) -> Vec<Self> {
        let mut chains = Self::all(run);
        let has_fault = |chain: &Self| chain.waits() && chain.ends.iter().any(|end| matches!(end, End::Fault(..)));
        if chains.iter().any(has_fault)
            && chains.iter().all(|chain| chain.hop != Hop::Database)
            && !run.world().config().is_scripted()
        {
            let behind = Self::of_apps(run);
            if behind.iter().all(|chain| chain.waits() && !chain.names(chain.caller)) {
                chains.extend(behind);
            }
        }
        chains
    }

    /// Returns the wait that is furthest from the clients. Without one, returns what delays the requests where they fail.
    pub fn deciding(chains: &[Self], point: Option<FailurePoint>, world: &World<Ha>) -> Option<Self> {
        let Some(point) = point.filter(|point| Self::reach(chains, *point, world)) else {
            return furthest(chains, &|_| true);
        };
        let (start, machine) = (start_of(point, world), point.fate.machine);
        // Retries can hide the failures of one machine, while requests fail at another.
        let is_about_machine =
            |chain: &Self| chain.targets.is_empty() || chain.caller == machine || chain.targets.contains(&machine);
        let delayed = || {
            let delayed =
                chains.iter().filter(|chain| chain.place >= start && !chain.waits() && !chain.ends.is_empty());
            delayed.min_by_key(|chain| (!chain.names(machine), chain.place)).cloned()
        };
        let is_limited = matches!(
            point.fate.ending,
            Ending::Rejected(Some(
                Failure::QueueFull
                    | Failure::Shed
                    | Failure::RateLimited
                    | Failure::BulkheadFull
                    | Failure::DeadlinePassed
            ))
        );
        furthest(chains, &|chain| chain.place > start || chain.place == start && is_about_machine(chain))
            .or_else(|| is_limited.then(|| Self::new(machine, point.place, Progress::Served, vec![End::Load(machine)])))
            .or_else(delayed)
            .or_else(|| furthest(chains, &|chain| chain.place == start))
    }

    /// Returns the wait of the calls to the data system, wherever requests fail.
    pub(crate) fn of_database(chains: &[Self]) -> Option<Self> {
        furthest(chains, &|chain| chain.hop == Hop::Database)
    }

    /// Whether new requests get as far as the latest ones that failed.
    pub(in crate::explain) fn reach(chains: &[Self], point: FailurePoint, world: &World<Ha>) -> bool {
        let start = start_of(point, world);
        chains.iter().all(|chain| !chain.waits()) || chains.iter().any(|chain| chain.place >= start)
    }
}

/// Returns the first place whose chains can give requests this fate.
fn start_of(point: FailurePoint, world: &World<Ha>) -> Place {
    let layout = &world.config().layout;
    match point.place {
        Place::Balancer if layout.tier(layout.part(point.fate.machine)) == Tier::LoadBalancers => Place::Apps,
        Place::Balancer => Place::Entry,
        place => place,
    }
}

/// Returns the longest wait of the last hop that has one. A caller that is left behind, as by a cut, comes after those whose
/// failover is in progress, and so does a shard that still has its master.
fn furthest(chains: &[Chain], counts: &dyn Fn(&Chain) -> bool) -> Option<Chain> {
    let is_alone = |chain: &Chain| {
        let is_peer = |other: &&Chain| (other.place, other.shard) == (chain.place, chain.shard);
        chain.progress == Progress::Stuck
            && chains.iter().filter(is_peer).any(|other| other.progress != Progress::Stuck)
    };
    let has_master = |chain: &Chain| {
        let needs_copy = chain.needs.first().is_some_and(|need| need.goal == Goal::Copy);
        match chain.timer() {
            Some((_, Timeout::StepDown | Timeout::Replication | Timeout::Recording, _)) => true,
            Some((_, Timeout::Start | Timeout::Reconnection | Timeout::Restore, _)) => needs_copy,
            _ => false,
        }
    };
    let waiting = chains.iter().filter(|chain| chain.waits() && counts(chain));
    // A machine that refuses requests because of a later hop has that hop's wait, and stands for it.
    let depth = |chain: &Chain| match chain.hop {
        Hop::Database => Place::Database,
        Hop::Dependency => Place::Dependency,
        _ => chain.place,
    };
    waiting.min_by_key(|it| (Reverse(depth(it)), it.place, is_alone(it), has_master(it), Reverse(it.progress))).cloned()
}
