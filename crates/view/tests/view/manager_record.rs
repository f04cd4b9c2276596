//! The rows of the manager's box, on generated runs. The box reads the members' memory, and this test reads only the trace.

use std::collections::BTreeMap;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::{Domain, Event, Rng, SimTime};
use ha_lab_systems::ha::manager::registry::Note;
use ha_lab_systems::ha::manager::tree::Change;
use ha_lab_systems::ha::note;
use ha_lab_test_support::sampling::{on_all_cores, sample_or, seeds};
use ha_lab_text::{Lang, Names};
use ha_lab_view::families::cluster::manager::{Record, Row, Status};

const SYSTEMS: [&str; 7] = [
    "scenario: worker-crash",
    "scenario: worker-crash-zookeeper",
    "scenario: herd-effect",
    "scenario: no-herd",
    "scenario: manager-lease",
    "database: {product: patroni, nodes: 3, ttl: 20s, loop_wait: 3s, retry_timeout: 3s}",
    "database: kafka",
];

fn generate(seed: u64) -> String {
    let mut rng = Rng::keyed(seed, Domain::Step, 0, 0);
    let event = |index: u64| {
        let verb = ["kill", "kill", "freeze", "isolate", "stop"][rng.below(5) as usize];
        let machine = ["A", "B", "C", "M1", "M2", "M3"][rng.below(6) as usize];
        format!("{}ms: {verb} {machine} for {}s", 2_000 + 7_000 * index + rng.below(7_000), 2 + rng.below(28))
    };
    let events = (0..5).map(event).collect::<Vec<_>>().join(", ");
    format!("{}\nseed: {seed}\nclients: {{canary: off}}\nevents: [{events}]", SYSTEMS[seed as usize % SYSTEMS.len()])
}

/// Returns the notes of each leader, until the next is elected. One that resumes after a pause may log old changes.
fn notes(player: &Player) -> impl Iterator<Item = (SimTime, Note)> {
    let (members, mut terms) = (&player.world().config().layout.members, BTreeMap::new());
    player.key_events().iter().filter_map(move |record| match record.event {
        Event::Note { machine, note: note::Note::Decided { epoch, .. }, .. } if members.contains(&machine) => {
            terms.insert(machine, epoch);
            None
        }
        Event::Note { machine, note: note::Note::Registry(note), .. }
            if terms.get(&machine) == terms.values().max() =>
        {
            Some((record.at, note))
        }
        _ => None,
    })
}

/// Returns each key with its value and token, according to the changes that the leaders have logged.
fn logged(player: &Player, names: &Names, has_queue: bool) -> BTreeMap<String, (String, u32)> {
    let config = player.world().config();
    let mut leases = vec![vec![1]; config.layout.data.len()];
    let mut replaced = Vec::new();
    let mut owners: Vec<_> = (0..config.shards()).map(|shard| (Some(shard), 1)).collect();
    let mut queue: BTreeMap<u32, u8> =
        (0..leases.len() as u8).filter(|_| has_queue).map(|worker| (u32::from(worker), worker)).collect();
    for (_, note) in notes(player) {
        match note {
            Note::Registered { worker, lease, .. } => {
                replaced = std::mem::replace(&mut leases[usize::from(worker)], vec![lease]);
            }
            Note::Queued { worker, .. } => leases[usize::from(worker)].append(&mut replaced),
            Note::Revoked { worker, lease } => leases[usize::from(worker)].retain(|own| *own != lease),
            Note::Assigned { shard, worker, token } | Note::HandedOver { shard, to: worker, token, .. } => {
                owners[usize::from(shard)] = (Some(worker), token);
            }
            Note::Vacant { shard, token } => owners[usize::from(shard)] = (None, token),
            Note::Znode { path, change: Change::Created { owner } } => queue.extend(path.number().zip(owner)),
            Note::Znode { path, change: Change::Deleted } => _ = queue.remove(&path.number().unwrap()),
            _ => {}
        }
    }
    let alive = (0..).zip(&leases).filter(|(worker, own)| !own.is_empty() && !queue.values().any(|it| it == worker));
    // Of two rows with the same key, the test reads the last.
    let alive = alive.map(|(worker, own)| (names.node(worker), (if own.len() > 1 { "new" } else { "" }.to_owned(), 0)));
    let owners = (1..).zip(owners).map(|(number, (owner, token))| {
        let key = if config.shards() == 1 { "leader".to_owned() } else { number.to_string() };
        (key, (owner.map_or("nobody".to_owned(), |worker| names.node(worker)), token))
    });
    let queue = queue.iter().map(|(number, worker)| (format!("n_{number}"), (names.node(*worker), 0)));
    alive.chain(owners).chain(queue).collect()
}

fn last_part(row: &Row) -> &str {
    row.key.rsplit('/').next().unwrap()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_row_matches_what_the_manager_has_logged() {
    on_all_cores(seeds(sample_or(28, 700)), |seed| {
        let yaml = generate(seed);
        let mut player = Player::new(read(&yaml).expect(&yaml));
        let names = Names::of(player.world().config());
        let mut before: Option<(SimTime, Record)> = None;
        for at in (1..=160).map(|step| SimTime::from_us(step * 377_000)) {
            player.seek(at);
            let (record, expected) =
                (Record::of(&player, &names, Lang::En).unwrap(), logged(&player, &names, yaml.contains("herd")));
            let context = format!("at {at:?} in\n{yaml}");
            let entries = || {
                record
                    .rows
                    .iter()
                    .filter(|row| !row.is_heading && row.status != Status::Deleted && row.key != "in sync")
            };
            let shown: BTreeMap<_, _> = entries().map(|row| (last_part(row), &row.value)).collect();
            assert_eq!(shown, expected.iter().map(|(key, (value, _))| (key.as_str(), value)).collect(), "{context}");
            for row in entries().filter(|row| row.note.contains("token")) {
                assert!(row.note.ends_with(&format!("token {}", expected[last_part(row)].1)), "{row:?} {context}");
            }
            let members = player.world().config().layout.members.iter();
            let running = members.filter(|id| player.world().machine(**id).status() == ha_lab_sim::Status::Up).count();
            assert!(record.is_frozen == (running < 2) || running >= 2 && yaml.contains("isolate M"), "{context}");
            if let Some((then, record)) = before.replace((at, record)).filter(|(_, record)| record.has_leader) {
                check_expiries(&player, &names, (then, &record), &context);
            }
        }
    });
}

/// Checks that the box announced the leases that have expired since it was read.
fn check_expiries(player: &Player, names: &Names, (then, record): (SimTime, &Record), context: &str) {
    for (_, note) in notes(player).filter(|(at, _)| *at > then) {
        let Note::Expired { worker, .. } = note else { continue };
        let name = names.node(worker);
        for row in record.rows.iter().filter(|row| row.bar.is_some() && (last_part(row) == name || row.value == name)) {
            // A lease that is queued behind an expired one has no bar of its own.
            let is_announced = row.note == "expires in 1 s" || row.value == "old" && row.note == "expired";
            assert!(row.bar < Some(0.1) && is_announced, "{row:?} {context}");
        }
    }
}
