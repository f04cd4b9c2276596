//! Checks client histories for linearizability, per key, with `stateright`'s `LinearizabilityTester`.

use std::collections::BTreeMap;
use std::fmt::Write;

use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Op {
    Write(u32),
    Read,
}

/// An event in a history.
#[derive(Clone, Copy, Debug)]
pub struct Event {
    pub at_us: u64,
    pub client: usize,
    pub server: usize,
    pub key: u32,
    pub what: What,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    Call(Op),
    Written,
    Read(u32),
    /// The operation will never be answered.
    GaveUp,
}

/// Splits a history by key. Linearizability is local, so each key can be checked alone (Herlihy and Wing 1990).
pub fn by_key(events: &[Event]) -> BTreeMap<u32, Vec<Event>> {
    let mut keys = BTreeMap::<u32, Vec<Event>>::new();
    for event in events {
        keys.entry(event.key).or_default().push(*event);
    }
    keys
}

/// Whether the history of one key is linearizable.
pub fn is_linearizable(events: &[Event]) -> bool {
    // Unanswered reads are left out. So are unanswered writes whose value was never read: they could take effect after
    // everything else, so they fit any history, and would only slow down the search.
    let seen: Vec<u32> =
        events.iter().filter_map(|e| if let What::Read(v) = e.what { Some(v) } else { None }).collect();
    let gave_up: Vec<usize> = events.iter().filter(|e| e.what == What::GaveUp).map(|e| e.client).collect();
    let mut tester = LinearizabilityTester::new(Register(0_u32));
    let mut skipped: Vec<usize> = Vec::new();
    for (index, Event { client, what, .. }) in events.iter().enumerate() {
        let last_of_client =
            !events[index + 1..].iter().any(|e| e.client == *client && matches!(e.what, What::Call(_)));
        let open = last_of_client && gave_up.contains(client);
        let result = match what {
            What::Call(Op::Read) if open => {
                skipped.push(*client);
                Ok(&mut tester)
            }
            What::Call(Op::Write(value)) if open && !seen.contains(value) => {
                skipped.push(*client);
                Ok(&mut tester)
            }
            What::Call(Op::Write(value)) => tester.on_invoke(*client, RegisterOp::Write(*value)),
            What::Call(Op::Read) => tester.on_invoke(*client, RegisterOp::Read),
            What::Written => tester.on_return(*client, RegisterRet::WriteOk),
            What::Read(value) => tester.on_return(*client, RegisterRet::ReadOk(*value)),
            What::GaveUp => Ok(&mut tester),
        };
        result.expect("a client does one thing at a time");
    }
    tester.is_consistent()
}

pub fn tell(events: &[Event]) -> String {
    let mut text = String::new();
    for Event { at_us, client, server, what, .. } in events {
        let _ = writeln!(text, "  {at_us:>9} µs  client {client:<3} at server {server}  {what:?}");
    }
    text
}
