//! The activity shown on the card of a Raft or Zab member.

use ha_lab_engine::explain::configuration;
use ha_lab_engine::player::Player;
use ha_lab_sim::Micros;
use ha_lab_systems::ha::manager::member::CoreRef;
use ha_lab_systems::ha::manager::{Member, raft, zab};
use ha_lab_text::MemberActivity;

use super::quorum::voters_in_contact;

/// Returns a member's activity. `left_us` is the time left on its timer.
pub(crate) fn member_state(player: &Player, member: &Member, left_us: Micros) -> MemberActivity {
    if member.is_outside() {
        return MemberActivity::Outside;
    }
    match member.inside() {
        CoreRef::Raft(server) => {
            raft_non_voter(player, server).unwrap_or_else(|| raft_activity(player, member, server, left_us))
        }
        CoreRef::Zab(server) if !server.voters().newest().contains(server.me()) => zab_non_voter(server),
        CoreRef::Zab(server) => zab_activity(member, server, left_us),
    }
}

type Raft = raft::Raft<ha_lab_systems::ha::manager::Cmd>;

/// Returns the status of a server that isn't a voter. This uses the ensemble's configuration, because a removed
/// follower isn't notified and keeps requesting votes.
fn raft_non_voter(player: &Player, server: &Raft) -> Option<MemberActivity> {
    let world = player.world();
    let members = configuration(world).filter(|members| !members.contains(&server.me()))?;
    let leader = members.iter().copied().find(|id| {
        let joins = |leader: &raft::Leader| leader.catch_up.is_some_and(|new| new.server == server.me());
        let member = super::cards::member(world.machine(*id)).map(Member::inside);
        matches!(member, Some(CoreRef::Raft(server)) if server.as_leader().is_some_and(joins))
    });
    Some(match leader {
        Some(leader) => MemberActivity::Joins { leader },
        None if server.log().last_index() == 0 => MemberActivity::Spare,
        None => MemberActivity::Removed,
    })
}

fn raft_activity(player: &Player, member: &Member, server: &Raft, left_us: Micros) -> MemberActivity {
    let term = server.term();
    let (votes, needed) = (server.votes().count() as u32, server.configuration().1.quorum());
    match server.role() {
        raft::Role::Leader(_) if member.serves_as_leader().is_some() => {
            let voter_count = server.configuration().1.voters().count() as u32;
            MemberActivity::Leads {
                term,
                with: voters_in_contact(player, server.me(), server),
                of: voter_count,
                beat_us: left_us,
            }
        }
        raft::Role::Leader(_) => MemberActivity::Takes { term },
        raft::Role::Candidate(_) => MemberActivity::Stands { term, pre: false, votes, needed },
        raft::Role::PreCandidate(_) => MemberActivity::Stands { term: term + 1, pre: true, votes, needed },
        raft::Role::Follower => match server.leader() {
            Some(leader) => MemberActivity::Follows { leader, term, left_us },
            None => MemberActivity::Waits { term, left_us },
        },
    }
}

/// Returns the status of a non-voting Zab server. It follows the leader, but doesn't count toward a quorum.
fn zab_non_voter(server: &zab::Zab<ha_lab_systems::ha::manager::Ensemble>) -> MemberActivity {
    match server.state() {
        zab::State::Following { leader, .. } if !server.serves() => MemberActivity::Joins { leader },
        _ if server.config().members.contains(server.me()) => MemberActivity::Removed,
        _ => MemberActivity::Spare,
    }
}

fn zab_activity(
    member: &Member,
    server: &zab::Zab<ha_lab_systems::ha::manager::Ensemble>,
    left_us: Micros,
) -> MemberActivity {
    match server.state() {
        zab::State::Stopping | zab::State::Looking => {
            let vote = server.vote();
            let same = |ballot: &&zab::Notification| ballot.vote.leader == vote.leader;
            let votes = server.received().map_or(0, |ballots| ballots.values().filter(same).count());
            MemberActivity::Looks {
                vote: vote.leader,
                round: server.round(),
                votes: votes as u32,
                needed: server.voters().newest().quorum(),
            }
        }
        zab::State::Following { leader, .. } if server.serves() => {
            MemberActivity::Follows { leader, term: server.epoch(), left_us }
        }
        zab::State::Following { leader, .. } => MemberActivity::Joins { leader },
        zab::State::Leading { .. } if member.serves_as_leader().is_some() => {
            let members = server.voters().newest();
            let serving = server.learners().filter(|(_, learner)| learner.phase == zab::LearnerPhase::Serving);
            let in_contact =
                serving.map(|(id, _)| id).chain([server.me()]).filter(|id| members.contains(*id)).count() as u32;
            MemberActivity::Leads { term: server.epoch(), with: in_contact, of: members.len(), beat_us: left_us }
        }
        zab::State::Leading { .. } => MemberActivity::Takes { term: server.epoch() },
        zab::State::Halted => MemberActivity::Halted { left_us },
    }
}
