//! Tracks which members a leader is connected to. etcd rejects a membership change that could lose the quorum
//! (`--strict-reconfig-check`; `etcdserver/server.go`, `mayAddMember` and `mayRemoveMember`).

use ha_lab_sim::{LocalTime, MachineId, Micros};

use super::super::raft::{Busy, Change, Members};

/// How long a connection may be silent before it counts as down (`rafthttp.ConnReadTimeout`).
const READ_TIMEOUT_US: Micros = 5_000_000;

/// How long a restored connection must stay up before it counts as healthy (`HealthInterval`).
const HEALTH_US: Micros = 5_000_000;

/// A member's connections to the others. A peer without a known problem counts as healthy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Peers(Vec<Peer>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Peer {
    machine: MachineId,
    /// When the peer was last heard from.
    heard_at: LocalTime,
    /// Whether the connection was closed, with nothing received since.
    closed: bool,
    /// When the connection was last restored.
    restored_at: Option<LocalTime>,
}

impl Peer {
    fn is_active(&self, now: LocalTime, read_timeout_us: Micros) -> bool {
        !self.closed && now.since(self.heard_at) <= read_timeout_us
    }

    fn is_healthy(&self, now: LocalTime, read_timeout_us: Micros) -> bool {
        self.is_active(now, read_timeout_us)
            && self.restored_at.is_none_or(|restored_at| now.since(restored_at) >= HEALTH_US)
    }
}

/// Returns the read timeout. etcd's connections send three keep-alives per timeout; heartbeats take their place here.
fn read_timeout_us(heartbeat_us: Micros) -> Micros {
    READ_TIMEOUT_US.max(3 * heartbeat_us)
}

impl Peers {
    /// Records a message from a peer.
    pub(super) fn record_message(&mut self, now: LocalTime, machine: MachineId, heartbeat_us: Micros) {
        match self.0.iter_mut().find(|peer| peer.machine == machine) {
            Some(peer) => {
                if !peer.is_active(now, read_timeout_us(heartbeat_us)) {
                    (peer.closed, peer.restored_at) = (false, Some(now));
                }
                peer.heard_at = now;
            }
            None => self.0.push(Peer { machine, heard_at: now, closed: false, restored_at: None }),
        }
    }

    /// Records that the connection to a peer was closed.
    pub(super) fn closed(&mut self, machine: MachineId) {
        if let Some(peer) = self.0.iter_mut().find(|peer| peer.machine == machine) {
            peer.closed = true;
        }
    }

    /// Starts tracking all voters when this member becomes leader.
    pub(super) fn track_voters(&mut self, now: LocalTime, members: Members) {
        for machine in members.voters() {
            if !self.0.iter().any(|peer| peer.machine == machine) {
                self.0.push(Peer { machine, heard_at: now, closed: false, restored_at: None });
            }
        }
    }

    /// Whether the connection to a peer is up.
    pub(super) fn is_connected(&self, now: LocalTime, machine: MachineId, heartbeat_us: Micros) -> bool {
        self.0.iter().any(|peer| peer.machine == machine && peer.is_active(now, read_timeout_us(heartbeat_us)))
    }

    /// Returns when the connection to a peer was last restored, or `None` if it has never been lost.
    pub(super) fn restored_at(&self, machine: MachineId) -> Option<LocalTime> {
        self.0.iter().find(|peer| peer.machine == machine)?.restored_at
    }

    /// Returns why the change must wait for more healthy members, if it must. A dead member or a learner can always be
    /// removed.
    pub(super) fn change_refusal(
        &self,
        now: LocalTime,
        (me, members): (MachineId, Members),
        change: Change,
        heartbeat_us: Micros,
    ) -> Option<Busy> {
        let read_timeout_us = read_timeout_us(heartbeat_us);
        let peer = |machine: MachineId| self.0.iter().find(|peer| peer.machine == machine);
        let is_healthy = |machine: &MachineId| {
            *machine == me || peer(*machine).is_none_or(|peer| peer.is_healthy(now, read_timeout_us))
        };
        let voters = members.voters().count();
        let healthy = members.voters().filter(is_healthy).count();
        let allowed = match change {
            Change::AddVoter(_) | Change::AddLearner(_) => healthy == voters,
            Change::Remove(machine) => {
                let is_down = machine != me && peer(machine).is_some_and(|peer| !peer.is_active(now, read_timeout_us));
                !members.is_voter(machine) || is_down || healthy > 1 + (voters - 1) / 2
            }
        };
        (!allowed).then_some(Busy::Unhealthy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const S: Micros = 1_000_000;
    const HEARTBEAT_US: Micros = S / 10;

    fn m(number: usize) -> MachineId {
        MachineId::from_index(number)
    }

    /// Checks a change on the first of three members, which leads and hasn't heard from those in `silent` for six
    /// seconds.
    fn change_refusal(silent: &[usize], change: Change) -> Option<Busy> {
        let members = Members::of((0..3).map(m));
        let mut peers = Peers::default();
        peers.track_voters(LocalTime::from_us(S), members);
        for second in 1..=20 {
            for other in [1, 2].into_iter().filter(|other| second <= 14 || !silent.contains(other)) {
                peers.record_message(LocalTime::from_us(second * S), m(other), HEARTBEAT_US);
            }
        }
        peers.change_refusal(LocalTime::from_us(20 * S), (m(0), members), change, HEARTBEAT_US)
    }

    #[test]
    fn no_member_or_learner_is_added_while_a_voter_is_down() {
        for add in [Change::AddVoter(m(3)), Change::AddLearner(m(3))] {
            assert_eq!(change_refusal(&[], add), None);
            assert_eq!(change_refusal(&[2], add), Some(Busy::Unhealthy));
        }
    }

    #[test]
    fn a_dead_member_may_be_removed_but_not_one_that_the_quorum_needs() {
        assert_eq!(change_refusal(&[2], Change::Remove(m(2))), None);
        assert_eq!(change_refusal(&[2], Change::Remove(m(1))), Some(Busy::Unhealthy));
        assert_eq!(change_refusal(&[], Change::Remove(m(1))), None);
    }

    #[test]
    fn a_reconnected_member_is_healthy_after_five_seconds() {
        let members = Members::of((0..3).map(m));
        let mut peers = Peers::default();
        let at = |second: Micros| LocalTime::from_us(second * S);
        peers.record_message(at(1), m(1), HEARTBEAT_US);
        peers.closed(m(1));
        for second in 10..=16 {
            peers.record_message(at(second), m(1), HEARTBEAT_US);
            let refusal = peers.change_refusal(at(second), (m(0), members), Change::AddVoter(m(3)), HEARTBEAT_US);
            assert_eq!(refusal.is_none(), second >= 15, "second {second}");
        }
    }
}
