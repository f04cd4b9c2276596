//! Tests of the store.

use std::cell::Cell;
use std::rc::Rc;

use super::*;
use crate::browser::fake;

fn wait_ms(duration_ms: u32) {
    let until_ms = now_ms() as u32 + duration_ms;
    while fake::run_next_timer(until_ms) {}
}

#[test]
fn a_save_follows_the_last_change_and_is_not_postponed_forever() {
    let saves = Rc::new(Cell::new(0));
    let counter = Rc::clone(&saves);
    start(Callback::from(move |()| {
        counter.set(counter.get() + 1);
        finish_saving();
    }));
    let type_for = |duration_ms: u32| {
        for _ in 0..duration_ms / 100 {
            save_soon();
            wait_ms(100);
        }
        saves.get()
    };
    assert_eq!(type_for(3_000), 0);
    wait_ms(60_000);
    assert_eq!(saves.get(), 1);
    assert_eq!(type_for(6_000), 2);
}

#[test]
fn a_refused_value_is_reported_once_and_stored_when_there_is_room() {
    Store::Local.set("list", "old");
    set_full(true);
    for (value, is_reported) in [("new", true), ("newer", false)] {
        Store::Local.set("list", value);
        finish_saving();
        assert_eq!((Store::Local.get("list").as_deref(), has_failure()), (Some(value), is_reported));
        dismiss_failure();
    }
    assert_eq!(web::get(Store::Local, "list").as_deref(), Some("old"));
    set_full(false);
    finish_saving();
    assert_eq!(web::get(Store::Local, "list").as_deref(), Some("newer"));
    set_full(true);
    Store::Local.set("list", "newest");
    assert!(has_failure());
}

#[test]
fn a_refused_value_does_not_overwrite_what_another_tab_has_stored_since() {
    set_full(true);
    Store::Local.set("list", "ours");
    set_full(false);
    web::set(Store::Local, "list", "theirs");
    assert_eq!(Store::Local.get("list").as_deref(), Some("theirs"));
    finish_saving();
    assert_eq!(web::get(Store::Local, "list").as_deref(), Some("theirs"));
}

#[test]
fn a_reload_finds_no_outdated_value_of_the_tab() {
    Store::Tab.set("lesson", "first");
    set_full(true);
    Store::Tab.set("lesson", "second");
    start(Callback::noop());
    assert_eq!(Store::Tab.get("lesson"), None);
}

#[test]
fn a_document_shows_another_tabs_text_once_and_stays_changed_until_it_is_stored() {
    let (mut ours, mut theirs) = (Document::new("draft"), Document::new("draft"));
    theirs.write("theirs".into());
    assert_eq!((ours.read(), theirs.read()), (Some("theirs"), None));
    assert_eq!(ours.read(), None);
    ours.change();
    set_full(true);
    assert!(!ours.write("ours".into()) && ours.is_changed() && has_failure());
    set_full(false);
    assert!(ours.write("ours".into()) && !ours.is_changed());
    assert_eq!(theirs.read(), Some("ours"));
}
