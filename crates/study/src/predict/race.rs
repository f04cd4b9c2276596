//! The mean cost of split votes in a Raft election.
//!
//! The first member to time out usually wins unopposed. Another member that times out before it gets the vote request
//! campaigns too. Then no candidate may reach a majority, and all wait for another timeout. There is no closed form for
//! any number of members, because the result depends on the order of messages. New connections make it worse than in
//! the textbooks: a request takes three trips, but once the connection attempt has arrived, the peer's own request uses
//! it and takes one. So with two followers, the vote splits if the second times out between one and three trips after
//! the first. Later rounds split within one trip.
//!
//! The mean is therefore integrated numerically. The timeouts are spread evenly over their range (an additive lattice,
//! with one irrational step per member), and at each point a minimal model of the protocol is run. Points at which the
//! first candidate wins before the second timeout are skipped.

use ha_lab_sim::Micros;
use litemap::LiteMap;

/// The parameters of an election. Times are in microseconds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Race {
    /// The number of members in the ensemble.
    pub members: u32,
    /// The number of members that are up and have no leader.
    pub waiting: u32,
    /// The minimum election timeout.
    pub lo_us: f64,
    /// The maximum election timeout.
    pub hi_us: f64,
    /// The minimum and maximum one-way latency between two members.
    pub trip_us: (f64, f64),
    /// The duration of a disk sync.
    pub sync_us: f64,
    /// Whether candidates run a pre-vote before they increment the term.
    pub pre_vote: bool,
    /// Whether messages need a connection, which doesn't exist yet.
    pub connects: bool,
    /// Whether a newer term resets a member's election timer, as in etcd.
    pub resets_on_new_term: bool,
    /// How followers time out in hashicorp/raft. The range above then applies from the second timeout on.
    pub checks: Option<PeriodicChecks>,
}

/// Followers that check every one to two timeouts whether their last contact is older than one.
#[derive(Clone, Copy, Debug)]
pub(super) struct PeriodicChecks {
    /// The heartbeat timeout.
    pub timeout_us: Micros,
    /// A follower refuses votes until it has timed out itself.
    pub refuses_votes: bool,
}

impl PeriodicChecks {
    /// The quantile of the silence after which a follower campaigns: one timeout, plus the time until the next check. The
    /// density of that time is 2/3 for one timeout, and falls linearly to 0 during a second one.
    fn silence_us(self, quantile: f64) -> f64 {
        let next = if quantile <= 2.0 / 3.0 { 1.5 * quantile } else { 2.0 - libm::sqrt(3.0 * (1.0 - quantile)) };
        (1.0 + next) * self.timeout_us as f64
    }

    /// The mean silence until the first of these followers campaigns.
    pub(super) fn first_of_us(self, followers: u32) -> f64 {
        let min_quantile =
            |point: u32| 1.0 - libm::pow((f64::from(point) + 0.5) / f64::from(POINTS), 1.0 / f64::from(followers));
        (0..POINTS).map(|point| self.silence_us(min_quantile(point))).sum::<f64>() / f64::from(POINTS)
    }
}

/// The mean result of an election.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct SplitVoteCost {
    /// The probability that the first campaign elects no leader.
    pub again: f64,
    /// The extra time, compared with an unopposed campaign by the first member to time out.
    pub cost_us: f64,
}

/// The number of lattice points.
const POINTS: u32 = 2_048;
/// The maximum number of events per election. A longer election counts with the time reached.
const MAX_EVENTS: u32 = 400;

impl Race {
    /// Returns the time from a member's timeout to its election, if it is unopposed.
    pub(super) fn unopposed_us(&self) -> f64 {
        let first = if self.connects { 4.0 } else { 2.0 };
        let trips = if self.pre_vote { first + 2.0 } else { first };
        trips * self.mean_trip_us() + 2.0 * self.sync_us
    }

    /// Whether a majority has to time out before any candidate can win.
    pub(super) fn needs_majority_timeout(&self) -> bool {
        self.checks.is_some_and(|checks| checks.refuses_votes)
    }

    fn mean_trip_us(&self) -> f64 {
        f64::midpoint(self.trip_us.0, self.trip_us.1)
    }

    /// Returns the mean result over all timeouts.
    pub(super) fn split_vote_cost(&self) -> SplitVoteCost {
        let none = SplitVoteCost { again: 0.0, cost_us: 0.0 };
        if self.waiting < self.members / 2 + 1 || self.waiting < 2 {
            return none;
        }
        let mut sum = none;
        for point in 0..POINTS {
            let samples = Samples::at(point);
            let mut timers: Vec<f64> =
                (0..self.waiting).map(|member| self.first_timeout(samples.first(member))).collect();
            timers.sort_by(f64::total_cmp);
            let unopposed_end_us = timers[0] + self.unopposed_us();
            // By then every member has voted for the first candidate.
            if timers[1] > unopposed_end_us && !self.needs_majority_timeout() {
                continue;
            }
            let (elected_us, terms) = Simulation::of(self, timers, samples).run();
            sum.cost_us += elected_us - unopposed_end_us;
            sum.again += f64::from(u32::from(terms > 1));
        }
        SplitVoteCost { again: sum.again / f64::from(POINTS), cost_us: sum.cost_us / f64::from(POINTS) }
    }

    fn first_timeout(&self, quantile: f64) -> f64 {
        self.checks.map_or(self.timeout(quantile), |checks| checks.silence_us(quantile))
    }

    fn timeout(&self, quantile: f64) -> f64 {
        self.lo_us + quantile * (self.hi_us - self.lo_us)
    }
}

/// Numbers from 0 to 1. Each member's first one comes from the lattice, and the rest are pseudorandom.
struct Samples {
    point: u32,
    state: u64,
}

impl Samples {
    fn at(point: u32) -> Self {
        Self { point, state: u64::from(point) }
    }

    fn first(&self, member: u32) -> f64 {
        // The square roots of the first primes are irrational and linearly independent.
        const STRIDES: [f64; 8] = [
            std::f64::consts::SQRT_2,
            1.732_050_807_568_877_2,
            2.236_067_977_499_79,
            2.645_751_311_064_590_7,
            3.316_624_790_355_4,
            3.605_551_275_463_989,
            4.123_105_625_617_661,
            4.358_898_943_540_674,
        ];
        let turns = (f64::from(self.point) + 0.5) * STRIDES[member as usize % STRIDES.len()];
        turns - turns.floor()
    }

    /// Returns the next number from `SplitMix64`.
    fn next(&mut self) -> f64 {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.state ^ (self.state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((z ^ (z >> 31)) >> 11) as f64 / (1_u64 << 53) as f64
    }
}

/// A member's role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Follower,
    PreCandidate,
    Candidate,
}

/// The state of one member.
#[derive(Clone, Debug)]
struct Member {
    timer_us: f64,
    role: Role,
    /// It has not timed out yet, and refuses votes for that reason.
    has_leader: bool,
    /// The number of terms since the old leader's.
    term: u32,
    vote: Option<usize>,
    granted: u32,
    /// When its vote is synced to disk. Responses wait until then.
    synced_us: f64,
}

/// A connection: which member opened it, and when.
#[derive(Clone, Copy, Debug)]
struct Connection {
    opened_by: usize,
    at_us: f64,
    id: u32,
}

/// An input to a member.
#[derive(Clone, Copy, Debug)]
enum Message {
    RequestVote {
        from: usize,
        term: u32,
        pre: bool,
    },
    VoteReply {
        from: usize,
        term: u32,
        pre: bool,
        granted: bool,
    },
    /// Its vote for itself has been synced to disk.
    VoteSynced {
        term: u32,
    },
}

#[derive(Clone, Copy, Debug)]
struct InFlight {
    at_us: f64,
    to: usize,
    /// The connection that carries the message.
    connection: Option<(usize, usize, u32)>,
    message: Message,
}

/// The simulation of one election.
struct Simulation<'a> {
    race: &'a Race,
    members_up: Vec<Member>,
    connections: LiteMap<(usize, usize), Connection>,
    in_flight: Vec<InFlight>,
    samples: Samples,
    next_connection: u32,
    terms: u32,
}

impl<'a> Simulation<'a> {
    fn of(race: &'a Race, timers: Vec<f64>, samples: Samples) -> Self {
        let has_leader = race.needs_majority_timeout();
        let member = |timer_us| Member {
            timer_us,
            role: Role::Follower,
            has_leader,
            term: 0,
            vote: None,
            granted: 0,
            synced_us: 0.0,
        };
        let members = timers.into_iter().map(member).collect();
        Self {
            race,
            members_up: members,
            connections: LiteMap::new(),
            in_flight: Vec::new(),
            samples,
            next_connection: 0,
            terms: 0,
        }
    }

    /// Returns when a leader is elected, and in which term.
    fn run(mut self) -> (f64, u32) {
        let mut now_us = 0.0;
        for _ in 0..MAX_EVENTS {
            let by_time = |a: &(usize, f64), b: &(usize, f64)| a.1.total_cmp(&b.1);
            let timer = self.members_up.iter().map(|member| member.timer_us).enumerate().min_by(by_time);
            let next = self.in_flight.iter().map(|next| next.at_us).enumerate().min_by(by_time);
            let elected = match (timer, next) {
                (Some((_, timer_us)), Some((index, at_us))) if at_us <= timer_us => {
                    now_us = at_us;
                    let next = self.in_flight.swap_remove(index);
                    self.deliver(now_us, next)
                }
                (Some((id, timer_us)), _) => {
                    now_us = timer_us;
                    self.on_timeout(now_us, id);
                    false
                }
                (None, _) => false,
            };
            if elected {
                break;
            }
        }
        (now_us, self.terms)
    }

    fn on_timeout(&mut self, now_us: f64, id: usize) {
        self.members_up[id].has_leader = false;
        if self.race.pre_vote {
            self.members_up[id].role = Role::PreCandidate;
            self.members_up[id].granted = 1 << id;
            self.reset_timer(now_us, id);
            let term = self.members_up[id].term + 1;
            self.request_votes(now_us, id, term, true);
        } else {
            self.become_candidate(now_us, id);
        }
    }

    /// Increments the term. The vote requests are sent once it is synced to disk.
    fn become_candidate(&mut self, now_us: f64, id: usize) {
        let synced_us = now_us + self.race.sync_us;
        let member = &mut self.members_up[id];
        member.term += 1;
        member.role = Role::Candidate;
        member.vote = Some(id);
        member.granted = 0;
        member.synced_us = synced_us;
        let term = member.term;
        self.terms = self.terms.max(term);
        self.reset_timer(now_us, id);
        self.in_flight.push(InFlight {
            at_us: synced_us,
            to: id,
            connection: None,
            message: Message::VoteSynced { term },
        });
    }

    fn reset_timer(&mut self, now_us: f64, id: usize) {
        let quantile = self.samples.next();
        self.members_up[id].timer_us = now_us + self.race.timeout(quantile);
    }

    fn request_votes(&mut self, now_us: f64, id: usize, term: u32, pre: bool) {
        for to in (0..self.members_up.len()).filter(|to| *to != id) {
            self.send(now_us, id, to, Message::RequestVote { from: id, term, pre });
        }
    }

    fn trip_us(&mut self) -> f64 {
        let (lo, hi) = self.race.trip_us;
        lo + self.samples.next() * (hi - lo)
    }

    fn send(&mut self, now_us: f64, from: usize, to: usize, message: Message) {
        let trip_us = self.trip_us();
        if !self.race.connects {
            return self.in_flight.push(InFlight { at_us: now_us + trip_us, to, connection: None, message });
        }
        let pair = (from.min(to), from.max(to));
        let mean_us = self.race.mean_trip_us();
        let departure_us = match self.connections.get(&pair) {
            Some(connection) if connection.opened_by == from => now_us.max(connection.at_us + 2.0 * mean_us),
            // The peer's connection attempt has arrived, so the message follows the handshake's reply.
            Some(connection) if now_us >= connection.at_us + mean_us => {
                now_us.max(connection.at_us + 2.0 * mean_us - trip_us)
            }
            // The sender knows of no connection, so it opens one. Messages queued on the peer's attempt are lost.
            _ => {
                self.next_connection += 1;
                self.connections.insert(pair, Connection { opened_by: from, at_us: now_us, id: self.next_connection });
                now_us + 2.0 * mean_us
            }
        };
        let id = self.connections[&pair].id;
        self.in_flight.push(InFlight {
            at_us: departure_us + trip_us,
            to,
            connection: Some((pair.0, pair.1, id)),
            message,
        });
    }

    /// Delivers a message, and returns whether that elects a leader.
    fn deliver(&mut self, now_us: f64, next: InFlight) -> bool {
        if let Some((lower, higher, id)) = next.connection
            && self.connections.get(&(lower, higher)).is_none_or(|connection| connection.id != id)
        {
            return false;
        }
        let node = next.to;
        match next.message {
            Message::VoteSynced { term } => {
                if self.members_up[node].role == Role::Candidate && self.members_up[node].term == term {
                    self.members_up[node].granted |= 1 << node;
                    self.request_votes(now_us, node, term, false);
                }
                self.count_votes(now_us, node)
            }
            Message::RequestVote { from, term, pre } => {
                self.on_vote_request(now_us, node, from, (term, pre));
                false
            }
            Message::VoteReply { from, term, pre, granted } => {
                if term > self.members_up[node].term && !(pre && granted) {
                    self.become_follower(now_us, node, term);
                    return false;
                }
                let member = &mut self.members_up[node];
                let counts = match member.role {
                    Role::PreCandidate => pre && term == member.term + 1,
                    Role::Candidate => !pre && term == member.term,
                    Role::Follower => false,
                };
                if counts && granted {
                    member.granted |= 1 << from;
                }
                counts && self.count_votes(now_us, node)
            }
        }
    }

    fn on_vote_request(&mut self, now_us: f64, id: usize, from: usize, (term, pre): (u32, bool)) {
        if self.members_up[id].has_leader {
            // Its refusal changes nothing for the candidate.
            return;
        }
        if !pre && term > self.members_up[id].term {
            self.become_follower(now_us, id, term);
        }
        let member = &self.members_up[id];
        let future = pre && term > member.term;
        let granted = term >= member.term && (future || member.vote.is_none_or(|vote| vote == from));
        let reply = Message::VoteReply { from: id, term: if granted { term } else { member.term }, pre, granted };
        let departure_us = if granted && !pre {
            let synced_us = now_us + self.race.sync_us;
            let member = &mut self.members_up[id];
            member.vote = Some(from);
            member.synced_us = synced_us;
            self.reset_timer(now_us, id);
            synced_us
        } else {
            now_us.max(member.synced_us)
        };
        self.send(departure_us, id, from, reply);
    }

    fn become_follower(&mut self, now_us: f64, id: usize, term: u32) {
        let member = &mut self.members_up[id];
        member.term = term;
        member.vote = None;
        member.role = Role::Follower;
        if self.race.resets_on_new_term {
            self.reset_timer(now_us, id);
        }
    }

    fn count_votes(&mut self, now_us: f64, id: usize) -> bool {
        let member = &self.members_up[id];
        if member.granted.count_ones() <= self.race.members / 2 {
            return false;
        }
        match member.role {
            Role::PreCandidate => {
                self.become_candidate(now_us, id);
                false
            }
            Role::Candidate => true,
            Role::Follower => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn two_of_three(connects: bool) -> Race {
        Race {
            members: 3,
            waiting: 2,
            lo_us: 3e6,
            hi_us: 6e6,
            trip_us: (150e3, 150e3),
            sync_us: 5e3,
            pre_vote: true,
            connects,
            resets_on_new_term: false,
            checks: None,
        }
    }

    /// Two timeouts are less than d apart with probability 1 − (1 − d/range)².
    fn within(fraction: f64) -> f64 {
        1.0 - (1.0 - fraction) * (1.0 - fraction)
    }

    #[test]
    fn on_new_connections_votes_split_between_one_and_three_trips() {
        let split = two_of_three(true).split_vote_cost().again;
        let expected = within(0.15) - within(0.05);
        assert!((split - expected).abs() < 0.01, "{split} {expected}");
    }

    #[test]
    fn without_connections_votes_split_within_one_trip() {
        let split = two_of_three(false).split_vote_cost().again;
        assert!((split - within(0.05)).abs() < 0.01, "{split}");
    }

    #[test]
    fn votes_do_not_split_without_a_rival() {
        for waiting in [0, 1] {
            let none = Race { waiting, ..two_of_three(true) }.split_vote_cost();
            assert_eq!(none, SplitVoteCost { again: 0.0, cost_us: 0.0 });
        }
        let far = Race { lo_us: 3e6, hi_us: 3e9, ..two_of_three(true) }.split_vote_cost();
        assert!(far.again < 0.01, "{far:?}");
    }
}
