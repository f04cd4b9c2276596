//! Partitions that overlap other network faults.

use ha_lab_sim::{MachineId, SimTime};

use super::{assert_round_trip, valid};
use crate::scenario::{Action, Run};

/// Returns the links between the data nodes that are blocked at each of these times, such as `AB BC`.
fn blocked<const N: usize>(faults: &str, seconds: [u64; N]) -> [String; N] {
    let scenario = valid(&format!("database: 3\n{faults}"));
    assert_round_trip(&scenario);
    let mut run = Run::new(&scenario, 1);
    run.start(&mut ());
    seconds.map(|second| {
        run.run_until(SimTime::from_us(second * 1_000_000), &mut ());
        let node = |index: usize| -> MachineId { run.layout().data[index] };
        let links = [("AB", 0, 1), ("AC", 0, 2), ("BC", 1, 2)].into_iter();
        let blocked = links.filter(|(_, from, to)| !run.world().network().passes(node(*from), node(*to)));
        blocked.map(|(name, ..)| name).collect::<Vec<_>>().join(" ")
    })
}

#[test]
fn the_end_of_a_partition_leaves_cut_links_cut() {
    assert_eq!(blocked("events: [1s: cut A B, 2s: isolate C for 2s]", [3, 5]), ["AB AC BC", "AB"]);
    assert_eq!(blocked("events: [2s: isolate C for 2s, 3s: cut master C, 6s: heal]", [5, 7]), ["AC", ""]);
    let recurring = "faults: {recurring: [{do: isolate C, mttf: 2s, mttr: 2s, distribution: fixed}]}";
    assert_eq!(blocked(&format!("{recurring}\nevents: [1s: cut A B]"), [3, 5]), ["AB AC BC", "AB"]);
}

#[test]
fn an_isolation_adds_to_the_partition_and_ends_alone() {
    assert_eq!(blocked("events: [1s: isolate A, 2s: isolate B]", [1, 3]), ["AB AC", "AB AC BC"]);
    assert_eq!(blocked("events: [1s: isolate A, 2s: isolate A B]", [3]), ["AC BC"]);
    let overlap = "events: [1s: isolate A for 3s, 2s: isolate B for 4s]";
    assert_eq!(blocked(overlap, [3, 5, 7]), ["AB AC BC", "AB BC", ""]);
    assert_eq!(blocked("events: [1s: isolate A for 5s, 2s: isolate B for 2s]", [5, 7]), ["AB AC", ""]);
}

#[test]
fn an_isolation_of_the_master_adds_to_the_partition() {
    assert_eq!(blocked("events: [1s: isolate B, 2s: isolate master]", [3]), ["AB AC BC"]);
    assert_eq!(blocked("events: [1s: isolate master, 20s: isolate master]", [19, 21]), ["AB AC", "AB AC BC"]);
    assert_eq!(blocked("events: [1s: isolate master, 20s: isolate B for 5s]", [21, 26]), ["AB AC BC", "AB AC"]);
}

#[test]
fn the_end_of_a_replaced_partition_leaves_the_new_one() {
    assert_eq!(blocked("events: [1s: isolate A for 3s, 2s: partition A | B]", [3, 5]), ["AB BC", "AB BC"]);
    assert_eq!(blocked("events: [1s: isolate A, 4s: heal, 2s: partition A | B]", [3, 5]), ["AB BC", ""]);
}

#[test]
fn without_a_cut_a_partition_ends_in_a_heal() {
    assert_eq!(valid("events: [2s: isolate C for 2s]").faults.scheduled[1].action, Action::Heal);
}
