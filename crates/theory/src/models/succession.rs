//! A leader with successors: one model that covers both a failover pair and a quorum with elections.
//!
//! States give the number of nodes up, the phase, and the size of the in-sync set. Phases: `L` a leader serves, `E` failover, `S`
//! writes wait for a failed standby, `J` writes wait for a rejoining standby, `R` an election after a period with no candidate,
//! `N` no candidate, because too few nodes or only stale replicas are up. With two nodes and one voter this is a failover pair.
//! With majorities for elections and writes, leaders that step down, and equal durations for `E` and `R`, it is
//! [`QuorumLeader`](super::QuorumLeader).
//!
//! Failover time is modelled as exponential although it hardly varies: while it is short compared with the time between failures,
//! only its mean matters. A node that returns during a failover does not abort it.

use super::failover::HOUR_S;
use crate::chain::Chain;

/// A leader and its potential successors.
#[derive(Clone, Debug, PartialEq)]
pub struct Succession {
    /// How many nodes hold the data.
    pub nodes: u32,
    /// How many of them must be up to choose a leader.
    pub choose: u32,
    /// How many of them must be up for writes.
    pub write: u32,
    /// Whether only members of the agreed in-sync set may lead. A stale node that returns while there is no leader must wait for
    /// an in-sync one.
    pub in_sync: bool,
    /// A leader steps down when fewer are up than could choose one.
    pub steps_down: bool,
    /// Whether a failed leader returns as soon as the failover ends, because it was power-cycled.
    pub revives: bool,
    /// Mean up time of a node, in hours.
    pub mttf_hours: f64,
    /// Mean down time of a node, in hours. Nodes are repaired independently.
    pub mttr_hours: f64,
    /// The time from the leader's failure until another node serves, in seconds.
    pub takeover_seconds: f64,
    /// The time until a leader serves, once enough nodes are up again to elect one, in seconds.
    pub again_seconds: f64,
    /// The time until writes resume, once enough nodes are up again to acknowledge them, in seconds.
    pub rejoin_seconds: f64,
    /// (N, seconds): when a standby fails and fewer than N nodes remain, writes stall this long before continuing without it.
    pub stall: Option<(u32, f64)>,
}

/// The phase of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClusterPhase {
    /// A leader serves.
    Serving,
    /// There is a leader, but writes wait for a standby that has failed.
    Stalled,
    /// There is a leader, but writes wait for a standby that is rejoining.
    Rejoining,
    /// A failover is in progress.
    FailingOver,
    /// An election after a period with no candidate.
    Electing,
    /// Too few nodes are up to elect a leader, or only stale ones.
    NoCandidate,
}

/// A state of the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ClusterState {
    phase: ClusterPhase,
    /// The number of in-sync nodes that are up.
    in_sync_up: u32,
    /// The number of stale nodes that are up. Nonzero only without a leader, because a leader brings them up to date.
    stale: u32,
    /// The size of the in-sync set, including nodes that are down.
    set_size: u32,
}

impl ClusterState {
    fn up(self) -> u32 {
        self.in_sync_up + self.stale
    }

    fn name(self) -> String {
        let ch = match self.phase {
            ClusterPhase::Serving => 'L',
            ClusterPhase::Stalled => 'S',
            ClusterPhase::Rejoining => 'J',
            ClusterPhase::FailingOver => 'E',
            ClusterPhase::Electing => 'R',
            ClusterPhase::NoCandidate => 'N',
        };
        let Self { in_sync_up, stale, set_size, .. } = self;
        if stale == 0 {
            format!("({in_sync_up}, '{ch}', {set_size})")
        } else {
            format!("({in_sync_up} + {stale}, '{ch}', {set_size})")
        }
    }
}

impl Succession {
    /// Whether there can be a leader with `up` nodes up.
    fn may_lead(&self, up: u32) -> bool {
        up >= 1 && (!self.steps_down || up >= self.choose)
    }

    /// Returns the state with a leader and `up` nodes up.
    fn with_leader(&self, up: u32, phase: ClusterPhase) -> ClusterState {
        // A failed node leaves the in-sync set if enough remain for writes, but not while writes still wait for it.
        let kept = (up + u32::from(phase == ClusterPhase::Stalled)).max(self.write).min(self.nodes);
        ClusterState { phase, in_sync_up: up, stale: 0, set_size: if self.in_sync { kept } else { self.nodes } }
    }

    /// Returns the state in which a leader serves, stalling first if it is short of standbys.
    fn serving(&self, up: u32) -> ClusterState {
        let stalls = self.stall.is_some_and(|(below, _)| up < below) && up >= self.write;
        self.with_leader(up, if stalls { ClusterPhase::Stalled } else { ClusterPhase::Serving })
    }

    /// Returns a state without a leader: `phase` if there is a candidate, otherwise waiting.
    fn leaderless(&self, phase: ClusterPhase, in_sync_up: u32, stale: u32, set_size: u32) -> ClusterState {
        let has_candidate = in_sync_up >= 1 && in_sync_up + stale >= self.choose;
        ClusterState {
            phase: if has_candidate { phase } else { ClusterPhase::NoCandidate },
            in_sync_up,
            stale,
            set_size,
        }
    }

    /// Returns a state's successors and their rates per hour.
    fn next(&self, state: ClusterState) -> Vec<(ClusterState, f64)> {
        let (failure_rate, repair_rate) = (1.0 / self.mttf_hours, 1.0 / self.mttr_hours);
        let rate_of = |seconds: f64| HOUR_S / seconds.max(1e-6);
        let (up, ClusterState { phase, in_sync_up, stale, set_size }) = (state.up(), state);
        let mut next = match phase {
            ClusterPhase::Serving | ClusterPhase::NoCandidate => Vec::new(),
            ClusterPhase::Stalled => {
                vec![(
                    self.with_leader(up, ClusterPhase::Serving),
                    rate_of(self.stall.map_or(0.0, |(_, seconds)| seconds)),
                )]
            }
            ClusterPhase::Rejoining => {
                vec![(self.with_leader(up, ClusterPhase::Serving), rate_of(self.rejoin_seconds))]
            }
            ClusterPhase::FailingOver => {
                let revived = u32::from(self.revives && up < self.nodes);
                vec![(self.serving(up + revived), rate_of(self.takeover_seconds))]
            }
            ClusterPhase::Electing => vec![(self.serving(up), rate_of(self.again_seconds))],
        };
        if matches!(phase, ClusterPhase::FailingOver | ClusterPhase::Electing | ClusterPhase::NoCandidate) {
            // A node that returns while there is no candidate may allow an election.
            let after = if phase == ClusterPhase::NoCandidate { ClusterPhase::Electing } else { phase };
            if in_sync_up > 0 {
                next.push((
                    self.leaderless(phase, in_sync_up - 1, stale, set_size),
                    f64::from(in_sync_up) * failure_rate,
                ));
            }
            if stale > 0 {
                next.push((self.leaderless(phase, in_sync_up, stale - 1, set_size), f64::from(stale) * failure_rate));
            }
            if in_sync_up < set_size {
                next.push((
                    self.leaderless(after, in_sync_up + 1, stale, set_size),
                    f64::from(set_size - in_sync_up) * repair_rate,
                ));
            }
            if set_size + stale < self.nodes {
                next.push((
                    self.leaderless(after, in_sync_up, stale + 1, set_size),
                    f64::from(self.nodes - set_size - stale) * repair_rate,
                ));
            }
            return next;
        }
        // The leader dies, or one of the others does.
        next.push((self.leaderless(ClusterPhase::FailingOver, up - 1, 0, set_size), failure_rate));
        let waits = |up: u32| phase == ClusterPhase::Rejoining && up >= self.write;
        if up > 1 {
            let below = match up - 1 {
                remaining if !self.may_lead(remaining) => {
                    self.leaderless(ClusterPhase::FailingOver, remaining, 0, set_size)
                }
                remaining if waits(remaining) => self.with_leader(remaining, ClusterPhase::Rejoining),
                remaining => self.serving(remaining),
            };
            next.push((below, f64::from(up - 1) * failure_rate));
        }
        if up < self.nodes {
            let above = match phase {
                ClusterPhase::Stalled => self.serving(up + 1),
                _ if waits(up + 1) || up + 1 == self.write => self.with_leader(up + 1, ClusterPhase::Rejoining),
                _ => self.with_leader(up + 1, ClusterPhase::Serving),
            };
            next.push((above, f64::from(self.nodes - up) * repair_rate));
        }
        next
    }

    /// Builds the chain of reachable states.
    pub fn chain(&self) -> Chain {
        let is_up = |state: ClusterState| state.phase == ClusterPhase::Serving && state.in_sync_up >= self.write;
        Chain::explore(
            self.with_leader(self.nodes, ClusterPhase::Serving),
            |state| (state.name(), is_up(state)),
            |state| self.next(state),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::steady::SteadyState;
    use super::super::{QuorumLeader, Theory};
    use super::*;

    fn quorum(nodes: u32) -> Succession {
        let majority = nodes / 2 + 1;
        Succession {
            nodes,
            choose: majority,
            write: majority,
            in_sync: false,
            steps_down: true,
            revives: false,
            mttf_hours: 1_000.0,
            mttr_hours: 10.0,
            takeover_seconds: 30.0,
            again_seconds: 30.0,
            rejoin_seconds: 1.0,
            stall: None,
        }
    }

    fn down(chain: &Chain) -> f64 {
        SteadyState::of(chain).availability().down
    }

    /// Both nodes are down 1/36 of the time. Either the first one back serves, or only the one that served last.
    #[test]
    fn a_stale_replica_waits_for_the_last_leader() {
        let either = Succession {
            choose: 1,
            write: 1,
            steps_down: false,
            mttf_hours: 5.0,
            mttr_hours: 1.0,
            takeover_seconds: 0.0,
            again_seconds: 0.0,
            ..quorum(2)
        };
        let survivor = Succession { in_sync: true, ..either.clone() };
        assert!((down(&either.chain()) * 36.0 - 1.0).abs() < 1e-6);
        // With λ = 1/5, μ = 1: both up, one up, none up, only the stale one up.
        let mut chain = Chain::new();
        let [both_up, one_up, none_up, stale] = [chain.up("2"), chain.up("1"), chain.down("0"), chain.down("stale")];
        for (from, to, rate) in [
            (both_up, one_up, 0.4),
            (one_up, both_up, 1.0),
            (one_up, none_up, 0.2),
            (none_up, one_up, 1.0),
            (none_up, stale, 1.0),
            (stale, none_up, 0.2),
            (stale, both_up, 1.0),
        ] {
            chain.arc(from, to, rate);
        }
        let (ours, expected) = (down(&survivor.chain()), down(&chain));
        assert!((ours / expected - 1.0).abs() < 1e-6 && expected > 1.0 / 20.0, "{ours} {expected}");
    }

    /// With three nodes and majorities for elections and writes, any two include an in-sync node.
    #[test]
    fn a_majority_of_an_odd_number_includes_an_in_sync_node() {
        let either = Succession { steps_down: false, ..quorum(3) };
        let in_sync = Succession { in_sync: true, ..either.clone() };
        assert!((down(&in_sync.chain()) / down(&either.chain()) - 1.0).abs() < 1e-12);
    }

    #[test]
    fn with_majorities_it_is_a_quorum_with_a_leader() {
        for n in [1, 3, 4, 5, 7] {
            let ours = quorum(n);
            let textbook = QuorumLeader {
                n,
                k: ours.choose,
                mttf_hours: 1_000.0,
                mttr_hours: 10.0,
                election_mean_seconds: 30.0,
                crews: n,
            };
            let (ours, textbook) = (down(&ours.chain()), down(&textbook.chain().unwrap()));
            assert!((ours / textbook - 1.0).abs() < 1e-12, "{n}: {ours} {textbook}");
        }
    }

    #[test]
    fn with_two_nodes_and_one_voter_it_is_a_failover_pair() {
        let pair = Succession { choose: 1, write: 1, steps_down: false, again_seconds: 1e-6, ..quorum(2) };
        // The same chain written out: UU, FO, FO with both up, U1 and DD. A repair during the failover doesn't shorten
        // it.
        let mut chain = Chain::new();
        let (failure_rate, repair_rate, failover_rate) = (1e-3, 0.1, 120.0);
        let [both_up, failing_over] = [chain.up("UU"), chain.down("FO")];
        let [failing_over_both_up, one_up, none_up] = [chain.down("FO2"), chain.up("U1"), chain.down("DD")];
        for (from, to, rate) in [
            (both_up, failing_over, failure_rate),
            (both_up, one_up, failure_rate),
            (failing_over, one_up, failover_rate),
            (failing_over, failing_over_both_up, repair_rate),
            (failing_over, none_up, failure_rate),
            (failing_over_both_up, both_up, failover_rate),
            (failing_over_both_up, failing_over, 2.0 * failure_rate),
            (one_up, both_up, repair_rate),
            (one_up, none_up, failure_rate),
            (none_up, one_up, 2.0 * repair_rate),
        ] {
            chain.arc(from, to, rate);
        }
        let (ours, textbook) = (down(&pair.chain()), down(&chain));
        assert!((ours / textbook - 1.0).abs() < 1e-6, "{ours} {textbook}");
    }

    #[test]
    fn waiting_for_standbys_costs_time() {
        let free = Succession { choose: 1, write: 1, steps_down: false, ..quorum(3) };
        let stalls = Succession { stall: Some((3, 5.0)), ..free.clone() };
        let strict = Succession { write: 2, ..free.clone() };
        assert!(down(&stalls.chain()) > 1.2 * down(&free.chain()));
        assert!(down(&strict.chain()) > 1.01 * down(&free.chain()));
    }
}
