//! Counts the work of a call, and follows the line that it is on.
//!
//! To Rhai, copying or sorting a large value is one operation. Here, each use of a value also costs in proportion to its size.

use std::cell::{Cell, RefCell};

use rhai::debugger::{DebuggerCommand, DebuggerEvent};
use rhai::{ASTNode, Dynamic, Engine, EvalContext, Expr};

use crate::limits::{ITEM_BYTES, ITEMS_PER_OPERATION, OPERATIONS_PER_CALL, OPERATIONS_PER_CALLBACK, VALUE_ITEMS};

/// The lines that a call has run.
#[derive(Default)]
pub struct Lines {
    /// Each of them once, in any function.
    pub all: Vec<u16>,
    /// The last one in any function.
    pub last: Option<u16>,
    /// The last one in the handler itself.
    pub(crate) last_own: Option<u16>,
    own_level: Option<usize>,
}

thread_local! {
    static OPERATIONS: Cell<u64> = const { Cell::new(0) };
    static EARLIER_OPERATIONS: Cell<u64> = const { Cell::new(0) };
    pub static LINES: RefCell<Lines> = RefCell::default();
}

/// Starts to measure another call.
pub fn reset() {
    EARLIER_OPERATIONS.set(total_operations());
    OPERATIONS.set(0);
    LINES.with_borrow_mut(|lines| {
        lines.all.clear();
        (lines.last, lines.last_own, lines.own_level) = (None, None, None);
    });
}

/// Returns the operations of the current call.
pub fn operations() -> u64 {
    OPERATIONS.get()
}

/// Returns the operations of all calls on this thread. The difference of two results measures a part of a run.
pub fn total_operations() -> u64 {
    EARLIER_OPERATIONS.get() + OPERATIONS.get()
}

/// Returns the size of a value, in items. Text counts as one item for every [`ITEM_BYTES`].
fn items(value: &Dynamic) -> usize {
    match value {
        _ if let Ok(text) = value.as_immutable_string_ref() => text.len() / ITEM_BYTES,
        _ if let Ok(array) = value.as_array_ref() => array.iter().map(|item| 1 + items(item)).sum(),
        _ if let Ok(map) = value.as_map_ref() => {
            map.iter().map(|(key, item)| 1 + key.len() / ITEM_BYTES + items(item)).sum()
        }
        _ if let Ok(bytes) = value.as_blob_ref() => bytes.len() / ITEM_BYTES,
        _ => 0,
    }
}

fn charge_items(items: usize) {
    OPERATIONS.set(OPERATIONS.get() + (items / ITEMS_PER_OPERATION) as u64);
}

/// Charges one use of a value.
pub(crate) fn charge(value: &Dynamic) {
    charge_items(items(value));
}

/// Charges the arguments and the result of the function that is returning.
fn charge_call(context: &EvalContext, result: &Dynamic) {
    let frames = context.global_runtime_state().debugger().call_stack();
    // A method such as `contains` calls a function for each item, from its own position. Each time, Rhai copies all frames.
    if let [.., caller, callee] = frames
        && caller.pos == callee.pos
    {
        OPERATIONS.set(OPERATIONS.get() + OPERATIONS_PER_CALLBACK);
        charge_items(frames.iter().flat_map(|frame| &frame.args).map(items).sum());
    }
    let frame = frames.last();
    let arguments = frame.map_or(&[][..], |frame| &frame.args);
    charge_items(arguments.iter().chain([result]).map(items).sum());
    // `pad` is the only function whose work shows in neither.
    if let (Some("pad"), [_, length, item]) = (frame.map(|frame| frame.fn_name.as_str()), arguments) {
        charge_items(usize::try_from(length.as_int().unwrap_or(0)).unwrap_or(0).min(VALUE_ITEMS) * (1 + items(item)));
    }
}

impl Lines {
    fn visit(&mut self, line: u16, level: usize) {
        if self.last.replace(line) != Some(line)
            && let Err(place) = self.all.binary_search(&line)
        {
            self.all.insert(place, line);
        }
        if *self.own_level.get_or_insert(level) == level {
            self.last_own = Some(line);
        }
    }
}

/// Makes an engine report to this module, and stop at the limit of a call. Variables are charged where they are looked up.
pub fn install(engine: &mut Engine) {
    // Rhai's own count forgets the operations of a callback, such as that of `map`.
    engine.on_progress(|_| (OPERATIONS.replace(OPERATIONS.get() + 1) >= OPERATIONS_PER_CALL).then_some(Dynamic::UNIT));
    engine.register_debugger(
        |_, debugger| debugger,
        |context, event, node, _, position| {
            match event {
                DebuggerEvent::FunctionExitWithValue(result) => charge_call(&context, result),
                DebuggerEvent::Start | DebuggerEvent::Step => {
                    if let (ASTNode::Expr(Expr::ThisPtr(_)), Some(this)) = (node, context.this_ptr()) {
                        charge(this);
                    }
                    if let Some(line) = position.line() {
                        LINES.with_borrow_mut(|lines| lines.visit(line as u16, context.call_level()));
                    }
                }
                _ => {}
            }
            Ok(DebuggerCommand::StepInto)
        },
    );
}
