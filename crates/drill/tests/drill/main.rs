//! Tests of generated drills.
#![cfg(not(target_arch = "wasm32"))]

mod fairness;
mod formats;
mod play;

use ha_lab_drill::{Drill, Kind, Shift, Ticket};

/// Returns the first `count` drills of a kind at a level.
fn tickets(kind: &str, level: u8, count: u64) -> Vec<Ticket> {
    let is_of_kind = |ticket: &Ticket| Drill::generate(ticket).unwrap().cause.id == kind;
    (1..100_000).map(|number| Ticket::new(number, level)).filter(is_of_kind).take(count as usize).collect()
}

/// Returns the first drills of a level, `count` of each kind.
fn rounds(level: u8, count: u64) -> impl Iterator<Item = Ticket> {
    let kinds = Kind::built_in().iter().filter(|kind| kind.levels.contains(&level)).count();
    (1..=kinds as u32 * count as u32).map(move |number| Ticket::new(number, level))
}

/// Returns the first drill of each kind, at its lowest level.
fn one_of_each_kind() -> Vec<Ticket> {
    Kind::built_in().iter().flat_map(|kind| tickets(&kind.name, kind.levels[0], 1)).collect()
}

/// Starts a drill, and gives those of the orders that are possible in it.
fn with_orders(ticket: &Ticket, orders: &[&str]) -> Shift {
    let mut shift = Shift::start(ticket).unwrap();
    for order in orders {
        shift.give(ha_lab_drill::Order::read(order, 0).unwrap());
    }
    shift
}
