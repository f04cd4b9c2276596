//! The player's attempts in the browser's storage, one for each drill, so that neither another drill nor closing the tab loses one.
//!
//! Entries that this release can't read are written back as they are.

use ha_lab_drill::{Attempt, Ticket};
use serde_json::{Value, json};

use crate::browser::Store;

/// The local storage key, which ends with the number of the format.
const KEY: &str = "drill-attempts-1";
/// The key of the tab's latest attempt. Earlier releases have only this.
const LATEST: &str = "drill-attempt";
/// Beyond this number, the oldest practice drill makes room, or else the oldest homework.
const MAX_ATTEMPTS: usize = 100;

/// The lowest number that [`Ticket::for_student`] gives. The lobby's own numbers have four digits.
pub const FIRST_HOMEWORK: u32 = 100_000;

pub fn is_homework(ticket: &Ticket) -> bool {
    ticket.number >= FIRST_HOMEWORK
}

fn entries() -> Vec<Value> {
    match Store::Local.get(KEY).and_then(|text| serde_json::from_str(&text).ok()) {
        Some(Value::Array(entries)) => entries,
        _ => Vec::new(),
    }
}

fn read(entry: &Value) -> Option<Attempt> {
    Attempt::from_json(entry["attempt"].as_str()?)
}

/// Returns the attempts, the newest first, each with its score if it is finished.
pub fn list() -> Vec<(Attempt, Option<u64>)> {
    entries().iter().filter_map(|entry| Some((read(entry)?, entry["score"].as_u64()))).collect()
}

pub fn find(ticket: &Ticket) -> Option<Attempt> {
    let latest = Store::Tab.get(LATEST).and_then(|json| Attempt::from_json(&json));
    let all =
        entries().iter().filter_map(read).chain(latest).filter(|attempt| attempt.ticket == *ticket).collect::<Vec<_>>();
    all.into_iter().max_by_key(|attempt| (attempt.prevention.is_some(), attempt.elapsed_s))
}

/// Stores an attempt. A drill that another tab has finished stays finished.
pub fn store(attempt: &Attempt, score: Option<u32>) {
    Store::Tab.set(LATEST, &attempt.to_json());
    let (own, mut entries) = split(&attempt.ticket);
    if score.is_none() && own.iter().any(|entry| entry["score"].is_u64()) {
        return;
    }
    if entries.len() >= MAX_ATTEMPTS {
        let practice = entries.iter().rposition(|entry| read(entry).is_some_and(|other| !is_homework(&other.ticket)));
        entries.remove(practice.unwrap_or(entries.len() - 1));
    }
    entries.insert(0, json!({ "attempt": attempt.to_json(), "score": score }));
    Store::Local.set(KEY, &Value::Array(entries).to_string());
}

pub fn remove(ticket: &Ticket) {
    Store::Tab.remove(LATEST);
    Store::Local.set(KEY, &Value::Array(split(ticket).1).to_string());
}

/// Returns the entries of a drill, and the others.
fn split(ticket: &Ticket) -> (Vec<Value>, Vec<Value>) {
    entries().into_iter().partition(|entry| read(entry).is_some_and(|attempt| attempt.ticket == *ticket))
}

/// Whether the guided drill has a score. The course asks this, so it reads no attempt, which would need the code of the drills.
pub fn has_finished_guided() -> bool {
    let guided = Ticket::guided();
    let finished = entries().into_iter().filter(|entry| entry["score"].is_u64());
    let mut attempts = finished.filter_map(|entry| serde_json::from_str::<Value>(entry["attempt"].as_str()?).ok());
    attempts.any(|attempt| attempt["ticket"]["number"] == guided.number && attempt["ticket"]["level"] == guided.level)
}
