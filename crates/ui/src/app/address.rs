//! Keeping a snapshot in the address bar, so that a reload, a bookmark or a copied address leads to the current state.
//!
//! The browser's history gets an entry for each run, page and lesson step, and for the course map. Playback and actions only update
//! the current entry. What the address doesn't say is in its [`HistoryEntry`].

use ha_lab_engine::lesson::LINK_PREFIX;
use ha_lab_engine::snapshot::{ComparedRun, PresetDiff, Snapshot, SnapshotError};

use super::startup::Restored;
use crate::browser::{self, Store};
use crate::core::request::{self, SNAPSHOT_PREFIX};
use crate::core::{Dialog, HistoryEntry, Lab, Page};
use crate::features::{lesson_query, record_lesson_request};

/// The storage key of the snapshot that this tab last wrote or opened.
const LAST_SNAPSHOT: &str = "address";
/// The storage key of the query that this tab last opened.
const LAST_QUERY: &str = "asked";
/// Some browsers and servers truncate longer addresses. Such a snapshot is kept only in the saved session.
const MAX_LENGTH: usize = 16_000;

#[derive(Default)]
pub struct AddressBar {
    /// The encoded snapshot in the address bar.
    snapshot: String,
    /// The fragment when the address was last read or written.
    seen_hash: Option<String>,
    /// The query at that time.
    seen_query: Option<String>,
    /// How links refer to the current scenario. Finding out is slow, so it is cached.
    origin: Option<PresetDiff>,
    restored: Option<Restored>,
    /// The side panel's tab in the snapshot that is being opened.
    opened_tab: Option<String>,
    /// The state of the history's entry when it was last read or written.
    seen_state: Option<String>,
    /// The entry for what the page showed then.
    entry: HistoryEntry,
    /// Whether the page has yet to show what the address leads to. That adds no entry.
    is_arriving: bool,
    /// Whether the run has been replaced since the entry was written.
    has_new_run: bool,
}

/// Returns the snapshot that this tab last wrote or opened.
pub fn last_snapshot() -> Option<Snapshot> {
    Snapshot::from_link(&Store::Tab.get(LAST_SNAPSHOT)?).ok()
}

/// Returns the snapshot that the address requests.
///
/// A request that this tab has opened before is ignored, because the saved session is newer.
pub fn requested() -> Option<Result<Snapshot, SnapshotError>> {
    let is_known = |key: &str, value: &str| Store::Tab.get(key).as_deref() == Some(value);
    match request::encoded_in_address() {
        Some(encoded) => (!is_known(LAST_SNAPSHOT, &encoded)).then(|| Snapshot::from_link(&encoded)),
        None if is_known(LAST_QUERY, &browser::search()) => None,
        None => request::from_query(),
    }
}

impl AddressBar {
    pub fn new(restored: Option<Restored>) -> Self {
        Self { restored, has_new_run: HistoryEntry::current().is_none(), ..Self::default() }
    }

    /// Whether the page was loaded from a link, until [`Self::open`] has been called.
    pub fn is_from_link(&self) -> bool {
        self.restored.as_ref().is_some_and(|restored| restored.is_link)
    }

    /// Forgets the cached origin, after the scenario has changed.
    pub fn forget_origin(&mut self) {
        self.origin = None;
    }

    /// Whether Back or Forward has led to an entry for which `hashchange` may not fire: one with the same fragment,
    /// or with another query.
    pub fn has_moved_without_hashchange(&self) -> bool {
        (self.seen_hash == Some(browser::hash()) || self.seen_query != Some(browser::search())) && !self.is_current()
    }

    /// Whether the browser is still at the entry that was last read or written. It leaves an entry before it sends the event.
    fn is_current(&self) -> bool {
        self.seen_hash == Some(browser::hash())
            && browser::history_state().is_none_or(|state| Some(state) == self.seen_state)
    }

    /// Returns the entry that Back or Forward has led to, if it has another lesson step or course map.
    pub fn revisited(lab: &Lab) -> Option<HistoryEntry> {
        HistoryEntry::current().filter(|entry| !lab.is_embedded() && !entry.describes(lab))
    }

    /// Writes the current state into the current entry of the history.
    pub fn replace(&mut self, lab: &Lab) {
        // During a seek, the address already holds its target.
        if !lab.is_seeking() && self.entry.describes(lab) && self.is_current() {
            self.write_snapshot(lab, false);
        }
    }

    /// Writes the current state, which has another run, into a new entry of the history.
    pub fn push(&mut self, lab: &Lab) {
        self.has_new_run = true;
        self.write_snapshot(lab, true);
    }

    /// Adds an entry if the page has gone to another lesson step, or has opened or closed the course map.
    pub fn follow(&mut self, lab: &Lab) {
        if lab.lesson_in_history().is_none() {
            self.is_arriving = true;
        } else if (self.is_arriving || !self.entry.describes(lab)) && !lab.is_embedded() && self.is_current() {
            self.write_entry(lab, None, !self.is_arriving);
        }
    }

    fn write_snapshot(&mut self, lab: &Lab, is_new_entry: bool) {
        if lab.page() != Page::Lab || lab.is_embedded() {
            return;
        }
        // A lesson's link stays in the address bar, so that a bookmark or "open in browser" leads to the lesson.
        if !is_new_entry && browser::hash().starts_with(LINK_PREFIX) {
            return;
        }
        let encoded = lab.encode_snapshot(self.origin.get_or_insert_with(|| PresetDiff::of(lab.player().scenario())));
        if encoded.len() <= MAX_LENGTH
            && self.write_entry(lab, Some(&format!("{SNAPSHOT_PREFIX}{encoded}")), is_new_entry)
        {
            Store::Tab.set(LAST_SNAPSHOT, &encoded);
            self.snapshot = encoded;
        }
    }

    fn write_entry(&mut self, lab: &Lab, hash: Option<&str>, is_new_entry: bool) -> bool {
        let lesson = lab.lesson_in_history().unwrap_or(&self.entry.lesson).to_owned();
        // A random distance keeps this run apart from those of the entries before a reload.
        let is_new_run = std::mem::take(&mut self.has_new_run) || lesson != self.entry.lesson;
        let run = self.entry.run + if is_new_run { 1 + (browser::random() * 1e9) as u64 } else { 0 };
        let has_moved = !self.is_arriving && lab.has_started() && lesson != self.entry.lesson;
        let query = has_moved.then(|| lesson_query(&self.entry.lesson, &lesson)).flatten();
        let url = query.map(|query| format!("{}{query}{}", browser::page_url(), hash.unwrap_or(&browser::hash())));
        let entry = HistoryEntry { run, has_course_map: lab.dialog() == Some(Dialog::Course), lesson };
        let is_written =
            browser::write_history(Some(&entry.to_state()), url.as_deref().or(hash), is_new_entry && lab.has_started());
        (self.entry, self.is_arriving) = (entry, false);
        self.mark_seen();
        is_written
    }

    fn mark_seen(&mut self) {
        (self.seen_hash, self.seen_state) = (Some(browser::hash()), browser::history_state());
        // A query that changes without a page load is not a request: a reload must restore the reader's answers.
        let query = browser::search();
        if self.seen_query.replace(query.clone()).is_some_and(|seen| seen != query) {
            record_lesson_request(&query);
        }
    }

    /// Returns to the tab of the snapshot that was just opened. A comparison and the lesson editor have gone to their own.
    pub fn restore_tab(&mut self, lab: &mut Lab) {
        if let Some(name) = self.opened_tab.take().filter(|_| !lab.env().has_step) {
            lab.show_named_tab(&name);
        }
    }

    /// Completes the browser's current entry, after the features have opened what it leads to.
    pub fn arrive(&mut self, lab: &Lab) {
        // A feature may have completed the address.
        if Page::from_hash(&browser::hash()) == lab.page() && lab.page() != Page::Lab {
            self.mark_seen();
        }
        self.is_arriving = true;
        self.follow(lab);
    }

    /// Whether the lab already has the run of an entry that Back or Forward has led to. It may be newer than the entry's snapshot.
    fn has_run_of(&self, entry: &HistoryEntry, lab: &Lab, encoded: &str) -> bool {
        // A lesson shows its step's run, and brings back the user's own run when it ends.
        let is_back = || {
            Snapshot::from_link(encoded).is_ok_and(|Snapshot { session, .. }| {
                let player = lab.player();
                session.scenario == *player.scenario()
                    && session.seed == player.seed()
                    && session.actions == player.actions()
            })
        };
        entry.run == self.entry.run
            || entry.lesson != self.entry.lesson && (lab.lesson_in_history() != Some("") || is_back())
    }

    /// Opens what the address requests, unless it is already shown. Returns true if the page was loaded from a link.
    pub fn open(&mut self, lab: &mut Lab) -> bool {
        self.mark_seen();
        let encoded = request::encoded_in_address();
        match (HistoryEntry::current(), &encoded) {
            (Some(entry), _) if !lab.has_started() => self.entry = entry,
            (Some(entry), Some(encoded)) => {
                let has_run = self.has_run_of(&entry, lab, encoded);
                self.entry = entry;
                if has_run {
                    self.mark_opened(Some(encoded));
                    return false;
                }
                // Another run may have replaced this snapshot before it was written to the address.
                self.snapshot.clear();
                Store::Tab.remove(LAST_SNAPSHOT);
            }
            (None, Some(encoded)) => self.has_new_run |= *encoded != self.snapshot,
            // The run stays as it is.
            (_, None) => {}
        }
        let from_link = encoded.as_ref() != Some(&self.snapshot) && self.open_snapshot(lab, encoded.as_deref());
        let encoded = encoded.filter(|_| lab.twin().is_none());
        if let Some(Ok(Some(twin))) = encoded.as_deref().map(ComparedRun::from_link) {
            lab.set_twin(Some(twin));
            lab.hide_hint();
        }
        from_link
    }

    fn open_snapshot(&mut self, lab: &mut Lab, encoded: Option<&str>) -> bool {
        // At startup the run has been restored already, but not the view state.
        if let Some(Restored { shown, twin, is_link }) = self.restored.take() {
            lab.restore_view_state(&shown);
            self.opened_tab = shown.tab;
            if twin.is_some() {
                lab.set_twin(twin);
            }
            if is_link {
                self.mark_opened(encoded);
                if let Some(notice) = request::query_notice(lab.lang()).filter(|_| encoded.is_none()) {
                    lab.notify(notice);
                }
                return true;
            }
        }
        if let Some(requested) = requested() {
            self.mark_opened(encoded);
            match requested {
                Ok(snapshot) => {
                    self.opened_tab.clone_from(&snapshot.shown.tab);
                    lab.open_shared(snapshot);
                }
                Err(why) => lab.notify(ha_lab_text::no_snapshot(lab.lang(), &why)),
            }
        }
        false
    }

    fn mark_opened(&mut self, encoded: Option<&str>) {
        if let Some(encoded) = encoded {
            Store::Tab.set(LAST_SNAPSHOT, encoded);
            encoded.clone_into(&mut self.snapshot);
        } else {
            Store::Tab.set(LAST_QUERY, &browser::search());
        }
    }
}
