//! Candidates that poll for the lease, as in Kubernetes' leader election (client-go, `tryAcquireOrRenew`).
//!
//! Each candidate counts the lease duration from the poll at which it first saw the last renewal. A process that has just
//! started counts from its first poll. At its first poll after that time it tries to take the lease, and the first write wins.
//!
//! The polls aren't messages. The registry's watch tells the worker when the lease has ended, which is one lease duration after
//! the last renewal, and the worker acts on that only when it polls.

use std::collections::VecDeque;
use std::rc::Rc;

use ha_lab_sim::{LocalTime, Outbox};

use super::Worker;
use crate::ha::decision::{Decision, Explain as _, Reason};
use crate::ha::manager::registry::{self, RegistryCommand, Revision, Shard};
use crate::ha::master_standby::DataNode;
use crate::ha::message::Timer;
use crate::ha::system::Ha;

/// A candidate's polls, and what the next one will find.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Polling {
    /// The times of the polls within two lease durations, oldest first.
    polls: VecDeque<LocalTime>,
    shards: Vec<Lease>,
}

/// The state of a shard's lease, as it concerns a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Lease {
    /// There is nothing to take.
    Held,
    /// The lease with this token ended at `since`.
    Ended { token: Revision, since: LocalTime, is_requested: bool },
    /// The shard has become this worker's without its request, such as in a switchover.
    Given { handed_over: bool },
    /// This worker knows that it has the shard under this token.
    Own(Revision),
}

impl Polling {
    pub(super) fn new(shards: usize) -> Self {
        Self { polls: VecDeque::new(), shards: vec![Lease::Held; shards] }
    }
}

impl Worker {
    /// Returns the shard's record as a candidate sees it: an ownership that it hasn't asked for is hidden until its next poll.
    pub(super) fn polled_record(&mut self, now: LocalTime, number: u8, shard: Shard, handed_over: bool) -> Shard {
        if self.config.poll_us().is_none() {
            return shard;
        }
        let is_master = self.node(number).and_then(DataNode::epoch_as_master) == Some(shard.token);
        let is_own = shard.owner == Some(self.index) && !self.registrar.is_stranger();
        let lease = &mut self.polling.shards[usize::from(number)];
        *lease = match (*lease, shard.owner) {
            (Lease::Ended { token, .. }, None) if token == shard.token => *lease,
            (_, None) => Lease::Ended { token: shard.token, since: now, is_requested: false },
            _ if !is_own => Lease::Held,
            (Lease::Own(token), _) if token == shard.token => *lease,
            (Lease::Ended { is_requested: true, .. }, _) => Lease::Own(shard.token),
            _ if is_master => Lease::Own(shard.token),
            (Lease::Given { .. }, _) => *lease,
            _ => Lease::Given { handed_over },
        };
        if matches!(lease, Lease::Given { .. }) { Shard { owner: None, ..shard } } else { shard }
    }

    /// Polls, and schedules the next poll. client-go's jitter factor is 1.2.
    pub(super) fn poll(&mut self, now: LocalTime, out: &mut Outbox<Ha>) {
        let (Some(pause_us), Some(cluster)) = (self.config.poll_us(), self.config.cluster()) else { return };
        out.set_timer(Timer::Registry(registry::Timer::Look), pause_us, pause_us * 22 / 10);
        let ttl_us = cluster.workers.lease.ttl_us;
        self.polling.polls.retain(|polled_at| polled_at.after(2 * ttl_us) >= now);
        self.polling.polls.push_back(now);
        let registry = Rc::clone(&self.known);
        for (number, shard) in (0..).zip(registry.shards()) {
            let position = usize::from(number);
            match self.polling.shards[position] {
                Lease::Ended { token, since, .. } if self.registrar.lease_and_expiry().is_some() => {
                    // A lease that never existed, or that its holder has released, has nothing to wait for.
                    let is_free = token == 0 || self.node(number).is_some_and(|node| node.voter().master_has_stopped());
                    let renewal_seen = self.polling.polls.iter().find(|polled_at| polled_at.after(ttl_us) >= since);
                    let has_expired = is_free || renewal_seen.is_some_and(|seen| now >= seen.after(ttl_us));
                    if has_expired && registry.exclusion(shard, self.index).is_none() {
                        self.polling.shards[position] = Lease::Ended { token, since, is_requested: true };
                        let vacancy = Reason::Learned(self.config.members()[0], Decision::Vacates { shard: number });
                        out.decides(|| {
                            (Decision::FindsLeaseFree { is_released: is_free && token != 0 }, vec![vacancy])
                        });
                        self.registrar.ask(RegistryCommand::Acquire { shard: number, token, worker: self.index }, out);
                    }
                }
                Lease::Given { handed_over } => {
                    self.polling.shards[position] = Lease::Own(shard.token);
                    self.with_node(number, out, |node, out| node.apply_shard_record(now, shard, (handed_over, 0), out));
                }
                Lease::Held | Lease::Ended { .. } | Lease::Own(_) => {}
            }
        }
    }
}
