//! Records handler calls for the debugger, while a run is replayed. A run is the same with and without it.
#![expect(missing_docs, reason = "an item has a comment only if its name doesn't say enough")]

use std::cell::RefCell;

use ha_lab_systems::ha::script::{Call, Error, Memory, Reply};

/// A finished call.
#[derive(Clone, Debug)]
pub struct Observed {
    pub call: Call,
    pub before: Memory,
    pub after: Memory,
    pub result: Result<Reply, Error>,
    /// The lines that ran, in ascending order.
    pub lines: Vec<u16>,
    /// The last line that ran in the handler itself. An empty or missing handler has none.
    pub last_line: Option<u16>,
}

thread_local! {
    static CALLS: RefCell<Option<Vec<Observed>>> = const { RefCell::new(None) };
}

/// Records the calls on this thread during `work`, which collects them with [`take`].
pub fn observe(work: impl FnOnce()) {
    CALLS.set(Some(Vec::new()));
    work();
    CALLS.set(None);
}

/// Removes and returns the calls that have been recorded.
pub fn take() -> Vec<Observed> {
    CALLS.with_borrow_mut(|calls| calls.as_mut().map_or_default(std::mem::take))
}

/// Makes a call, and records it if that is wanted.
pub(crate) fn around(
    call: Call,
    memory: &mut Memory,
    run: impl FnOnce(Call, &mut Memory) -> Result<Reply, Error>,
) -> Result<Reply, Error> {
    if CALLS.with_borrow(Option::is_none) {
        return run(call, memory);
    }
    let before = memory.clone();
    crate::meter::reset();
    let result = run(call.clone(), memory);
    let (lines, last_line) = crate::meter::LINES.with_borrow(|lines| (lines.all.clone(), lines.last_own));
    let observed = Observed { call, before, after: memory.clone(), result: result.clone(), lines, last_line };
    CALLS.with_borrow_mut(|calls| calls.get_or_insert_default().push(observed));
    result
}
