//! What the projector shows besides the run: the presenter's panels and dialogs, a blank screen, and the clicker's steps.

use ha_lab_engine::lesson::Panel;
use ha_lab_engine::snapshot::ViewState;
use ha_lab_sim::MachineId;
use ha_lab_view::lesson::{Mirror, Playback, Projection, SyncMessage};

use super::{Lessons, audience, mirror, prediction, question};
use crate::browser;
use crate::core::{Effect, Event, Lab, MainView, Mode, Why};

/// The minimum time between two copies of the presenter's dialog.
const CAPTURE_INTERVAL_MS: f64 = 250.0;

/// What the presenter window has sent, or the audience window has received.
#[derive(Default)]
pub struct Projector {
    pub projection: Projection,
    pub mirror: Option<Mirror>,
    pub is_blank: bool,
    captured_at_ms: f64,
}

impl Lessons {
    /// Returns the panels that the audience sees.
    pub(super) fn projected_panels(&self) -> Vec<Panel> {
        let (projection, step) = (&self.projector.projection, self.playback.as_ref().map(Playback::step));
        if projection.step == self.step_index() { projection.panels(step) } else { Projection::default().panels(step) }
    }

    pub(super) fn step_index(&self) -> usize {
        self.playback.as_ref().map_or(0, |playback| playback.progress.step)
    }

    pub(super) fn update_projector(&mut self, event: &Event, lab: &Lab) {
        match (event, lab.env().mode) {
            (Event::Rendered, Mode::Audience) => audience::fit(),
            (Event::Rendered | Event::Frame { .. }, Mode::Presenter) => self.project(lab),
            _ => {}
        }
    }

    /// Sends the audience window what has changed in the presenter's view.
    pub(super) fn project(&mut self, lab: &Lab) {
        let sent = &self.projector.projection;
        let mut projection = if sent.step == self.step_index() { sent.clone() } else { Projection::default() };
        (projection.step, projection.selected) = (self.step_index(), lab.selected().index());
        (projection.is_diagram, projection.outage) = (lab.main_view() == MainView::Spacetime, lab.outage());
        (projection.event, projection.shows_causes) = (lab.highlight().event, lab.highlight().expanded);
        if projection != *sent {
            self.projector.projection = projection;
            self.send_projection();
        }
        if browser::now_ms() - self.projector.captured_at_ms > CAPTURE_INTERVAL_MS {
            self.projector.captured_at_ms = browser::now_ms();
            let mirror = mirror::capture(lab);
            if mirror != self.projector.mirror {
                self.projector.mirror.clone_from(&mirror);
                self.send(&SyncMessage::Mirror(mirror));
            }
        }
    }

    pub(super) fn send_projection(&self) {
        self.send(&SyncMessage::Project(self.projector.projection.clone()));
    }

    /// Shows the views that the presenter has opened. A window that is seeking catches up at the next heartbeat.
    pub(super) fn apply_projection(&mut self, lab: &mut Lab, projection: Projection) {
        if projection.step == self.step_index() && !lab.is_seeking() {
            if projection.selected < lab.player().world().config().layout.machines() {
                lab.select_on_stage(MachineId::from_index(projection.selected));
            }
            lab.set_main_view(if projection.is_diagram { MainView::Spacetime } else { MainView::Stage });
            let Projection { event, shows_causes: why, outage, .. } = projection;
            if (event, outage) != (lab.highlight().event, lab.outage()) {
                lab.set_highlight(None);
                lab.restore_view_state(&ViewState { event, why, outage, ..ViewState::default() });
            }
            if lab.highlight().expanded != why {
                lab.ask_why(Why::Toggle);
            }
        }
        self.projector.projection = projection;
    }

    pub(super) fn toggle_panel(&mut self, panel: Panel) {
        self.projector.projection.toggle(panel);
        self.send_projection();
    }

    pub(super) fn toggle_blank(&mut self) {
        self.projector.is_blank = self.peer.is_some() && !self.projector.is_blank;
        self.send(&SyncMessage::Blank(self.projector.is_blank));
    }

    /// Whether questions are put to an audience, so that "Next" reveals the answer instead of skipping it.
    pub(super) fn has_audience(&self) -> bool {
        self.peer.is_some() || self.counts_votes()
    }

    /// Handles "Next" or "Back" in front of an audience. Returns false if it should move to another step.
    pub(super) fn click(&mut self, lab: &mut Lab, is_forward: bool) -> bool {
        let Some(playback) = self.playback.as_ref().filter(|_| self.has_audience()) else { return false };
        let (is_prediction, is_moving) = (playback.step().forecast().is_some(), playback.progress.on_the_way);
        let has_answer = playback.step().question.as_ref().is_some_and(|question| !question.is_open());
        let is_asking = playback.is_asking();
        let is_revealed =
            playback.progress.answers.get(&playback.progress.step).is_some_and(|answers| answers.revealed);
        if self.projector.is_blank {
            self.toggle_blank();
        } else if lab.dialog().is_some() || lab.popover() {
            self.effects.push(Effect::CloseTopmost);
        } else if !has_answer || is_moving {
            return false;
        } else if is_forward && is_asking && is_prediction {
            prediction::submit(self, lab);
        } else if is_forward && is_asking || !is_forward && is_revealed {
            question::update_answers(self, lab, |answers| answers.revealed = is_forward);
        } else {
            return false;
        }
        true
    }
}
