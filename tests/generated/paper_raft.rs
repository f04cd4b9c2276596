//! Random steps by hand in the paper's Raft, against the properties of its figure 3. The check doesn't use the lab's own monitor.

use std::collections::BTreeMap;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target, read};
use ha_lab_sim::{Domain, MachineId, Rng};
use ha_lab_systems::ha::paper_raft::{Entry, Role, Server, server};

const STEPS: usize = 150;

/// What the servers have done so far.
#[derive(Default)]
struct History {
    /// The leader of each term, with the longest log that it has had.
    leaders: BTreeMap<u32, (u8, Vec<Entry>)>,
    /// The committed entries, each with the first term in which a server knew that.
    committed: Vec<(Entry, u32)>,
}

impl History {
    /// Returns a property that the servers violate.
    fn check(&mut self, servers: &[Server]) -> Result<(), &'static str> {
        let require = |holds: bool, property| if holds { Ok(()) } else { Err(property) };
        for server in servers {
            let (term, log) = (server.term(), &server.persistent.log);
            if matches!(server.role, Role::Leader { .. }) {
                let (id, before) = self.leaders.entry(term).or_insert((server.id, log.clone()));
                require(*id == server.id, "Election Safety")?;
                require(log.starts_with(before), "Leader Append-Only")?;
                before.clone_from(log);
            }
            for other in servers.iter().map(|other| &other.persistent.log) {
                let same_term = log.iter().zip(other).rposition(|(own, its)| own.term == its.term);
                require(same_term.is_none_or(|at| log[..=at] == other[..=at]), "Log Matching")?;
            }
            for (at, entry) in log[..server.commit_index as usize].iter().enumerate() {
                self.committed.extend((at == self.committed.len()).then_some((*entry, term)));
                require(self.committed[at].0 == *entry, "State Machine Safety")?;
            }
        }
        let is_everywhere = |(at, (entry, term)): (usize, &(Entry, u32))| {
            self.leaders.range(term + 1..).all(|(_, (_, log))| log.get(at) == Some(entry))
        };
        require(self.committed.iter().enumerate().all(is_everywhere), "Leader Completeness")
    }
}

fn random_step(rng: &mut Rng, player: &Player) -> Action {
    let servers = player.run().layout().data.len() as u64;
    let on = Target::Node(rng.below(servers) as u8);
    let links: Vec<_> = player.world().datagrams().map(|(_, from, to, _)| [from, to]).collect();
    let link = links.get(rng.below(links.len().max(1) as u64) as usize);
    let (link, position) = (link.map(|ends| ends.map(|id| Target::Node(id.number()))), rng.below(2) as u16);
    match (rng.below(24), link) {
        (0..9, Some([from, to])) => Action::Deliver { from, to, position },
        (9..11, Some([from, to])) => Action::DropMessage { from, to, position: 0 },
        (11, Some([from, to])) => Action::Duplicate { from, to, position: 0 },
        (12 | 13, _) => Action::DeliverAll,
        (14, _) => Action::MachineCrash { on },
        (15..19, _) => Action::Restart { on },
        (19..22, _) => Action::Write { value: String::new(), from: None, on: Some(on), delayed: false },
        _ => Action::FireTimer { on },
    }
}

/// Returns the first violation in a seed's steps, and the number of committed entries.
fn play(seed: u64, options: &str) -> (Result<(), &'static str>, usize) {
    let mut player = Player::new(read(&format!("database: {{product: raft, by_hand: true, {options}}}")).unwrap());
    let (mut rng, mut history) = (Rng::keyed(seed, Domain::Schedule, 0, 0), History::default());
    for _ in 0..STEPS {
        let step = random_step(&mut rng, &player);
        if player.take_step(step).is_ok() {
            let ids = (0..player.run().layout().data.len()).map(MachineId::from_index);
            let servers: Vec<Server> = ids.map(|id| server(player.world(), id).unwrap().into_owned()).collect();
            if let Err(property) = history.check(&servers) {
                assert!(player.run().raft_violation().is_some(), "seed {seed}: the lab misses {property}");
                return (Err(property), history.committed.len());
            }
        }
    }
    assert!(options.contains("without") || player.run().raft_violation().is_none(), "seed {seed}");
    (Ok(()), history.committed.len())
}

#[test]
fn generated_steps_violate_no_property_of_raft() {
    let mut committed = 0;
    for seed in ha_lab_test_support::sampling::seeds(200) {
        let (result, entries) = play(
            seed,
            ["nodes: 3", "nodes: 4, leader: S2", "nodes: 5", "logs: {A: 1 2, B: 1, C: 1 3}"][seed as usize % 4],
        );
        assert_eq!(result, Ok(()), "seed {seed}");
        committed += entries;
    }
    assert!(committed > 0);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_steps_violate_a_property_without_any_one_rule() {
    for rule in ["election_restriction", "own_term_commit", "saved_vote", "saved_log"] {
        let options = format!("without: {rule}, logs: {{A: 1 2, B: 1, C: 1 3}}");
        assert!((0..5_000).any(|seed| play(seed, &options).0.is_err()), "{rule}");
    }
}
