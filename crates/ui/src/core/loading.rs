//! What views and features can tell about the page's loading.

use super::Lab;

/// The user's wait for a part of the page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Loading {
    /// Whether all attempts to fetch it have failed.
    pub has_failed: bool,
    pub can_cancel: bool,
}

impl Lab {
    pub fn loading(&self) -> Option<Loading> {
        self.loading.or(self.loading_chapter)
    }

    /// Sets the wait for a chapter of the course.
    pub fn show_loading_chapter(&mut self, loading: Option<Loading>) {
        self.loading_chapter = loading;
    }

    /// Sets the wait for a group of features.
    pub fn show_loading(&mut self, loading: Option<Loading>) {
        self.dirty |= std::mem::replace(&mut self.loading, loading) != loading;
    }

    /// Whether the address that the page was loaded with has been opened. Until then, the run isn't shown, played or saved.
    pub fn has_started(&self) -> bool {
        self.has_started
    }

    pub fn mark_started(&mut self) {
        self.has_started = true;
    }
}
