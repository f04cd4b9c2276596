//! The store: everything that the page keeps across a reload or between visits. No other module uses web storage.
//!
//! | to keep | use | with two tabs |
//! | --- | --- | --- |
//! | a preference, or the state of this tab | [`Store::set`] | the last choice wins |
//! | a list, such as the solved challenges | [`Store::get`], change it, and [`Store::set`] | each change starts from the stored list |
//! | what the user edits, such as a lesson | a [`Document`] | its owner sees the other tab's version before it writes |
//!
//! The app *saves* shortly after [`save_soon`], and when the tab is hidden or closed: changed documents are written, and refused
//! values are tried again. The page warns the user while [`has_failure`], so a caller can ignore it.

mod document;
#[cfg(test)]
mod tests;
mod web;

use std::cell::RefCell;

use yew::Callback;

pub use self::document::Document;
#[cfg(test)]
pub use self::web::{close_tab, set_full};
use super::{Timeout, now_ms, spawn_local};

/// The key of the name and the student number, for all kinds of hand-in.
pub const STUDENT_KEY: &str = "student";

/// The time from the last change to the save.
const PAUSE_MS: u32 = 500;
/// The time after which further changes no longer postpone the save.
const MAX_DELAY_MS: f64 = 5_000.0;

/// Where a value is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Store {
    /// `localStorage`, which all tabs share, and which is kept between visits.
    Local,
    /// `sessionStorage`, which belongs to one tab and survives a reload.
    Tab,
}

/// A value that the browser has refused.
struct Refused {
    store: Store,
    name: String,
    value: String,
    /// What was stored then. If that changes, another tab has written something newer.
    stored: Option<String>,
}

/// A key whose last write has failed.
struct Failure {
    store: Store,
    name: String,
    is_dismissed: bool,
}

#[derive(Default)]
struct State {
    on_due: Callback<()>,
    /// The timer of the next save, and the time of the first change that waits for it.
    timer: Option<(Timeout, f64)>,
    /// At most one for each key.
    refused: Vec<Refused>,
    failures: Vec<Failure>,
    has_asked_to_persist: bool,
    is_persistent: Option<bool>,
}

thread_local! {
    static STATE: RefCell<State> = RefCell::default();
}

impl Store {
    /// Returns a value, even if the browser has refused it.
    pub fn get(self, name: &str) -> Option<String> {
        let stored = web::get(self, name);
        STATE.with_borrow(|state| {
            let refused = state.refused.iter().find(|it| it.store == self && it.name == name && it.stored == stored);
            refused.map(|it| it.value.clone()).or(stored)
        })
    }

    /// Stores a value, and returns whether the browser accepted it. If not, the value is kept for the next save.
    pub fn set(self, name: &str, value: &str) -> bool {
        let is_stored = self.write(name, value);
        if !is_stored {
            if self == Self::Tab {
                // A reload would combine the outdated value with newer ones.
                web::remove(self, name);
            }
            let refused = Refused { store: self, name: name.into(), value: value.into(), stored: web::get(self, name) };
            STATE.with_borrow_mut(|state| state.refused.push(refused));
        }
        is_stored
    }

    pub fn remove(self, name: &str) {
        self.forget_refused(name);
        web::remove(self, name);
    }

    /// Returns the names of the values that the browser has.
    pub fn names(self) -> Vec<String> {
        web::names(self)
    }

    fn forget_refused(self, name: &str) {
        STATE.with_borrow_mut(|state| state.refused.retain(|it| it.store != self || it.name != name));
    }

    /// Writes a value, and records whether that has failed.
    fn write(self, name: &str, value: &str) -> bool {
        self.forget_refused(name);
        let is_stored = web::set(self, name, value);
        STATE.with_borrow_mut(|state| {
            let is_same = |failure: &Failure| failure.store == self && failure.name == name;
            if is_stored {
                state.failures.retain(|failure| !is_same(failure));
            } else if !state.failures.iter().any(is_same) {
                // One warning is enough for all of the tab's state.
                let is_dismissed =
                    self == Self::Tab && state.failures.iter().any(|it| it.store == self && it.is_dismissed);
                state.failures.push(Failure { store: self, name: name.into(), is_dismissed });
            }
        });
        is_stored
    }
}

/// Starts the store of a page. `on_due` is called when it is time to save.
pub fn start(on_due: Callback<()>) {
    STATE.set(State { on_due, ..State::default() });
}

/// Schedules a save for when the changes pause.
pub fn save_soon() {
    STATE.with_borrow_mut(|state| {
        let since_ms = state.timer.as_ref().map_or_else(now_ms, |(_, since_ms)| *since_ms);
        if now_ms() - since_ms < MAX_DELAY_MS {
            let on_due = state.on_due.clone();
            state.timer = Some((Timeout::new(PAUSE_MS, move || on_due.emit(())), since_ms));
        }
    });
}

/// Ends a save: stops the timer, and tries the refused values again.
pub fn finish_saving() {
    let refused = STATE.with_borrow_mut(|state| {
        state.timer = None;
        std::mem::take(&mut state.refused)
    });
    for Refused { store, name, value, stored } in refused {
        if web::get(store, &name) == stored {
            store.set(&name, &value);
        }
    }
}

/// Whether the browser refuses something, and the user hasn't dismissed the warning about it.
pub fn has_failure() -> bool {
    STATE.with_borrow(|state| state.failures.iter().any(|failure| !failure.is_dismissed))
}

pub fn dismiss_failure() {
    STATE.with_borrow_mut(|state| state.failures.iter_mut().for_each(|failure| failure.is_dismissed = true));
}

/// Asks the browser, once, never to delete the storage by itself.
///
/// Some browsers prompt the user, so call it only when they write a lesson, a program or a system.
pub fn persist() {
    if !STATE.with_borrow_mut(|state| std::mem::replace(&mut state.has_asked_to_persist, true)) {
        spawn_local(async {
            let is_persistent = web::persist().await;
            STATE.with_borrow_mut(|state| state.is_persistent = Some(is_persistent));
        });
    }
}

/// Returns the browser's answer to [`persist`], once there is one.
pub fn is_persistent() -> Option<bool> {
    STATE.with_borrow(|state| state.is_persistent)
}
