//! The user's own systems in the browser's storage, which all tabs share.
//!
//! A system is identified by its scenario, and every change starts from the stored list. So if two tabs change the same
//! system, both versions are kept. Entries that this release can't read are written back as they are.

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Scenario;
use serde_json::{Value, json};

use crate::browser::Document;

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

pub struct List {
    document: Document,
    /// Each entry's JSON, and its system if that can be read. The newest is first.
    entries: Vec<(Value, Option<System>)>,
    /// Whether a later release has written the list, which must then stay as it is.
    is_newer: bool,
    not_stored: Vec<Pending>,
}

/// A system that is only in this tab's memory.
#[derive(Clone)]
struct Pending {
    system: System,
    /// Its last version that was stored.
    replaces: Option<Scenario>,
}

impl Default for List {
    fn default() -> Self {
        Self { document: Document::new(KEY), entries: Vec::new(), is_newer: false, not_stored: Vec::new() }
    }
}

impl List {
    /// Returns the systems with the newest first, and whether each one is stored.
    pub fn list(&mut self) -> impl Iterator<Item = (&System, bool)> {
        self.read();
        let stored = self.entries.iter().filter_map(|(_, system)| Some((system.as_ref()?, true)));
        self.not_stored.iter().map(|pending| (&pending.system, false)).chain(stored)
    }

    /// Adds a system, in place of its `earlier` version. A system that is refused again is reported only the first time.
    pub fn add(&mut self, system: System, earlier: Option<&Scenario>) -> Option<Loss> {
        let is_replaced =
            |other: &System| [earlier, Some(&system.session.scenario)].contains(&Some(&other.session.scenario));
        let refused = self.not_stored.extract_if(.., |other| is_replaced(&other.system)).last();
        let was_refused = refused.is_some();
        let replaces = refused.map_or_else(|| earlier.cloned(), |pending| pending.replaces);
        let mut entries =
            self.entries_without(|other| is_replaced(other) || Some(&other.session.scenario) == replaces.as_ref());
        let session: Value = serde_json::from_str(&system.session.to_json()).unwrap_or_default();
        entries.insert(0, (json!({ "changed_ms": system.changed_ms, "session": session }), Some(system.clone())));
        let is_full = entries.iter().filter(|(_, system)| system.is_some()).count() > MAX_SYSTEMS;
        if !is_full && self.write(entries) {
            return None;
        }
        self.not_stored.insert(0, Pending { system: system.clone(), replaces });
        self.not_stored.truncate(MAX_SYSTEMS);
        (!was_refused).then_some(if is_full { Loss::Full(system) } else { Loss::NotStored(system) })
    }

    /// Tries again to store the systems that were refused, the oldest first.
    pub fn retry(&mut self) {
        for Pending { system, replaces } in self.not_stored.clone().into_iter().rev() {
            self.add(system, replaces.as_ref());
        }
    }

    /// Removes a system, and returns whether the browser allowed that.
    pub fn remove(&mut self, scenario: &Scenario) -> bool {
        let is_removed = |system: &System| system.session.scenario == *scenario;
        self.not_stored.retain(|pending| !is_removed(&pending.system));
        let entries = self.entries_without(is_removed);
        entries.len() == self.entries.len() || self.write(entries)
    }

    fn entries_without(&mut self, is_left_out: impl Fn(&System) -> bool) -> Vec<(Value, Option<System>)> {
        self.read();
        self.entries.iter().filter(|(_, system)| !system.as_ref().is_some_and(&is_left_out)).cloned().collect()
    }

    /// Reads the list, if another tab has changed it.
    fn read(&mut self) {
        let Some(text) = self.document.read() else { return };
        let document: Value = serde_json::from_str(text).unwrap_or_default();
        self.is_newer = document["version"].as_u64() > Some(VERSION);
        let entries = document["systems"].as_array().filter(|_| !self.is_newer).into_iter().flatten();
        let system = |entry: &Value| {
            let session = Session::from_json(&entry["session"].to_string()).ok()?;
            Some(System { session, changed_ms: entry["changed_ms"].as_u64()? })
        };
        self.entries = entries.map(|entry| (entry.clone(), system(entry))).collect();
    }

    fn write(&mut self, entries: Vec<(Value, Option<System>)>) -> bool {
        let systems: Value = entries.iter().map(|(entry, _)| entry.clone()).collect();
        let text = json!({ "version": VERSION, "systems": systems }).to_string();
        let is_stored = !self.is_newer && self.document.write(text);
        if is_stored {
            self.entries = entries;
        }
        is_stored
    }
}
