//! The highlighted event and its causes, which the log, the stage and the timeline all mark.

use ha_lab_engine::causes::HarmKind;
use ha_lab_engine::event_chain;
use ha_lab_engine::event_chain::Cause;
use ha_lab_engine::lesson::Step;
use ha_lab_engine::snapshot::ViewState;
use ha_lab_systems::ha::Part;
use ha_lab_view::inspector::spacetime::Location;

use super::answer::Answer;
use super::{Fold, Lab, Tab};

/// The highlighted event and its causes.
#[derive(Default)]
pub struct Highlight {
    /// The index in the trace of the highlighted event, which is one of `chain`.
    pub event: Option<u64>,
    /// The event that was asked about, followed by its causes, latest first.
    pub chain: Vec<Cause>,
    /// Whether the causes are listed.
    pub expanded: bool,
    /// The branch of the run that the event belongs to.
    branch: u32,
}

impl Highlight {
    /// Returns the highlighted element of the chain.
    pub fn current(&self) -> Option<&Cause> {
        self.chain.iter().find(|cause| Some(cause.order) == self.event)
    }

    pub(super) fn clear(&mut self) {
        self.event = None;
        self.chain.clear();
    }
}

/// A request about causes.
#[derive(Clone, Copy, Debug)]
pub enum Why {
    /// Expands or collapses the list of causes.
    Toggle,
    /// Highlights another event of the same chain.
    Follow(u64),
    /// Lists the causes of this event.
    Event(u64),
    /// Explains the last harm of this kind, or else the worst one of the current or last incident.
    Harm(Option<HarmKind>),
    /// Shows the sequence figure of the user's writes and reads.
    Operations,
}

impl Lab {
    /// Highlights an event and seeks to it, or clears the highlight.
    pub fn set_highlight(&mut self, event: Option<u64>) {
        self.highlight.chain = event.map_or_default(|event| event_chain::chain(&self.player, event));
        match self.highlight.chain.first().copied() {
            Some(cause) => self.go_to_cause(&cause),
            None => self.highlight.event = None,
        }
    }

    pub fn ask_why(&mut self, why: Why) {
        match why {
            Why::Toggle => self.highlight.expanded ^= true,
            Why::Follow(event) => {
                if let Some(cause) = self.highlight.chain.iter().find(|cause| cause.order == event).copied() {
                    self.go_to_cause(&cause);
                }
            }
            Why::Event(event) => {
                self.set_highlight(Some(event));
                self.highlight.expanded = true;
                self.show_tab(Tab::Log);
            }
            Why::Harm(_) | Why::Operations => self.show_tab(Tab::Why),
        }
    }

    /// Limits what "Why?" suggests to the settings that a challenge allows, or removes the limit.
    pub fn limit_advice_to(&mut self, challenge: Option<&Step>) {
        self.challenge = challenge.map(|step| Box::new(step.clone()));
    }

    /// Clears the highlight if the run has branched, because the event is then no longer in the trace.
    pub fn drop_stale_highlight(&mut self) {
        if self.player.branch() != self.highlight.branch {
            self.highlight.clear();
        }
    }

    /// Restores the event, the outage and the answer of a snapshot, without moving the playhead or the selection.
    pub(super) fn restore_highlight(&mut self, shown: &ViewState) {
        self.outage = shown.outage;
        self.answer = Answer { open: shown.answer.clone(), is_restored: shown.answer.is_some() };
        if let Some(event) = shown.event.filter(|event| *event < self.player.world().events()) {
            let branch = self.player.branch();
            self.highlight = Highlight { event: Some(event), chain: Vec::new(), expanded: shown.why, branch };
        }
    }

    /// Finds the causes of a restored event. The feature that shows them calls this, so the main module doesn't need the code.
    pub fn complete_highlight(&mut self) {
        if let Some(event) = self.highlight.event.filter(|_| self.highlight.chain.is_empty()) {
            self.highlight.chain = event_chain::chain(&self.player, event);
            self.highlight.event = self.highlight.chain.first().map(|cause| cause.order);
            self.dirty = true;
        }
    }

    fn go_to_cause(&mut self, cause: &Cause) {
        // The machine's tab follows the event too.
        if !self.shows(Tab::Machine) {
            self.show_tab(Tab::Log);
        }
        self.set_unfolded(Fold::Messages, false);
        self.pace.playing = false;
        self.seek(cause.at);
        self.highlight.event = Some(cause.order);
        self.highlight.branch = self.player.branch();
        // Its tab then shows the state machine in which the event happened.
        if let Location::Lane(machine) = Location::of(&cause.event)
            && matches!(self.part(machine), Part::Data(_) | Part::Member(_))
        {
            self.selected = machine;
        }
    }
}
