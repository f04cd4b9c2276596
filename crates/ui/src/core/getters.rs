//! Read access to the lab's state.

use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::{Pace, Player, Session};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::{Lang, Names};
use ha_lab_view::families::OwnStageView;
use ha_lab_view::stage::layout::StageLayout;

use super::highlight::Highlight;
use super::{Dialog, Environment, Lab, MainView, Menu, Page, TermLinks, Twin};

impl Lab {
    /// Returns the markup of the lesson that is playing.
    pub fn lesson_markup(&self) -> ha_lab_view::lesson::Markup {
        self.step_data.map_or_default(|step| step.markup)
    }

    /// The simulation: its scenario, machines, trace and metrics.
    pub fn player(&self) -> &Player {
        &self.player
    }

    /// Whether the run is playing, and how fast.
    pub fn pace(&self) -> &Pace {
        &self.pace
    }

    /// The names of the run's machines.
    pub fn names(&self) -> &Names {
        &self.names
    }

    /// The second run of a comparison.
    pub fn twin(&self) -> Option<&Twin> {
        self.twin.as_deref()
    }

    /// The run to return to after an [`Excursion`](super::Excursion).
    pub fn suspended(&self) -> Option<&Session> {
        self.suspended.as_deref()
    }

    /// Whether the user's faults leave the schedule alone, because a lesson's text and challenges rely on it.
    pub fn keeps_schedule(&self) -> bool {
        self.keeps_schedule
    }

    /// The time at which the timeline ends, until the run passes it. Without one, the timeline grows with the run.
    pub fn horizon(&self) -> Option<SimTime> {
        self.horizon
    }

    pub fn selected(&self) -> MachineId {
        self.selected
    }

    /// Returns the machines that a lesson's step is about.
    pub fn subject(&self) -> Vec<MachineId> {
        self.subject.iter().map(|(machine, _)| *machine).collect()
    }

    pub fn highlight(&self) -> &Highlight {
        &self.highlight
    }

    /// The index of the outage in the breakdown, if the user chose one.
    pub fn outage(&self) -> Option<usize> {
        self.outage
    }

    /// The challenge on the stage. It limits what "Why?" and "What if" suggest.
    pub fn challenge(&self) -> Option<&Step> {
        self.challenge.as_deref()
    }

    pub fn env(&self) -> &Environment {
        &self.env
    }

    pub fn lang(&self) -> Lang {
        self.lang
    }

    /// The layout of the drawn system.
    pub fn plan(&self) -> &StageLayout {
        &self.plan
    }

    /// The factor by which the plan is scaled on the screen.
    pub fn scale(&self) -> f64 {
        self.scale
    }

    pub fn page(&self) -> Page {
        self.page
    }

    /// Whether every link has a button, for the keyboard.
    pub fn shows_handles(&self) -> bool {
        self.shows_handles
    }

    /// Whether a lesson's reader or presenter has asked for the controls that its step leaves out.
    pub fn shows_all_controls(&self) -> bool {
        self.shows_all_controls
    }

    /// Whether the playhead is being dragged.
    pub fn is_scrubbing(&self) -> bool {
        self.scrubbing
    }

    pub fn main_view(&self) -> MainView {
        self.main_view
    }

    pub fn dialog(&self) -> Option<Dialog> {
        self.dialog
    }

    pub fn menu(&self) -> Option<Menu> {
        self.menu
    }

    /// Whether a popover is open above the page or the dialog.
    pub fn popover(&self) -> bool {
        self.popover
    }

    /// Whether the first visit's hint is shown.
    pub fn hint(&self) -> bool {
        self.hint
    }

    /// Returns what the user has opened on a system's own stage.
    pub fn own_stage_view(&self) -> OwnStageView {
        self.own_stage_view
    }

    /// Whether scheduled faults are hidden, because they would give away what a lesson is about to ask.
    pub fn hides_schedule(&self) -> bool {
        self.hides_schedule
    }

    /// Whether the stage's warning is left out, because it could answer a lesson's open question.
    pub fn hides_alarm(&self) -> bool {
        self.hides_alarm
    }

    /// The glossary, once it has been fetched.
    pub fn terms(&self) -> Option<&TermLinks> {
        self.terms.as_ref()
    }

    /// Whether something has changed since the page was last painted and rendered.
    pub fn dirty(&self) -> bool {
        self.dirty
    }
}
