//! What several masters and a leaderless store promise, under random faults.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::{Domain, Rng, SimTime};
use ha_lab_systems::ha::multi_writer::{Key, store_of};
use ha_lab_test_support::sampling::{sample_or, seeds};

/// The first two need keepalived.
const FAULTS: [&str; 11] = [
    "service_crash {a}",
    "service_crash {b}",
    "cut {a} {b}",
    "cut {a} -> {b}",
    "kill {a}",
    "process_crash {a}",
    "power_loss {a}",
    "freeze {a}",
    "disk_full {a}",
    "loss {a} {b} 30%",
    "delay {a} {b} 700ms",
];

/// Plays 40 s of faults that all end, and 50 s without faults, whose last 20 s have no requests. No disk is lost.
fn play(rng: &mut Rng, database: &str, nodes: u64, has_wrong_clocks: bool) -> (String, Player) {
    let has_keepalived = rng.below(3) == 0 && !database.contains("leaderless, conflicts: keep_both");
    let (ingress, faults) = if has_keepalived { ("keepalived: on\n", &FAULTS[..]) } else { ("", &FAULTS[2..]) };
    let mut events = vec!["70s: load 0x".to_owned()];
    for start in (2..30).step_by(5) {
        let first = rng.below(nodes);
        let [a, b] =
            [first, (first + 1 + rng.below(nodes - 1)) % nodes].map(|index| char::from(b'A' + index as u8).to_string());
        let fault = faults[rng.below(faults.len() as u64) as usize].replace("{a}", &a).replace("{b}", &b);
        events.push(format!("{start}s: {fault} for {}s", 1 + rng.below(12)));
        events.extend(
            has_wrong_clocks.then(|| format!("{start}s: clock_jump {b} {}s", 2 * rng.below(10).cast_signed() - 9)),
        );
    }
    let yaml = format!(
        "{ingress}database: {{{database}, nodes: {nodes}}}\nclients: {{sites: 3, rate: 12/s}}\nevents: [{}]",
        events.join(", ")
    );
    let mut player = Player::new(read(&yaml).unwrap_or_else(|error| panic!("{yaml}: {error}")));
    player.seek(SimTime::from_us(90_000_000));
    (yaml, player)
}

/// Returns a leaderless store with random quorums, and its number of nodes.
fn store(rng: &mut Rng, overlaps: bool) -> (String, u64) {
    let n = 2 + rng.below(4);
    let w = 1 + rng.below(n);
    let r = if overlaps { n + 1 - w } else { 1 + rng.below(n) };
    let rule = ["last_write_wins", "keep_both"][rng.below(2) as usize];
    (format!("product: leaderless, conflicts: {rule}, n: {n}, w: {w}, r: {r}"), (n + rng.below(2)).max(3))
}

#[test]
fn generated_copies_agree_after_all_repairs() {
    let mut overwritten = 0;
    for seed in seeds(sample_or(12, 60)) {
        let rng = &mut Rng::keyed(seed, Domain::Request, 0, 0);
        let (database, nodes) = if let Some(rule) = ["last_write_wins", "keep_both", "merge"].get(seed as usize % 4) {
            (format!("product: multi-master, conflicts: {rule}"), 2 + rng.below(3))
        } else {
            let (database, nodes) = store(rng, false);
            (database + ", anti_entropy: 5s", nodes)
        };
        let (yaml, player) = play(rng, &database, nodes, true);
        let (recorder, options) = (player.metrics_recorder(), player.world().config().multi_writer().unwrap());
        let on_disk = |node: &_| {
            let store = store_of(player.world(), *node).unwrap();
            (0..16)
                .map(|key| store.get(Key::Value(key)).iter().map(|version| version.id).collect())
                .collect::<Vec<Vec<_>>>()
        };
        let disks: Vec<_> = player.run().layout().data[..options.copies()].iter().map(on_disk).collect();
        assert!(disks.iter().all(|disk| *disk == disks[0]), "{yaml}");
        assert_eq!(recorder.copies().unwrap().differ_since(player.now()), None, "{yaml}");
        assert!(recorder.lost() == 0 || !options.conflicts().keeps_every_write(), "{yaml}");
        overwritten += recorder.lost();
    }
    assert!(overwritten > 0);
}

#[test]
fn generated_reads_are_fresh_if_strict_quorums_overlap() {
    let mut stale_without_overlap = 0;
    for seed in seeds(sample_or(12, 60)) {
        let (rng, overlaps) = (&mut Rng::keyed(seed, Domain::Request, 1, 0), seed % 4 != 0);
        let (database, nodes) = store(rng, overlaps);
        let (yaml, player) = play(rng, &database, nodes, false);
        let reads = player.metrics().reads;
        assert!(reads.served > 0 && (reads.stale == 0 || !overlaps), "{yaml}: {reads:?}");
        stale_without_overlap += reads.stale;
    }
    assert!(stale_without_overlap > 0);
}
