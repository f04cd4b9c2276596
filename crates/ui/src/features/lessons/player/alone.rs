//! What the player can do while the page has fetched nothing but the player itself.

use ha_lab_engine::lesson::{Panel, Step};
use ha_lab_view::lesson::Playback;

use super::{LessonPlayer, Msg};

impl LessonPlayer {
    /// Whether a message leads only to steps that the player shows by itself.
    pub fn needs_nothing_else(&self, msg: &Msg) -> bool {
        match msg {
            Msg::ChapterRequested | Msg::Close | Msg::ToggleTeaching | Msg::Blank | Msg::Question(_) => true,
            Msg::ChapterFetched(fetched) => {
                self.wanted_challenge.is_none() && fetched.first_step().is_none_or(is_plain)
            }
            Msg::Next => self.playback.as_ref().and_then(Playback::ahead).is_none_or(is_plain),
            _ => false,
        }
    }
}

/// Whether a step needs nothing but the main module's systems and panels.
fn is_plain(step: &Step) -> bool {
    let scenario = &step.snapshot.session.scenario;
    scenario.is_master_standby()
        && scenario.script().is_none()
        && step.beside.is_none()
        && step.challenge.is_none()
        && step.turn.is_none()
        && step.task.is_none()
        && step.panels().iter().all(|panel| matches!(panel, Panel::Status | Panel::Timeline))
}
