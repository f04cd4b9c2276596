//! Whether the logs and the sequence figure are shown, and how playback follows the user's own writes and reads.

use ha_lab_engine::scenario::{Scenario, SequencePlace};
use ha_lab_sim::SimTime;
use ha_lab_view::data::{is_about_data, wants_logs};

use super::Lab;

/// What the page shows of the data.
#[derive(Clone, Copy, Default)]
pub(super) struct DataView {
    /// Whether the user has opened or closed the logs.
    pub chosen: Option<bool>,
    is_about_data: bool,
    /// Whether playback pauses at each step of a write or read.
    pub is_stepwise: bool,
    /// Whether an asynchronous master replicates the user's writes at once.
    skips_delay: bool,
}

impl DataView {
    pub fn of(scenario: &Scenario) -> Self {
        Self { is_about_data: is_about_data(scenario), ..Self::default() }
    }

    /// Undoes the user's choices.
    pub fn reset(&mut self) {
        *self = Self { is_about_data: self.is_about_data, ..Self::default() };
    }

    pub fn replace_scenario(&mut self, scenario: &Scenario) {
        self.is_about_data = is_about_data(scenario);
    }
}

impl Lab {
    /// Whether the logs are shown beside the stage.
    pub fn shows_logs(&self) -> bool {
        let by_default = match self.step_data {
            Some(step) => step.shows_logs && !self.player.world().config().has_tiers(),
            None => self.data.is_about_data && !self.is_stage_only(),
        };
        let has_room = self.player.run().shape().stores_data && !self.is_half() && !self.is_sequence_alone();
        // The sequence figure has the writes and reads, so beside it the logs have to be asked for.
        let wanted =
            if self.sequence_place().is_some() { self.player.scenario().view.logs } else { wants_logs(&self.player) };
        let wanted = wanted.filter(|_| self.step_data.is_none_or(|step| step.has_auto_panels));
        has_room && self.data.chosen.or(wanted).unwrap_or(by_default)
    }

    /// Returns where the lesson's step or the embedded lab shows the sequence figure.
    pub fn sequence_place(&self) -> Option<SequencePlace> {
        match self.step_data {
            _ if self.is_half() => None,
            Some(_) if self.shows_all_controls => None,
            // A phone has no room for both, and only a task needs the stage.
            Some(step) if self.env.narrow && self.env.is_lesson && !step.has_task => {
                step.sequence.and(Some(SequencePlace::Alone))
            }
            // Nor has a projector that also shows choices.
            Some(step) if self.env.mode.is_projected() && step.has_choices => {
                step.sequence.and(Some(SequencePlace::Alone))
            }
            Some(step) => step.sequence.map(|(place, _)| place),
            None => self.player.scenario().view.sequence.filter(|_| self.is_small_frame()),
        }
    }

    pub fn is_sequence_alone(&self) -> bool {
        self.sequence_place() == Some(SequencePlace::Alone)
    }

    /// Returns the time at which the lesson's step stops, if it shows the sequence figure.
    pub fn step_end(&self) -> Option<SimTime> {
        self.step_data?.sequence.map(|(_, end)| end)
    }

    pub fn show_logs(&mut self, is_shown: bool) {
        self.data.chosen = Some(is_shown);
    }

    /// Keeps the logs open through an edit, after which the scenario is no longer a built-in one.
    pub(super) fn keep_logs(&mut self) {
        if self.shows_logs() && self.step_data.is_none() {
            self.show_logs(true);
        }
    }

    /// Whether the logs come with Write and Read.
    pub fn can_write(&self) -> bool {
        let is_invited = |step: super::StepData| step.can_play && wants_logs(&self.player) == Some(true);
        self.has_controls()
            && (!self.env.is_lesson || self.shows_all_controls || self.step_data.is_some_and(is_invited))
    }

    pub fn is_stepwise(&self) -> bool {
        self.data.is_stepwise && self.shows_logs() && self.can_write()
    }

    pub fn toggle_stepwise(&mut self) {
        self.data.is_stepwise ^= true;
    }

    /// Whether an asynchronous master waits before it replicates the user's writes.
    pub fn delays_writes(&self) -> bool {
        !self.data.skips_delay
    }

    pub fn toggle_delay(&mut self) {
        self.data.skips_delay ^= true;
    }
}
