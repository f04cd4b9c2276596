//! Taking and opening snapshots: the run at the playhead, and what the page shows of it.

use ha_lab_engine::scenario::Target;
use ha_lab_engine::snapshot::{PresetDiff, Snapshot, ViewState};
use ha_lab_text::Lang;

use super::request::SNAPSHOT_PREFIX;
use super::{Lab, MainView, Tab};
use crate::browser;

/// The names of the main views in links.
const STAGE: &str = "stage";
const SPACETIME: &str = "spacetime";

impl Lab {
    /// Returns a snapshot of the current state.
    pub fn snapshot(&self) -> Snapshot {
        let Snapshot { session, hash, .. } = Snapshot::of(&self.player);
        // Stepping can stop between two events of one microsecond. A link opens after the last of them, with another hash.
        let is_between = self.player.run().next_at().is_some_and(|next| next <= session.now);
        Snapshot { session, hash: hash.filter(|_| !is_between), shown: self.view_state() }
    }

    /// Returns what the page shows, or will show when the pending seek ends.
    pub fn view_state(&self) -> ViewState {
        let (highlight, explored) = (&self.highlight, self.player.explored());
        let at_playhead = match self.pending_seek.as_ref().and_then(|seek| seek.shown.as_deref()) {
            Some(shown) => shown.clone(),
            None => ViewState {
                event: highlight.event,
                why: highlight.event.is_some() && highlight.expanded,
                outage: self.outage,
                explored_us: (explored > self.destination()).then(|| explored.us()),
                answer: self.answer.open.clone().filter(|_| self.shows(Tab::Why)),
                ..ViewState::default()
            },
        };
        ViewState {
            lang: Some(self.lang.tag().to_owned()),
            select: Some(Target::of(&self.player.world().config().layout, self.selected)),
            tab: self.tab_name().map(str::to_owned),
            speed_permille: Some(self.pace.speed_permille),
            logs: self.data.chosen,
            auto_speed: self.pace.auto_permille.is_some(),
            view: Some(if self.main_view == MainView::Spacetime { SPACETIME } else { STAGE }.to_owned()),
            ..at_playhead
        }
    }

    /// Returns the snapshot encoded for a URL, with the second run of a comparison.
    pub fn encode_snapshot(&self, origin: &PresetDiff) -> String {
        match &self.twin {
            Some(twin) => self.snapshot().to_link_beside(origin, &twin.snapshot()),
            None => self.snapshot().to_link_from(origin),
        }
    }

    /// Returns the absolute URL of the current state.
    pub fn url(&self) -> String {
        let encoded = self.encode_snapshot(&PresetDiff::of(self.player.scenario()));
        // An embedded lab opens the full lab that it was loaded from.
        let page = if self.is_embedded() { browser::page_url() } else { browser::public_url() };
        format!("{page}{SNAPSHOT_PREFIX}{encoded}")
    }

    /// Replaces the run with a snapshot.
    pub fn open_snapshot(&mut self, Snapshot { session, hash, shown }: Snapshot) {
        self.resume(session);
        self.seek_in_background(self.destination(), hash);
        self.suspended = None;
        self.restore_view_state(&shown);
    }

    /// Selects a snapshot's machine, if it exists at the playhead.
    pub(super) fn restore_selection(&mut self, shown: &ViewState) {
        if let Some(machine) = shown.select.and_then(|target| self.player.run().resolve(target).ok()) {
            self.selected = machine;
        }
    }

    /// Restores the language, the selection and the views of a snapshot.
    pub fn restore_view_state(&mut self, shown: &ViewState) {
        if let Some(lang) = &shown.lang {
            self.lang = Lang::from_tag(lang);
        }
        self.restore_selection(shown);
        self.data.chosen = shown.logs;
        match shown.tab.as_deref() {
            None | Some("log") if shown.event.is_some() => self.show_tab(Tab::Log),
            name => self.show_named_tab(name.unwrap_or_default()),
        }
        if let Some(speed) = shown.speed_permille {
            if shown.auto_speed && !self.is_small_frame() { self.reset_speed(speed) } else { self.set_speed(speed) }
        }
        if let Some(view) = &shown.view {
            let is_diagram = view == SPACETIME && !self.is_stage_only();
            self.set_main_view(if is_diagram { MainView::Spacetime } else { MainView::Stage });
        }
        match &mut self.pending_seek {
            Some(seek) => seek.shown = Some(Box::new(shown.clone())),
            None => self.restore_highlight(shown),
        }
    }
}
