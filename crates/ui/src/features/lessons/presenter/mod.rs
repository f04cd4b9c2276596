//! Presenting in two windows: the presenter's, with the notes, and the audience's.

pub mod audience;
pub mod column;
mod mirror;
mod projector;
mod sync;

use ha_lab_engine::lesson::Panel;

pub use self::sync::CHANNEL_KEY;
use super::player::{Change, LessonPlayer};
use crate::core::{Effect, Lab, Link, Mode, Page};

/// This window's side of a presentation.
#[derive(Default)]
pub struct Presenter {
    /// The connection to the other window, during a presentation.
    peer: Option<sync::Peer>,
    projector: projector::Projector,
    /// The state before each effect that is being applied, for sending its changes to the other window.
    applying: Vec<Option<sync::Baseline>>,
}

#[derive(Clone)]
pub enum Msg {
    /// Opens the presenter window.
    Start,
    ReopenAudience,
    /// Ends the presentation in both windows.
    End,
    /// A message from the other window.
    Received(String),
    /// A heartbeat is due.
    Heartbeat,
    ResetTimer,
    /// Blanks the audience window, or shows it again.
    ToggleBlank,
    /// Shows or hides a panel in the audience window.
    TogglePanel(Panel),
}

impl Presenter {
    pub fn update(
        &mut self,
        msg: Msg,
        player: &mut LessonPlayer,
        lab: &mut Lab,
        link: &Link<Msg>,
        effects: &mut Vec<Effect>,
    ) {
        match msg {
            Msg::Start => self.start(lab, link, effects),
            Msg::ReopenAudience => self.reopen_audience(lab, effects),
            Msg::End => self.end(lab),
            Msg::Received(text) => self.receive(player, lab, &text, effects),
            Msg::Heartbeat => self.send_heartbeat(player, lab),
            Msg::ResetTimer => self.reset_timer(),
            Msg::ToggleBlank => self.toggle_blank(),
            Msg::TogglePanel(panel) => self.toggle_panel(panel),
        }
    }

    /// Whether this window is a part of a presentation.
    pub fn is_presenting(&self) -> bool {
        self.peer.is_some()
    }

    /// Whether the audience window is blank.
    pub fn is_blank(&self) -> bool {
        self.projector.is_blank
    }

    /// Sends a change of the player to the other window.
    pub fn on_change(&self, change: &Change, player: &LessonPlayer, lab: &mut Lab) {
        match change {
            Change::Performed(message) => self.send(message),
            Change::Replaced => self.send_state(player, lab),
            Change::Opened | Change::Moved => {}
        }
    }

    /// Gives the presenter the slide, or the lab if they have asked for it or have no lesson.
    pub fn choose_mode(player: &LessonPlayer, lab: &mut Lab) {
        if lab.env().mode.is_presenter() {
            let has_slide = player.playback().is_some() && !lab.shows_all_controls() && lab.page() == Page::Lab;
            lab.switch_mode(if has_slide { Mode::Slide } else { Mode::Presenter });
        }
    }

    /// Notes the state before the app applies an effect, and brings up the controls if the effect needs the side panel.
    pub fn before_effect(&mut self, lab: &mut Lab, effect: &Effect) {
        self.applying.push(self.baseline(lab, effect));
        match (lab.env().mode, effect) {
            (Mode::Slide, Effect::ShowTab(_) | Effect::ShowSettings(_) | Effect::Inspect(_) | Effect::Why(_)) => {
                lab.set_all_controls(true);
            }
            (Mode::Presenter, Effect::ToggleAllControls) => {
                lab.set_details(false);
                lab.close_editor();
            }
            _ => {}
        }
    }

    /// Sends what that effect has changed to the other window.
    pub fn after_effect(&mut self, player: &LessonPlayer, lab: &mut Lab) {
        if let Some(baseline) = self.applying.pop().flatten() {
            self.send_changes(player, lab, baseline);
        }
    }
}
