//! Adds the user's writes and reads to generated scenarios. The grid is compared with the logs, and the history is checked by
//! `stateright`.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target, read};
use ha_lab_sim::{Domain, Rng, SimTime, Status};
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::inspect::{current_master, log_of};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::measure::{Operation, OperationState};
use ha_lab_test_support::linearizability::{Event, Op, What, is_linearizable};
use ha_lab_test_support::sampling::{on_all_cores, seeds};
use ha_lab_text::Lang;
use ha_lab_view::data::{Cell, CellState, LogGrid, Row};

use crate::description::Description;
use crate::generator::generate;
use crate::search::{Findings, check_seeds, search};

const CELLS: &str = "every cell of the grid matches its node's log";
const LOST: &str = "an acknowledged write is lost if and only if the only master lacks it";
const STALE: &str = "a history with a stale read is not linearizable";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_grids_match_the_logs() {
    search(52, generate, check, &[CELLS, LOST]);
}

#[test]
fn a_generated_write_outlives_a_frozen_former_leader() {
    check_seeds(&[351], generate, check, &[CELLS]);
}

/// Writes or reads, from any client group, and sometimes on one node.
fn operate(player: &mut Player, rng: &mut Rng) {
    let layout = player.run().layout();
    let from = Some(Target::ClientGroup(rng.below(layout.clients.len() as u64) as u8));
    let on = (rng.below(3) == 0).then(|| Target::Node(rng.below(layout.data.len() as u64) as u8));
    let action = if rng.below(2) == 0 {
        Action::Read { from, on }
    } else {
        Action::Write { value: String::new(), from, on, delayed: rng.below(2) == 0 }
    };
    // The client group may be down.
    _ = player.act(action);
}

fn check(_: &Description, scenario: &Scenario, findings: &mut Findings) {
    let (mut player, mut rng) = (Player::new(scenario.clone()), Rng::keyed(scenario.seed, Domain::Schedule, 0, 2));
    if !player.run().shape().stores_data {
        return;
    }
    for step in 1..=40 {
        player.play(SimTime::from_us(scenario.until_us / 40 * step), || false);
        check_grid(&player, findings);
        // Half of the runs show the other clients' writes during their faults.
        if step % 2 == 0 && step > 20 * (scenario.seed % 2) {
            operate(&mut player, &mut rng);
            player.play(player.now().after(rng.below(400_000)), || false);
            check_grid(&player, findings);
        }
    }
    let (world, operations) = (player.world(), player.metrics_recorder().operations());
    let masters: Vec<_> =
        world.machines().filter(|(_, it)| it.process().is_some_and(|node| node.masters().is_some())).collect();
    for write in operations.iter().filter(|it| it.state.is_acknowledged() && it.state != OperationState::Disputed) {
        if let [(_, master)] = masters[..]
            && write.entries.iter().any(|(pos, _)| pos.index > log_of(master).base_index())
        {
            // A master that was replaced while it was frozen hasn't noticed, and its log isn't the surviving one.
            let epoch = master.process().and_then(Node::masters);
            if master.status() == Status::Frozen && write.entries.iter().all(|(pos, _)| Some(pos.epoch) > epoch) {
                continue;
            }
            let has_it = log_of(master).newest_first().any(|(_, entry)| entry.own_value() == write.value);
            findings.require(LOST, has_it != (write.state == OperationState::Lost), || format!("{write:?}"));
        }
    }
    if operations.iter().any(|it| it.state == OperationState::Stale) {
        findings.require(STALE, !passes(operations), || format!("{operations:?}"));
    }
}

fn check_grid(player: &Player, findings: &mut Findings) {
    let (world, grid) = (player.world(), LogGrid::of(player, Lang::En));
    let master = current_master(world).map(|id| log_of(world.machine(id)));
    let is_ensemble = player.run().shape().decider == Decider::Members;
    let has_written = player.metrics_recorder().operations().iter().any(|it| !it.request.is_read);
    for row in &grid.rows {
        let log = log_of(world.machine(row.machine));
        for (column, cell) in row.cells.iter().enumerate() {
            let entry = cell.index.and_then(|index| log.get(index));
            let of_master = cell.index.and_then(|index| master?.get(index));
            let value = entry.and_then(|entry| entry.own_value());
            let is_shown =
                entry.is_some_and(|entry| !entry.request.is_some_and(|id| id.is_probe)) && cell.value == value;
            let (matches, is_entry) = match cell.state {
                CellState::Missing => (row.cells[column..].iter().all(|next| next.state == CellState::Missing), false),
                CellState::Snapshot => (log.base_index() > 0, false),
                CellState::Folded => (entry.is_some(), false),
                CellState::Truncated => (cell.value != value, false),
                CellState::Diverged => (is_shown && entry != of_master, true),
                _ => (is_shown && (of_master.is_none() || entry == of_master), true),
            };
            let details = || format!("{:?}, {:?}, column {column}: {cell:?} for {entry:?}", player.now(), row.machine);
            // The user's own writes show their epochs only in an ensemble.
            let epoch = entry.filter(|_| is_entry && (is_ensemble || !has_written)).map(|entry| entry.epoch);
            let is_in_its_column = |other: &Row| {
                let is_same = |it: &Cell| {
                    (it.index, it.epoch, it.value, it.state) == (cell.index, cell.epoch, cell.value, cell.state)
                };
                !is_entry || other.cells.iter().position(is_same).is_none_or(|at| at == column)
            };
            findings.require(CELLS, matches && cell.epoch == epoch && grid.rows.iter().all(is_in_its_column), details);
        }
    }
}

/// Whether the history is linearizable. Each operation counts as a client of its own, because they can overlap.
fn passes(operations: &[Operation]) -> bool {
    let mut events = Vec::new();
    for (client, operation) in operations.iter().enumerate().filter(|(_, it)| it.state != OperationState::Failed) {
        let (value, is_read) = (operation.value.unwrap_or(0).into(), operation.request.is_read);
        let end = match operation.state {
            OperationState::Pending | OperationState::Unknown => What::GaveUp,
            _ if is_read => What::Read(value),
            _ => What::Written,
        };
        let event = |at: SimTime, what| Event { at_us: at.us(), client, server: 0, key: 0, what };
        events.push(event(operation.at, What::Call(if is_read { Op::Read } else { Op::Write(value) })));
        events.push(event(operation.ended.unwrap_or(SimTime::NEVER), end));
    }
    events.sort_by_key(|event| event.at_us);
    is_linearizable(&events)
}

/// Returns the history of 40 operations in a built-in scenario.
fn history(scenario: &str, seed: u64) -> Vec<Operation> {
    let mut player = Player::with_seed(read(&format!("scenario: {scenario}")).unwrap(), seed);
    let mut rng = Rng::keyed(seed, Domain::Schedule, 0, 3);
    for _ in 0..40 {
        player.play(player.now().after(rng.between(200_000, 2_400_000)), || false);
        operate(&mut player, &mut rng);
    }
    player.metrics_recorder().operations().to_vec()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn generated_histories_under_raft_are_linearizable() {
    on_all_cores(seeds(8), |seed| {
        for scenario in [
            "no-stale-reads",
            "leader-crash",
            "leader-in-minority",
            "majority-loss",
            "duplicate-writes",
            "change-members",
        ] {
            let operations = history(scenario, seed);
            assert!(operations.iter().any(|it| it.state == OperationState::Served), "{scenario}, seed {seed}");
            assert!(passes(&operations), "{scenario}, seed {seed}: {operations:?}");
        }
    });
}

#[test]
fn standby_reads_and_asynchronous_loss_are_not_linearizable() {
    let loss = "[5s: write x delayed, 6s: kill A, 20s: read x]";
    for (scenario, events) in
        [("standby-reads", "[1s: delay A C 3s, 5s: write x, 6s: read x on C]"), ("async-loss", loss)]
    {
        let mut player = Player::new(read(&format!("scenario: {scenario}\nevents: {events}")).unwrap());
        player.seek(SimTime::from_us(25_000_000));
        let operations = player.metrics_recorder().operations();
        assert!(passes(&operations[..1]) && !passes(operations), "{operations:?}");
    }
}

/// Whether `first` precedes `second` in real time. `None` is the initial value.
fn precedes(first: Option<&Operation>, second: Option<&Operation>) -> bool {
    second
        .is_some_and(|second| first.is_none_or(|first| first.state.is_acknowledged() && first.ended < Some(second.at)))
}

/// Compares each read with every other. The order of two writes comes from the clients' times, or else from their log positions.
#[test]
fn a_read_goes_back_in_time_if_a_finished_read_returned_a_later_write() {
    let mut marked = 0;
    for seed in seeds(4) {
        for scenario in ["standby-reads", "stale-reads", "split-brain", "async-loss", "no-stale-reads"] {
            let operations = history(scenario, seed);
            let source = |read: &Operation| operations.iter().find(|it| !it.request.is_read && it.value == read.value);
            let position =
                |write: Option<&Operation>| write.and_then(|write| write.entries.first()).map(|(pos, _)| *pos);
            let has_value = |it: &Operation| matches!(it.state, OperationState::Served | OperationState::Stale);
            for (index, read) in operations.iter().enumerate() {
                let (mut expected, mut is_ambiguous) = (None, false);
                for (other, earlier) in operations.iter().enumerate() {
                    let (old, new) = (source(read), source(earlier));
                    // A retried write can be in the log both before and after one that it overlapped.
                    is_ambiguous |= old != new
                        && !precedes(old, new)
                        && !precedes(new, old)
                        && old.iter().chain(&new).any(|write| write.entries.len() > 1);
                    let is_older = precedes(old, new) || !precedes(new, old) && position(old) < position(new);
                    if has_value(read) && has_value(earlier) && earlier.ended <= Some(read.at) && is_older {
                        expected = Some(other);
                    }
                }
                let found = read.went_back_from;
                assert!(
                    found == expected || is_ambiguous,
                    "{scenario}, seed {seed}, operation {index}: {operations:?}"
                );
                assert!(found.is_none() || scenario != "no-stale-reads", "seed {seed}");
                marked += usize::from(found.is_some());
            }
        }
    }
    assert!(marked > 0);
}
