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

    /// Says whether a lesson can't go on without the group of the tools.
    pub fn await_tools(&mut self, is_waiting: bool) {
        self.awaits_tools = is_waiting;
    }

    /// Whether a lesson can't go on without the group of the tools.
    pub fn awaits_tools(&self) -> bool {
        self.awaits_tools
    }

    /// Sets the wait for a group of features.
    pub fn show_loading(&mut self, loading: Option<Loading>) {
        self.dirty |= std::mem::replace(&mut self.loading, loading) != loading;
    }

    /// Whether the address that the page was loaded with has been opened. Until then, the run isn't shown, played or saved.
    pub fn has_started(&self) -> bool {
        self.has_started
    }

    /// Whether an embedded lab has been asked for a system whose code hasn't arrived.
    pub fn awaits_families(&self) -> bool {
        self.awaits_families
    }

    pub fn await_families(&mut self, is_waiting: bool) {
        self.awaits_families = is_waiting;
    }

    /// Whether the run, or the one beside it, has a program of the user's.
    pub fn has_script(&self) -> bool {
        self.player.scenario().script().is_some() || self.twin.as_ref().is_some_and(|twin| twin.lab.has_script())
    }

    /// Whether the run has clients, and so a status, metrics and Why?.
    pub fn has_clients(&self) -> bool {
        self.player.scenario().shape().has_clients
    }

    /// Whether the system has a stage of its own instead of cards. That has its own buttons, sentences and sequence figure.
    pub fn has_own_stage(&self) -> bool {
        ha_lab_view::families::has_own_stage(self.player.scenario())
    }

    /// Whether the run waits at its start until the interpreter has arrived.
    pub fn lacks_interpreter(&self) -> bool {
        self.has_script() && !ha_lab_systems::ha::script::is_installed()
    }

    /// Starts such a run again, and keeps its pending seek.
    pub fn rebuild_run(&mut self) {
        let (player, at) = self.player.session().resume();
        self.player = player;
        self.player.seek(at);
        if let Some(twin) = self.twin.as_ref().map(|twin| twin.snapshot()) {
            self.set_twin(Some(twin));
        }
    }

    pub fn mark_started(&mut self) {
        self.has_started = true;
    }
}
