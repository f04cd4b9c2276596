//! Changing what the page shows around the run: the selection, dialogs, menus, the language and the theme.

use ha_lab_sim::MachineId;
use ha_lab_text::Lang;
use ha_lab_view::families::OwnStageView;
use ha_lab_view::families::service::stage::GaugeChoice;

use super::{Dialog, Event, Fold, Lab, MainView, Menu, Mode, Page, Tab, TermLinks};

/// How the page differs while a lesson is playing.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct LessonLayout {
    /// See [`Environment::is_lesson`](super::Environment::is_lesson).
    pub is_lesson: bool,
    /// See [`Environment::has_step`](super::Environment::has_step).
    pub has_step: bool,
    /// See [`Environment::is_read_only`](super::Environment::is_read_only).
    pub is_read_only: bool,
    /// See [`Lab::hides_schedule`].
    pub hides_schedule: bool,
    /// See [`Lab::hides_alarm`].
    pub hides_alarm: bool,
    pub data: Option<StepData>,
}

/// What a lesson's step shows of the data, and how its texts are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct StepData {
    pub markup: ha_lab_view::lesson::Markup,
    pub shows_logs: bool,
    /// Whether the logs are also shown if its run has a write or a read of the user's.
    pub has_auto_panels: bool,
    /// Whether the reader controls playback.
    pub can_play: bool,
    /// Whether the reader has to act on the stage.
    pub has_task: bool,
    /// Whether it has a question or a turn.
    pub has_choices: bool,
    /// Where it shows the sequence figure, and the time at which the step stops.
    pub sequence: Option<(ha_lab_engine::scenario::SequencePlace, ha_lab_sim::SimTime)>,
}

impl Lab {
    /// Goes to another page, and closes the dialog.
    pub fn show_page(&mut self, page: Page) {
        self.set_dialog(None);
        self.page = page;
    }

    /// Selects a machine. If Details is open, the panel goes to its tab, unless it lists the machine's messages.
    ///
    /// A node that is added after the playhead can't be selected.
    pub fn select(&mut self, machine: MachineId) {
        if !self.has_machine(machine) {
            return;
        }
        self.selected = machine;
        if self.details() && !self.is_inspected(machine) {
            self.show_tab(Tab::Machine);
        }
    }

    /// Selects a machine, and leaves the panel's tab as it is.
    pub fn select_on_stage(&mut self, machine: MachineId) {
        self.selected = machine;
    }

    /// Sets the machines that a lesson's step is about.
    pub fn point_at(&mut self, subject: Vec<(MachineId, String)>) {
        self.subject =
            subject.into_iter().map(|(machine, words)| (machine, GaugeChoice::parse(&words, &self.names))).collect();
    }

    /// Goes to the tab of a machine.
    pub fn inspect(&mut self, machine: MachineId) {
        self.show_tab(Tab::Machine);
        self.selected = machine;
    }

    /// Whether a machine is marked as selected, because the panel describes it.
    pub fn is_inspected(&self, machine: MachineId) -> bool {
        self.selected == machine
            && (self.shows(Tab::Machine) || self.shows(Tab::Log) && self.is_unfolded(Fold::Messages))
    }

    pub fn show_handles(&mut self, is_shown: bool) {
        self.shows_handles = is_shown;
    }

    pub fn set_all_controls(&mut self, is_shown: bool) {
        self.shows_all_controls = is_shown;
    }

    /// Opens a dialog, or closes the open one.
    pub fn set_dialog(&mut self, dialog: Option<Dialog>) {
        (self.dialog, self.popover) = (dialog, false);
        self.events.push(Event::DialogChanged);
    }

    pub fn set_main_view(&mut self, view: MainView) {
        if self.main_view != view {
            self.main_view = view;
            self.events.push(Event::MainViewChanged);
        }
    }

    pub fn set_own_stage_view(&mut self, view: OwnStageView) {
        self.dirty |= std::mem::replace(&mut self.own_stage_view, view) != view;
    }

    /// Opens a menu, or closes it if it is open.
    pub fn toggle_menu(&mut self, menu: Menu) {
        self.menu = (self.menu != Some(menu)).then_some(menu);
        self.builds |= menu == Menu::Build;
    }

    /// Whether the stage has the controls that change its tiers and zones.
    pub fn is_building(&self) -> bool {
        self.is_editable() && self.builds
    }

    pub fn start_building(&mut self) {
        self.builds = true;
    }

    pub fn stop_building(&mut self) {
        (self.builds, self.menu) = (false, None);
    }

    pub fn close_menu(&mut self) {
        self.menu = None;
    }

    pub fn open_popover(&mut self) {
        self.popover = true;
    }

    pub fn close_popover(&mut self) {
        self.popover = false;
    }

    pub fn switch_language(&mut self, lang: Lang) {
        self.lang = lang;
    }

    pub fn switch_theme(&mut self, is_dark: bool) {
        self.env.dark = is_dark;
    }

    /// Gives the window another role, for example when a presentation starts.
    pub fn switch_mode(&mut self, mode: Mode) {
        self.env.mode = mode;
    }

    /// Links the glossary's terms in texts from now on, or stops linking them.
    pub fn link_terms(&mut self, terms: Option<TermLinks>) {
        self.terms = terms;
    }

    /// Notes whether a lesson is playing. A lesson hides the hint, and [keeps the schedule](Self::keeps_schedule).
    pub fn set_lesson_playing(&mut self, is_playing: bool) {
        self.hint &= !is_playing;
        self.keeps_schedule = is_playing;
        self.shows_all_controls &= is_playing;
    }

    /// Adapts the page to a lesson's step, or to the lack of one.
    pub fn apply_lesson_layout(&mut self, layout: LessonLayout) {
        let LessonLayout { is_lesson, has_step, is_read_only, hides_schedule, hides_alarm, data } = layout;
        if self.step_data != data {
            self.data.reset();
        }
        (self.hides_schedule, self.hides_alarm, self.step_data) = (hides_schedule, hides_alarm, data);
        let env = &mut self.env;
        if (env.is_lesson, env.has_step, env.is_read_only) != (is_lesson, has_step, is_read_only) {
            (env.is_lesson, env.has_step, env.is_read_only) = (is_lesson, has_step, is_read_only);
            self.update_plan();
        }
    }
}
