//! The user's own systems in the browser's storage, which all tabs share.
//!
//! A system is identified by its scenario, and every change starts from the stored list. So if two tabs change the same
//! system, both versions are kept. Entries that this release can't read are written back as they are.

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Scenario;
use serde_json::{Value, json};

use crate::browser::Storage;

/// The local storage key.
pub const KEY: &str = "systems";
/// The number of the stored format.
const VERSION: u64 = 1;
pub const MAX_SYSTEMS: usize = 100;

#[derive(Clone)]
pub struct System {
    /// The scenario at its start, with the nodes that were added while it ran.
    pub session: Session,
    /// The time of the last change, since 1970.
    pub changed_ms: u64,
}

/// Why the user needs to hear about a change.
pub enum Loss {
    /// The list has no room for this system, which is only in this tab's memory.
    Full(System),
    /// The browser refused this system, which is only in this tab's memory.
    NotStored(System),
}

#[derive(Default)]
pub struct Store {
    /// The text that `entries` was read from. Parsing all systems again for each edit would be slow.
    text: Option<String>,
    /// Each entry's JSON, and its system if that can be read. The newest is first.
    entries: Vec<(Value, Option<System>)>,
    /// Whether a later release has written the list, which must then stay as it is.
    is_newer: bool,
    not_stored: Vec<System>,
}

impl Store {
    /// Returns the systems with the newest first, and whether each one is stored.
    pub fn list(&mut self) -> impl Iterator<Item = (&System, bool)> {
        self.read();
        let stored = self.entries.iter().filter_map(|(_, system)| Some((system.as_ref()?, true)));
        self.not_stored.iter().map(|system| (system, false)).chain(stored)
    }

    /// Adds a system, in place of its `earlier` version. A system that is refused again is reported only the first time.
    pub fn add(&mut self, system: System, earlier: Option<&Scenario>) -> Option<Loss> {
        let is_replaced =
            |other: &System| [earlier, Some(&system.session.scenario)].contains(&Some(&other.session.scenario));
        let was_refused = self.not_stored.iter().any(is_replaced);
        self.not_stored.retain(|other| !is_replaced(other));
        let mut entries = self.entries_without(is_replaced);
        let session: Value = serde_json::from_str(&system.session.to_json()).unwrap_or_default();
        entries.insert(0, (json!({ "changed_ms": system.changed_ms, "session": session }), Some(system.clone())));
        let is_full = entries.iter().filter(|(_, system)| system.is_some()).count() > MAX_SYSTEMS;
        if !is_full && self.write(entries) {
            return None;
        }
        self.not_stored.insert(0, system.clone());
        self.not_stored.truncate(MAX_SYSTEMS);
        (!was_refused).then_some(if is_full { Loss::Full(system) } else { Loss::NotStored(system) })
    }

    /// Removes a system, and returns whether the browser allowed that.
    pub fn remove(&mut self, scenario: &Scenario) -> bool {
        let is_removed = |system: &System| system.session.scenario == *scenario;
        self.not_stored.retain(|system| !is_removed(system));
        let entries = self.entries_without(is_removed);
        entries.len() == self.entries.len() || self.write(entries)
    }

    fn entries_without(&mut self, is_left_out: impl Fn(&System) -> bool) -> Vec<(Value, Option<System>)> {
        self.read();
        self.entries.iter().filter(|(_, system)| !system.as_ref().is_some_and(&is_left_out)).cloned().collect()
    }

    /// Reads the list, if another tab has changed it.
    fn read(&mut self) {
        let text = Storage::Local.get(KEY);
        if text == self.text {
            return;
        }
        let document: Value = text.as_deref().and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
        self.is_newer = document["version"].as_u64() > Some(VERSION);
        let entries = document["systems"].as_array().filter(|_| !self.is_newer).into_iter().flatten();
        let system = |entry: &Value| {
            let session = Session::from_json(&entry["session"].to_string()).ok()?;
            Some(System { session, changed_ms: entry["changed_ms"].as_u64()? })
        };
        self.entries = entries.map(|entry| (entry.clone(), system(entry))).collect();
        self.text = text;
    }

    fn write(&mut self, entries: Vec<(Value, Option<System>)>) -> bool {
        let systems: Value = entries.iter().map(|(entry, _)| entry.clone()).collect();
        let text = json!({ "version": VERSION, "systems": systems }).to_string();
        let is_stored = !self.is_newer && Storage::Local.set(KEY, &text);
        if is_stored {
            (self.text, self.entries) = (Some(text), entries);
        }
        is_stored
    }
}
