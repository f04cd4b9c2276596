//! Tests of generated drills.
#![cfg(not(target_arch = "wasm32"))]

mod advice;
mod fairness;
mod formats;
mod monitoring;
mod play;
mod review;

use ha_lab_drill::{Drill, LEVELS, Shift, Ticket};

fn ticket(generator: u32, number: u32, level: u8) -> Ticket {
    Ticket { generator, ..Ticket::new(number, level) }
}

/// Returns the first drill of a kind at a level.
fn first_of(generator: u32, kind: &str, level: u8) -> Ticket {
    ticket(generator, 1, level).next_with(&|other| other.name == kind).unwrap()
}

fn newest(kind: &str, level: u8) -> Drill {
    Drill::generate(&first_of(2, kind, level)).unwrap()
}

/// Returns consecutive drills of a level, `count` of each kind. `HALAB_SEED` chooses the first round.
fn rounds(generator: u32, level: u8, count: u64) -> impl Iterator<Item = Ticket> {
    let kinds = ticket(generator, 1, level).built_in_kinds().len() as u32;
    let before = kinds * std::env::var("HALAB_SEED").map_or(0, |seed| seed.parse().unwrap());
    (1..=kinds * count as u32).map(move |number| ticket(generator, before + number, level))
}

/// Returns the first drill of each kind, at its lowest level.
fn one_of_each_kind(generator: u32) -> Vec<Ticket> {
    let mut tickets: Vec<Ticket> = Vec::new();
    for next in LEVELS.into_iter().flat_map(|level| rounds(generator, level, 1)) {
        if tickets.iter().all(|other| other.built_in_kind().unwrap().name != next.built_in_kind().unwrap().name) {
            tickets.push(next);
        }
    }
    tickets
}

/// Starts a drill, and gives those of the orders that are possible in it.
fn with_orders(ticket: &Ticket, orders: &[&str]) -> Shift {
    let mut shift = Shift::start(ticket).unwrap();
    for order in orders {
        shift.give(ha_lab_drill::Order::read(order, 0).unwrap());
    }
    shift
}
