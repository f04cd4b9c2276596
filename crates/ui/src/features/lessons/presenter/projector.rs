//! What the projector shows besides the run: the presenter's panels and dialogs, or a blank screen.

use ha_lab_engine::lesson::Panel;
use ha_lab_engine::snapshot::ViewState;
use ha_lab_sim::MachineId;
use ha_lab_view::lesson::{Mirror, Playback, Projection, SyncMessage};

use super::{Presenter, audience, mirror};
use crate::browser;
use crate::core::{Event, Lab, MainView, Why};
use crate::features::lessons::player::{LessonPlayer, restore_view};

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

impl Presenter {
    /// Returns the panels that the audience sees.
    pub(super) fn projected_panels(&self, player: &LessonPlayer) -> Vec<Panel> {
        let (projection, step) = (&self.projector.projection, player.playback().map(Playback::step));
        if projection.step == player.step_index() {
            projection.panels(step)
        } else {
            Projection::default().panels(step)
        }
    }

    /// Keeps the audience window up to date after a frame or a render.
    pub fn update_projector(&mut self, event: &Event, player: &LessonPlayer, lab: &Lab) {
        if matches!(event, Event::Rendered) && lab.env().mode.is_projected() {
            audience::fit();
        }
        if matches!(event, Event::Rendered | Event::Frame { .. }) && lab.env().mode.is_presenter() {
            self.project(player, lab);
        }
    }

    /// Sends the audience window what has changed in the presenter's view.
    pub(super) fn project(&mut self, player: &LessonPlayer, lab: &Lab) {
        let sent = &self.projector.projection;
        let mut projection = if sent.step == player.step_index() { sent.clone() } else { Projection::default() };
        (projection.step, projection.selected) = (player.step_index(), lab.selected().index());
        (projection.is_diagram, projection.outage) = (lab.main_view() == MainView::Spacetime, lab.outage());
        (projection.event, projection.shows_causes) = (lab.highlight().event, lab.highlight().expanded);
        projection.own_stage = lab.own_stage_view();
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
    pub(super) fn apply_projection(&mut self, player: &LessonPlayer, lab: &mut Lab, projection: Projection) {
        if projection.step == player.step_index() && !lab.is_seeking() {
            if projection.selected < lab.player().world().config().layout.machines() {
                lab.select_on_stage(MachineId::from_index(projection.selected));
            }
            lab.set_main_view(if projection.is_diagram { MainView::Spacetime } else { MainView::Stage });
            lab.set_own_stage_view(projection.own_stage);
            let Projection { event, shows_causes: why, outage, .. } = projection;
            if (event, outage) != (lab.highlight().event, lab.outage()) {
                lab.set_highlight(None);
                restore_view(lab, ViewState { event, why, outage, ..ViewState::default() });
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

    pub fn toggle_blank(&mut self) {
        self.projector.is_blank = self.peer.is_some() && !self.projector.is_blank;
        self.send(&SyncMessage::Blank(self.projector.is_blank));
    }
}
