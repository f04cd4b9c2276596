//! Keeping a snapshot in the address bar, so that a reload, a bookmark or a copied address leads to the current state.
//!
//! Each run has one entry in the browser's history, so the back button returns to the previous run.

use ha_lab_engine::lesson::LINK_PREFIX;
use ha_lab_engine::snapshot::{ComparedRun, PresetDiff, Snapshot, SnapshotError};

use super::startup::Restored;
use crate::browser::{self, Storage};
use crate::core::request::{self, SNAPSHOT_PREFIX};
use crate::core::{Lab, Page};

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
    /// How links refer to the current scenario. Finding out is slow, so it is cached.
    origin: Option<PresetDiff>,
    restored: Option<Restored>,
}

/// Returns the snapshot that the address requests.
///
/// A request that this tab has opened before is ignored, because the saved session is newer.
pub fn requested() -> Option<Result<Snapshot, SnapshotError>> {
    let is_known = |key: &str, value: &str| Storage::Tab.get(key).as_deref() == Some(value);
    match request::encoded_in_address() {
        Some(encoded) => (!is_known(LAST_SNAPSHOT, &encoded)).then(|| Snapshot::from_link(&encoded)),
        None if is_known(LAST_QUERY, &browser::search()) => None,
        None => request::from_query(),
    }
}

impl AddressBar {
    pub fn new(restored: Option<Restored>) -> Self {
        Self { restored, ..Self::default() }
    }

    /// Whether the page was loaded from a link, until [`Self::open`] has been called.
    pub fn is_from_link(&self) -> bool {
        self.restored.as_ref().is_some_and(|restored| restored.is_link)
    }

    /// Forgets the cached origin, after the scenario has changed.
    pub fn forget_origin(&mut self) {
        self.origin = None;
    }

    /// Writes the current state into the current entry of the history.
    pub fn replace(&mut self, lab: &Lab) {
        // During a seek, the address already holds its target. And a link or the back button changes the address before the
        // `hashchange` event arrives, so a fragment that has not been read yet must not be overwritten.
        if !lab.is_seeking() && self.seen_hash == Some(browser::hash()) {
            self.write(lab, false);
        }
    }

    /// Writes the current state into a new entry of the history.
    pub fn push(&mut self, lab: &Lab) {
        self.write(lab, true);
    }

    fn write(&mut self, lab: &Lab, is_new_entry: bool) {
        if lab.page() != Page::Lab || lab.is_embedded() {
            return;
        }
        // A lesson's link stays in the address bar, so that a bookmark or "open in browser" leads to the lesson.
        if !is_new_entry && browser::hash().starts_with(LINK_PREFIX) {
            return;
        }
        let encoded = lab.encode_snapshot(self.origin.get_or_insert_with(|| PresetDiff::of(lab.player().scenario())));
        if encoded.len() <= MAX_LENGTH && browser::write_address(&format!("{SNAPSHOT_PREFIX}{encoded}"), is_new_entry) {
            Storage::Tab.set(LAST_SNAPSHOT, &encoded);
            self.snapshot = encoded;
            self.seen_hash = Some(browser::hash());
        }
    }

    /// Opens what the address requests, unless it is already shown. Returns true if the page was loaded from a link.
    pub fn open(&mut self, lab: &mut Lab) -> bool {
        self.seen_hash = Some(browser::hash());
        let encoded = request::encoded_in_address();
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
        if let Some(Restored { shown, is_link }) = self.restored.take() {
            lab.restore_view_state(&shown);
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
                Ok(snapshot) => lab.open_shared(snapshot),
                Err(why) => lab.notify(ha_lab_text::no_moment(lab.lang(), &why)),
            }
        }
        false
    }

    fn mark_opened(&mut self, encoded: Option<&str>) {
        if let Some(encoded) = encoded {
            Storage::Tab.set(LAST_SNAPSHOT, encoded);
            encoded.clone_into(&mut self.snapshot);
        } else {
            Storage::Tab.set(LAST_QUERY, &browser::search());
        }
    }
}
