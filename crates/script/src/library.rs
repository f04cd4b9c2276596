//! The parts of Rhai's standard library that a program can use.

use rhai::packages::{
    ArithmeticPackage, BasicArrayPackage, BasicIteratorPackage, BasicMapPackage, BasicMathPackage, BasicStringPackage,
    LogicPackage, MoreStringPackage, Package as _,
};
use rhai::{Array, Engine, EvalAltResult, FnPtr, ImmutableString, NativeCallContext, Position};

use crate::host::Answer;
use crate::limits::STATE_BYTES;

pub fn register(engine: &mut Engine) {
    // Rhai's core package is left out, because it has `sleep`.
    ArithmeticPackage::new().register_into_engine(engine);
    LogicPackage::new().register_into_engine(engine);
    BasicMathPackage::new().register_into_engine(engine);
    BasicStringPackage::new().register_into_engine(engine);
    MoreStringPackage::new().register_into_engine(engine);
    BasicIteratorPackage::new().register_into_engine(engine);
    BasicArrayPackage::new().register_into_engine(engine);
    BasicMapPackage::new().register_into_engine(engine);
    engine.register_fn("dedup", dedup);
    engine.register_fn("dedup", |at: NativeCallContext, items: &mut Array, name: &str| {
        dedup(at, items, FnPtr::new(name)?)
    });
    engine.register_fn("replace", replace);
    engine.register_fn("replace", |text: &mut ImmutableString, old: char, new: &str| {
        replace(text, &old.to_string(), new)
    });
}

/// Rhai's own `dedup` swallows the errors of its callback.
#[expect(clippy::needless_pass_by_value, reason = "Rhai passes arguments by value")]
fn dedup(context: NativeCallContext, items: &mut Array, is_same: FnPtr) -> Answer<()> {
    let mut kept = Array::new();
    for item in items.iter() {
        match kept.last() {
            Some(last) if is_same.call_within_context::<bool>(&context, (last.clone(), item.clone()))? => {}
            _ => kept.push(item.clone()),
        }
    }
    *items = kept;
    Ok(())
}

/// Rhai's own `replace` checks the length only after it has built a text of many megabytes.
fn replace(text: &mut ImmutableString, old: &str, new: &str) -> Answer<()> {
    if text.matches(old).count() * new.len().saturating_sub(old.len()) > STATE_BYTES {
        return Err(EvalAltResult::ErrorDataTooLarge(String::new(), Position::NONE).into());
    }
    *text = text.replace(old, new).into();
    Ok(())
}
