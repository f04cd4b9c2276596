//! Edits lists and sets in the form, and finds the field at which to show an error.

use ha_lab_engine::scenario::{Zone, to_value};
use serde_json::Value;

use super::{Control, Field, pointer};

/// Adds an item if `field` is a list, or removes the item if it is one. Returns the list's pointer and its new value.
pub fn change_list(document: &Value, field: &Field) -> Option<(String, Value)> {
    let (at, index) = match field.control {
        Control::List(_) => (field.pointer.as_str(), None),
        Control::Item(_) => field.pointer.rsplit_once('/').map(|(list, index)| (list, index.parse().ok()))?,
        _ => return None,
    };
    let mut items = document.pointer(at)?.as_array()?.clone();
    match (&field.control, index) {
        (Control::List(Some(item)), _) => items.push(item.clone()),
        (_, Some(index)) if index < items.len() => _ = items.remove(index),
        _ => return None,
    }
    Some((at.to_owned(), Value::Array(items)))
}

/// Adds a machine to a set or removes it. Returns the pointer and the new value of what changed. An added machine leaves the
/// other sets that must not overlap with this one.
pub fn toggled(document: &Value, field: &Field, index: usize) -> Option<(String, Value)> {
    let Control::Set(choices, among) = &field.control else { return None };
    let machine = &choices.get(index)?.contents;
    let mut changed = document.clone();
    let set = changed.pointer_mut(&field.pointer)?.as_array_mut()?;
    let old_len = set.len();
    set.retain(|member| member != machine);
    if set.len() == old_len {
        let others = among.as_ref().and_then(|among| changed.pointer_mut(among)).and_then(Value::as_array_mut);
        for other in others.into_iter().flatten().filter_map(Value::as_array_mut) {
            other.retain(|member| member != machine);
        }
        changed.pointer_mut(&field.pointer)?.as_array_mut()?.push(machine.clone());
    }
    let at = among.clone().unwrap_or_else(|| field.pointer.clone());
    let value = changed.pointer(&at)?.clone();
    Some((at, value))
}

/// Returns the index of the field that shows an error at `path`: the field at that path, or else its first child, or else the
/// enclosing choice or set.
pub fn field_of(fields: &[Field], path: &str) -> Option<usize> {
    let at = pointer(path);
    let encloses = |outer: &str, inner: &str| {
        inner.strip_prefix(outer).is_some_and(|rest| rest.starts_with('/') && rest.matches('/').count() == 1)
    };
    let is_container =
        |field: &Field| matches!(field.control, Control::Choice(_) | Control::Present(_) | Control::Set(..));
    let is_value = |field: &Field| !matches!(field.control, Control::Item(_));
    let find = |matches: &dyn Fn(&Field) -> bool| fields.iter().position(|field| is_value(field) && matches(field));
    // An optional number has a switch and a number field at the same pointer. Prefer the number.
    find(&|field| field.pointer == at && matches!(field.control, Control::Number(_)))
        .or_else(|| find(&|field| field.pointer == at))
        .or_else(|| find(&|field| encloses(&at, &field.pointer)))
        .or_else(|| find(&|field| is_container(field) && encloses(&field.pointer, &at)))
}

/// Keeps the zones' names and regions with their zones, when the list of zones is about to lose or gain an item.
pub(super) fn follow_zones(document: &mut Value, new: &Value) {
    let (Some(old), Some(new)) = (document["network"]["zones"].as_array(), new.as_array()) else { return };
    let (count, changed) = (old.len(), old.iter().zip(new).take_while(|(old, new)| old == new).count());
    let Some(Value::Array(places)) = document.pointer_mut("/network/geography/zones") else { return };
    if new.len() < count && changed < places.len() {
        places.remove(changed);
    } else if new.len() > count && !places.is_empty() {
        places.resize(new.len(), to_value(&Zone::default()));
    }
}
