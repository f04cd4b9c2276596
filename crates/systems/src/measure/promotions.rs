//! Promotions and the milestones on the way to them.

use std::cmp::Reverse;
use std::collections::VecDeque;

use ha_lab_sim::{MachineId, SimTime};

use super::limits;
use crate::ha::limits::{BALANCERS, CLIENT_GROUPS, SEATS};
use crate::ha::note::FencedBy;

/// The milestones that a data node has reached on its way to becoming master.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Attempt {
    suspected: Option<SimTime>,
    false_alarm: bool,
    decided: Option<SimTime>,
    fenced: Option<SimTime>,
    /// When its replay has ended or will end, if it has one.
    replayed: Option<SimTime>,
    handed_over: bool,
    /// When the node's machine last came up.
    up: Option<SimTime>,
}

/// A completed promotion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Promotion {
    pub(super) at: SimTime,
    pub(super) epoch: u32,
    pub(super) to: MachineId,
    pub(super) from: Option<MachineId>,
    pub(super) suspected: Option<SimTime>,
    pub(super) false_alarm: bool,
    pub(super) decided: Option<SimTime>,
    pub(super) fenced: Option<SimTime>,
    pub(super) replayed: Option<SimTime>,
    pub(super) routed: Option<SimTime>,
    pub(super) planned: bool,
    /// When the new master's machine last came up.
    pub(super) up: Option<SimTime>,
    /// Bit *i*: client group *i* is routed to the new master.
    client_groups: u8,
}

/// Whether a set of client groups is at least half of all.
fn is_half(set: u8, client_groups: u32) -> bool {
    set != 0 && 2 * set.count_ones() >= client_groups
}

/// Recent promotions, and those in progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Promotions {
    attempts: [Attempt; SEATS],
    recent: VecDeque<Promotion>,
    suspicions: VecDeque<SimTime>,
    newest: Option<(MachineId, u32)>,
    /// Each client group's route.
    routes: [Option<MachineId>; CLIENT_GROUPS],
    /// Each balancer's route.
    balancer_routes: [Option<MachineId>; BALANCERS],
    /// When the manager found this master's lease expired, and whether that was a false alarm.
    expired: Option<(SimTime, MachineId, bool)>,
    /// The target of a handover in progress.
    handing_over: Option<MachineId>,
    /// The times of requested changes of master: manual promotions and switchovers.
    requested: VecDeque<SimTime>,
}

impl Promotions {
    /// Returns the master of the newest epoch, dead or alive.
    pub(super) fn newest(&self) -> Option<(MachineId, u32)> {
        self.newest
    }

    pub(super) fn suspected(&mut self, at: SimTime, node: usize, false_alarm: bool) {
        let attempt = &mut self.attempts[node];
        if attempt.suspected.is_none() {
            attempt.suspected = Some(at);
            attempt.false_alarm = false_alarm;
        }
        self.problem_detected(at);
    }

    /// Records that the master's lease expired at the manager, which counts as the detection for the next promotion.
    pub(super) fn lease_expired(&mut self, at: SimTime, master: MachineId, false_alarm: bool) {
        if self.expired.is_none_or(|(_, suspect, _)| suspect != master) {
            self.expired = Some((at, master, false_alarm));
        }
        self.problem_detected(at);
    }

    /// Records that a suspected master is responding again.
    pub(super) fn suspicion_cleared(&mut self, master: MachineId) {
        self.expired = self.expired.filter(|(_, suspect, _)| *suspect != master);
    }

    /// Records that the master continues without a lease, so a later promotion isn't caused by its expiry.
    pub(super) fn kept_without_lease(&mut self) {
        self.expired = None;
    }

    /// Records that a node has detected a problem.
    pub(super) fn problem_detected(&mut self, at: SimTime) {
        if self.suspicions.len() == limits::SUSPICIONS {
            self.suspicions.pop_front();
        }
        self.suspicions.push_back(at);
    }

    /// Discards a node's milestones, because it hears a master again.
    pub(super) fn reset_attempt(&mut self, node: usize) {
        let up = self.attempts[node].up;
        self.attempts[node] = Attempt { up, ..Attempt::default() };
    }

    pub(super) fn decided(&mut self, at: SimTime, node: usize) {
        let attempt = &mut self.attempts[node];
        attempt.decided = Some(at);
        if let (Some((expired, suspect, false_alarm)), Some((master, _))) = (self.expired, self.newest)
            && suspect == master
        {
            (attempt.suspected, attempt.false_alarm) = (Some(expired), false_alarm);
        }
    }

    pub(super) fn fenced(&mut self, at: SimTime, node: usize, by: FencedBy) {
        self.attempts[node].fenced = Some(at);
        self.attempts[node].replayed = None;
        self.attempts[node].handed_over = by == FencedBy::Handover;
    }

    pub(super) fn replays(&mut self, node: usize, until: SimTime) {
        self.attempts[node].replayed = Some(until);
    }

    /// Records the real end of a replay, which a frozen machine reaches late.
    pub(super) fn end_replay(&mut self, at: SimTime, node: usize) {
        self.attempts[node].replayed = self.attempts[node].replayed.and(Some(at));
    }

    pub(super) fn machine_up(&mut self, at: SimTime, node: usize) {
        self.attempts[node].up = Some(at);
    }

    /// Whether a node took the master role as its process started, without being chosen by anyone.
    pub(super) fn decided_at_start(&self, node: usize) -> bool {
        let Attempt { decided, up, .. } = self.attempts[node];
        decided.is_some() && decided == up
    }

    /// Makes a node the current master even if its epoch is not the newest.
    pub(super) fn set_newest(&mut self, master: MachineId, epoch: u32) {
        self.newest = Some((master, epoch));
    }

    pub(super) fn record_request(&mut self, at: SimTime) {
        if self.requested.len() == limits::ORDERS {
            self.requested.pop_front();
        }
        self.requested.push_back(at);
    }

    pub(super) fn switchover(&mut self, at: SimTime, to: MachineId) {
        self.record_request(at);
        self.handing_over = Some(to);
    }

    pub(super) fn switchover_failed(&mut self) {
        self.handing_over = None;
    }

    /// Records that a node became master, and returns the milestones that led to it.
    pub(super) fn became_master(
        &mut self,
        at: SimTime,
        node: usize,
        to: MachineId,
        epoch: u32,
        client_groups: u32,
    ) -> Promotion {
        let attempt = self.attempts[node];
        self.reset_attempt(node);
        let from = self.newest.map(|(master, _)| master);
        let planned = attempt.handed_over || self.handing_over == Some(to);
        self.handing_over = None;
        self.expired = None;
        let is_routed_to = self.balancer_routes.contains(&Some(to));
        // Clients that discover the master may have been sending to this node before its promotion.
        let routed_groups = (0..CLIENT_GROUPS)
            .filter(|client_group| self.routes[*client_group] == Some(to))
            .fold(0, |routed_groups, client_group| routed_groups | 1 << client_group);
        let promotion = Promotion {
            at,
            epoch,
            to,
            from,
            suspected: attempt.suspected,
            false_alarm: attempt.false_alarm,
            decided: attempt.decided,
            fenced: attempt.fenced,
            replayed: attempt.replayed,
            routed: (is_routed_to || is_half(routed_groups, client_groups)).then_some(at),
            planned,
            up: attempt.up,
            client_groups: routed_groups,
        };
        if self.newest.is_none_or(|(_, newest)| epoch >= newest) {
            self.newest = Some((to, epoch));
        }
        if self.recent.len() == limits::PROMOTIONS {
            self.recent.pop_front();
        }
        self.recent.push_back(promotion);
        promotion
    }

    fn latest_of(&mut self, to: MachineId) -> Option<&mut Promotion> {
        self.recent.iter_mut().rfind(|promotion| promotion.to == to)
    }

    /// Records that a proxy now routes to `to`, and with it all of its clients.
    pub(super) fn routed_by_proxy(&mut self, at: SimTime, to: MachineId) {
        if let Some(promotion) = self.latest_of(to) {
            promotion.routed.get_or_insert(at);
        }
    }

    /// Records that a balancer now routes to `to`. It may learn of the manager's decision before `to` does.
    pub(super) fn routed_by_balancer(&mut self, at: SimTime, to: MachineId, balancer: u8) {
        self.balancer_routes[usize::from(balancer)] = Some(to);
        self.routed_by_proxy(at, to);
    }

    /// Records that a client group now routes to `to`. Redirection is complete once half of the groups do.
    pub(super) fn routed_by_client(&mut self, at: SimTime, to: MachineId, client_group: u8, client_groups: u32) {
        self.routes[usize::from(client_group)] = Some(to);
        if let Some(promotion) = self.latest_of(to) {
            promotion.client_groups |= 1 << client_group;
            if is_half(promotion.client_groups, client_groups) {
                promotion.routed.get_or_insert(at);
            }
        }
    }

    /// Returns the last promotion in a time span, if it was of the node that served at the end.
    pub(super) fn ending_outage(&self, from: SimTime, to: SimTime, served_by: Option<MachineId>) -> Option<Promotion> {
        let within = |promotion: &&Promotion| from <= promotion.at && promotion.at <= to;
        let serves = |promotion: &&Promotion| served_by.is_none_or(|by| by == promotion.to);
        self.recent.iter().filter(within).rfind(serves).copied()
    }

    /// Whether a time span contains a planned or manual change of master.
    pub(super) fn any_requested(&self, from: SimTime, to: SimTime) -> bool {
        self.requested.iter().any(|at| from <= *at && *at <= to)
            || self.recent.iter().any(|promotion| promotion.planned && from <= promotion.at && promotion.at <= to)
    }

    /// Returns the first order between the issue of the last successful probe and the completion of the failed one.
    pub(super) fn order_between(&self, last_good: SimTime, completed: SimTime) -> Option<SimTime> {
        self.requested.iter().copied().find(|at| last_good < *at && *at <= completed)
    }

    /// Returns the promotion in progress since `since`, with its missing milestones set to `now`.
    pub(super) fn in_progress(
        &self,
        since: SimTime,
        now: SimTime,
        fences: bool,
        machine_of: impl Fn(usize) -> Option<MachineId>,
    ) -> Option<Promotion> {
        let (master, _) = self.newest?;
        let has_started = |attempt: &Attempt| attempt.decided.or(attempt.suspected).is_some_and(|at| at >= since);
        let attempts = self.attempts.iter().enumerate().filter(|(_, attempt)| has_started(attempt));
        let furthest = attempts.max_by_key(|(_, attempt)| (attempt.decided.is_some(), Reverse(attempt.suspected)));
        let (to, attempt) = match (furthest, self.expired) {
            (Some((node, attempt)), _) => (machine_of(node), *attempt),
            // The manager has detected the failure, and no node has taken over yet.
            (None, Some((at, ..))) if at >= since => (None, Attempt { suspected: Some(at), ..Attempt::default() }),
            // The old master is handing over, and its successor has not been chosen yet.
            (None, _) if self.handing_over.is_some() => {
                (self.handing_over, Attempt { decided: Some(now), ..Attempt::default() })
            }
            _ => return None,
        };
        Some(Promotion {
            at: now,
            epoch: 0,
            to: to.unwrap_or(master),
            from: to.filter(|to| *to == master),
            suspected: attempt.suspected,
            false_alarm: attempt.false_alarm,
            decided: attempt.decided.or(Some(now)),
            fenced: attempt.fenced.or(fences.then_some(now)),
            replayed: attempt.replayed,
            routed: None,
            planned: false,
            up: attempt.up,
            client_groups: 0,
        })
    }

    /// Whether a time span contains a promotion that began with a false alarm.
    pub(super) fn any_false_alarm(&self, from: SimTime, to: SimTime) -> bool {
        self.recent.iter().any(|promotion| promotion.false_alarm && from <= promotion.at && promotion.at <= to)
    }

    /// Returns the first suspicion by any node in a time span.
    pub(super) fn first_suspicion(&self, from: SimTime, to: SimTime) -> Option<SimTime> {
        self.suspicions.iter().copied().find(|at| from <= *at && *at <= to)
    }
}
