//! The limits of a program. `docs/scripts.md` lists them for users.

use ha_lab_systems::ha::script::{Error, Usage};

pub(crate) const OPERATIONS_PER_CALL: u64 = 10_000;
pub(crate) const EFFECTS_PER_CALL: usize = 64;
pub(crate) const CALL_DEPTH: usize = 8;
pub(crate) const EXPRESSION_DEPTH: usize = 64;
pub(crate) const FUNCTIONS: usize = 64;
pub(crate) const VARIABLES: usize = 128;
/// The items of any value, including nested ones. It lets `this` reach its size.
pub(crate) const VALUE_ITEMS: usize = STATE_BYTES / ITEM_BYTES;
/// Each use of a value costs one operation for this many of its items.
pub(crate) const ITEMS_PER_OPERATION: usize = 8;
/// What a method such as `contains` pays for each item, besides another use of its arguments.
pub(crate) const OPERATIONS_PER_CALLBACK: u64 = 4;
pub(crate) const VALUE_DEPTH: usize = 8;
/// What each value adds to the sizes below, besides its text.
pub(crate) const ITEM_BYTES: usize = 16;
/// The size of `this`, of all that is saved, and of the text in any value.
pub(crate) const STATE_BYTES: usize = 8_192;
pub(crate) const MESSAGE_BYTES: usize = 1_024;
pub(crate) const OUTPUT_LINES: usize = 20;
pub(crate) const OUTPUT_COLUMNS: usize = 200;

const OPERATIONS_PER_SECOND: u64 = 100_000;
const EFFECTS_PER_SECOND: u64 = 1_000;
/// How far a node may draw on later seconds. One that thaws handles its whole inbox at once.
const BURST_SECONDS: u64 = 20;

/// Charges a call to its node's budgets, which bound the work of a whole run by its length.
pub(crate) fn charge(usage: &mut Usage, now_ms: u64, operations: u64, effects: usize) -> Result<(), Error> {
    let passed_ms = now_ms.saturating_sub(std::mem::replace(&mut usage.at_ms, now_ms));
    let exceeds = |used: &mut u64, added: u64, per_second: u64| {
        *used = used.saturating_sub(passed_ms.saturating_mul(per_second / 1_000)) + added;
        *used > BURST_SECONDS * per_second
    };
    if exceeds(&mut usage.effects, effects as u64, EFFECTS_PER_SECOND) {
        return Err(error!(
            "More than {EFFECTS_PER_SECOND} messages and other actions a second. Does each message cause several more?",
            "每秒的消息和其他动作超过 {EFFECTS_PER_SECOND} 个。是不是每条消息都会引发好几条新消息？"
        ));
    }
    if exceeds(&mut usage.operations, operations, OPERATIONS_PER_SECOND) {
        return Err(error!(
            "More than {OPERATIONS_PER_SECOND} operations a second. Look for a long loop, or a flood of messages.",
            "每秒的运算超过 {OPERATIONS_PER_SECOND} 次。请检查是否有很长的循环或大量消息。"
        ));
    }
    Ok(())
}
