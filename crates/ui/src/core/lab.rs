//! The state that all features share, and replacing its run.

use std::rc::Rc;

use ha_lab_engine::explain::Incident;
use ha_lab_engine::lesson::Step;
use ha_lab_engine::player::{CarriedOver, Flight, Pace, Player, Session};
use ha_lab_engine::scenario::{Drawing, Scenario};
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::inspect::current_master;
use ha_lab_text::{Lang, Names};
use ha_lab_view::families::OwnStageView;
use ha_lab_view::families::service::stage::GaugeChoice;
use ha_lab_view::guide::Glossary;
use ha_lab_view::playback::auto_speed::AutoSpeed;
use ha_lab_view::stage::card::node::is_probe_message;
use ha_lab_view::stage::layout::StageLayout;
use web_sys::Element;
use yew::{Callback, Html};

use super::answer::Answer;
use super::data::DataView;
use super::edits::Edits;
use super::highlight::Highlight;
use super::layout::{PlanInputs, plan_for};
use super::notice::Notices;
use super::panel::Panel;
use super::playback::PendingSeek;
use super::replace::SetAside;
use super::{Dialog, Event, Excursion, Loading, MainView, Menu, Mode, Page, Twin};

/// The run, the selection and the layout.
///
/// Only `core` can access the fields. `getters.rs` describes those that other modules can read.
pub struct Lab {
    pub(super) player: Player,
    pub(super) pace: Pace,
    pub(super) auto_speed: AutoSpeed,
    pub(super) names: Names,
    pub(super) twin: Option<Box<Twin>>,
    pub(super) suspended: Option<Box<Session>>,
    /// Whether the playhead is being dragged, which holds playback.
    pub(super) scrubbing: bool,
    pub(super) keeps_schedule: bool,
    pub(super) horizon: Option<SimTime>,
    pub(super) pending_seek: Option<PendingSeek>,
    pub(super) edits: Edits,
    /// The edits of the suspended run.
    pub(super) suspended_edits: Edits,
    /// The user's run, while a lesson has replaced it.
    pub(super) before_lesson: Option<Box<SetAside>>,
    /// The number of machines, and the learners among them, for which the names and the plan were made.
    pub(super) known_nodes: (usize, u8),
    /// Whether this is the lab of a [`Twin`].
    pub(super) is_twin: bool,

    pub(super) selected: MachineId,
    pub(super) subject: Vec<(MachineId, GaugeChoice)>,
    /// What a lesson's step draws of the system.
    pub(super) step_drawing: Drawing,
    /// Whether the user has asked for the whole system instead.
    pub(super) shows_whole: bool,
    /// Whether the user has chosen Build.
    pub(super) builds: bool,
    pub(super) highlight: Highlight,
    pub(super) outage: Option<usize>,
    pub(super) answer: Answer,
    pub(super) challenge: Option<Box<Step>>,

    pub(super) env: Environment,
    pub(super) lang: Lang,
    pub(super) plan: StageLayout,
    pub(super) scale: f64,
    pub(super) planned_for: PlanInputs,
    pub(super) page: Page,
    pub(super) lesson_in_history: Option<String>,
    pub(super) panel: Panel,
    pub(super) shows_handles: bool,
    pub(super) shows_all_controls: bool,
    pub(super) data: DataView,
    pub(super) step_data: Option<super::StepData>,
    pub(super) lesson_pictures: super::pictures::LessonPictures,
    pub(super) main_view: MainView,
    pub(super) own_stage_view: OwnStageView,
    pub(super) dialog: Option<Dialog>,
    pub(super) menu: Option<Menu>,
    pub(super) popover: bool,
    pub(super) hint: bool,
    pub(super) hides_schedule: bool,
    pub(super) hides_alarm: bool,
    pub(super) terms: Option<TermLinks>,
    pub(super) notices: Notices,
    pub(super) loading: Option<Loading>,
    pub(super) loading_chapter: Option<Loading>,
    /// Whether a lesson waits for the group of the tools.
    pub(super) awaits_tools: bool,
    pub(super) has_started: bool,
    pub(super) awaits_families: bool,

    pub(super) dirty: bool,
    /// Events that the app has yet to publish.
    pub(super) events: Vec<Event>,
}

/// The window that the lab runs in.
#[derive(Clone, Copy, Debug, Default)]
pub struct Environment {
    pub mode: Mode,
    pub dark: bool,
    pub reduced_motion: bool,
    /// Whether a render takes several frames.
    pub is_slow_device: bool,
    /// Whether the lab starts with Details open.
    pub details: bool,
    /// Whether the page has a single column.
    pub narrow: bool,
    /// Whether the page has a lesson's layout, which doesn't scroll and scales the picture instead.
    pub is_lesson: bool,
    /// Whether a lesson is open, also in a window that presents it.
    pub has_step: bool,
    /// Whether the lesson's step hides the cards' buttons.
    pub is_read_only: bool,
    /// Whether a single column has the side panel as a sheet, which limits the height of the stage.
    pub has_sheet: bool,
    /// The width and height that the page leaves for the drawn system, in CSS pixels. A height of zero has no limit.
    pub available: (f64, f64),
}

impl Environment {
    /// Whether the page limits the picture's height. Otherwise the picture scrolls with the page.
    pub fn limits_height(&self) -> bool {
        !self.narrow || self.is_lesson || self.has_sheet
    }

    /// Returns the name of the theme, as in `data-theme` and in the address.
    pub fn theme(&self) -> &'static str {
        if self.dark { "dark" } else { "light" }
    }
}

/// What a view needs to link the glossary's terms in a text.
pub struct TermLinks {
    pub glossary: Rc<Glossary>,
    /// Opens the card of a term. It takes the term's index, its element, and whether the keyboard was used.
    pub explain: Callback<(usize, Element, bool)>,
    /// Renders a text with its terms linked. The core needs it to link a text again after rewording it.
    pub render: fn(&Lab, &str) -> Html,
}

impl Lab {
    /// Returns a lab that shows this run.
    pub fn new(player: Player, pace: Pace, lang: Lang, env: Environment) -> Self {
        let config = player.world().config();
        let names = Names::of_player(&player);
        let drawing = if env.mode.is_authored() { player.scenario().view.drawing() } else { Drawing::default() };
        let (plan, scale) = plan_for(&player, &names, &env, false, &drawing);
        Self {
            pace,
            auto_speed: AutoSpeed::default(),
            names,
            twin: None,
            suspended: None,
            scrubbing: false,
            keeps_schedule: false,
            horizon: None,
            pending_seek: None,
            edits: Edits::default(),
            suspended_edits: Edits::default(),
            before_lesson: None,
            known_nodes: (config.layout.machines(), config.layout.learners),
            is_twin: false,
            selected: config.layout.first_node(),
            subject: Vec::new(),
            step_drawing: Drawing::default(),
            shows_whole: false,
            builds: false,
            highlight: Highlight::default(),
            outage: None,
            answer: Answer::default(),
            challenge: None,
            env,
            lang,
            plan,
            planned_for: PlanInputs::default(),
            scale,
            page: Page::Lab,
            lesson_in_history: Some(String::new()),
            panel: Panel::new(env.details),
            shows_handles: false,
            shows_all_controls: false,
            data: DataView::of(player.scenario()),
            step_data: None,
            lesson_pictures: super::pictures::LessonPictures::default(),
            main_view: MainView::Stage,
            own_stage_view: OwnStageView::default(),
            dialog: None,
            menu: None,
            popover: false,
            hint: true,
            hides_schedule: false,
            hides_alarm: false,
            terms: None,
            notices: Notices::default(),
            loading: None,
            loading_chapter: None,
            awaits_tools: false,
            has_started: false,
            awaits_families: false,
            dirty: true,
            events: Vec::new(),
            player,
        }
    }

    /// Starts a scenario, and forgets the current run.
    pub(super) fn load(&mut self, scenario: Scenario) {
        (self.builds, self.data.chosen) = (false, None);
        self.replace_run(Player::new(scenario));
        self.suspended = None;
    }

    /// Restarts with changed settings, and repeats those of the user's actions that still apply.
    pub fn reconfigure(&mut self, scenario: Scenario) {
        self.keep_logs();
        let CarriedOver { player, kept, dropped } = self.player.carry_over(scenario);
        self.change_settings(|lab| lab.replace_run(player));
        if kept + dropped.len() > 0 {
            self.notify(ha_lab_text::carried_over(self.lang, kept, &dropped));
        }
    }

    /// Restores a session, and seeks to where it was left. Playback is paused.
    pub fn resume(&mut self, session: Session) {
        let (player, to) = session.resume();
        self.replace_run(player);
        self.pace.playing = false;
        self.seek_in_background(to, None);
    }

    /// Like [`Self::resume`], and forgets the run from before an excursion.
    pub fn open_session(&mut self, session: Session) {
        self.resume(session);
        self.suspended = None;
    }

    /// Opens another run. After several excursions in a row, the run from before the first one is kept.
    pub fn start_excursion(&mut self, Excursion { scenario, at, outage }: Excursion) {
        if self.suspended.is_none() {
            self.suspended = Some(Box::new(self.player.session()));
            self.suspended_edits = std::mem::take(&mut self.edits);
        }
        self.replace_run(Player::new(scenario));
        self.pace.playing = false;
        self.jump_to(at);
        self.outage = outage;
    }

    /// Returns to the run from before the excursion.
    pub fn end_excursion(&mut self) {
        if let Some(session) = self.suspended.take() {
            self.resume(*session);
            self.edits = std::mem::take(&mut self.suspended_edits);
            self.notify(self.lang.years().is_back);
        }
    }

    /// Sets the run that the excursion returns to, after a reload.
    pub fn restore_suspended(&mut self, session: Option<Box<Session>>) {
        self.suspended = session;
    }

    pub(super) fn replace_run(&mut self, player: Player) {
        self.data.replace_scenario(player.scenario());
        self.player = player;
        self.edits = Edits::default();
        // The dialog refers to a machine that the new run may not have.
        if matches!(self.dialog, Some(Dialog::Faults(_))) {
            self.set_dialog(None);
        }
        self.menu = None;
        self.pending_seek = None;
        let slow_at_faults = self.pace.slow_at_faults;
        self.pace = Pace::new(self.player.scenario().view.speed_permille);
        self.pace.slow_at_faults = slow_at_faults;
        self.pace.playing &= !self.player.scenario().is_by_hand();
        if !self.is_embedded() {
            self.reset_speed(self.pace.speed_permille);
        }
        self.dismiss();
        (self.outage, self.answer) = (None, Answer::default());
        self.highlight.clear();
        let config = self.player.world().config();
        self.names = Names::of_player(&self.player);
        self.known_nodes = (config.layout.machines(), config.layout.learners);
        self.selected = config.layout.first_node();
        self.events.push(Event::RunReplaced);
        self.set_twin(None);
    }

    /// Has the page painted in the next frame, and rendered at the next tick.
    pub fn request_render(&mut self) {
        self.dirty = true;
    }

    /// Notes that the page is rendered with all changes so far.
    pub fn mark_rendered(&mut self) {
        self.dirty = false;
    }

    /// Returns the events since the last call.
    pub fn take_events(&mut self) -> Vec<Event> {
        std::mem::take(&mut self.events)
    }

    /// Whether the run is the one that a first visit opens, possibly with other settings.
    pub fn is_default_scenario(&self) -> bool {
        self.player.scenario().story.en == Scenario::default().story.en
    }

    pub fn is_embedded(&self) -> bool {
        matches!(self.env.mode, Mode::Embedded(_))
    }

    pub fn is_audience(&self) -> bool {
        self.env.mode == Mode::Audience
    }

    /// Returns the machine that is drawn as the master.
    pub fn master(&self) -> Option<MachineId> {
        current_master(self.player.world())
    }

    /// Returns a machine's part in the system.
    pub fn part(&self, machine: MachineId) -> Part {
        self.player.world().config().layout.part(machine)
    }

    /// Whether a machine exists at the playhead.
    pub fn has_machine(&self, machine: MachineId) -> bool {
        machine.index() < self.player.run().layout().machines()
    }

    pub fn has_shards(&self) -> bool {
        self.player.world().config().shards() > 1
    }

    /// Returns the incident in the breakdown: the user's choice, or the current or last one.
    pub fn shown_outage(&self) -> Option<Incident> {
        Incident::at_playhead(&self.player, self.outage)
    }

    /// Shows the incident with this outage of the probes in the breakdown. With `None`, the breakdown follows the run again.
    pub fn choose_outage(&mut self, index: Option<usize>) {
        self.outage = index;
    }

    /// Whether a message belongs to a probe. Such messages are not drawn.
    pub fn is_probe(&self, flight: &Flight) -> bool {
        is_probe_message(self.player.world(), flight.from, flight.to, &flight.brief)
    }
}

#[cfg(test)]
impl Lab {
    /// Returns a lab on a desktop screen, at the start of a built-in scenario.
    pub fn with_builtin(name: &str) -> Self {
        let scenario = super::builtin_scenarios()[super::builtin_index(name).expect("a built-in scenario")].clone();
        let env = Environment { available: (982.0, 551.0), details: true, ..Environment::default() };
        Self::new(Player::new(scenario), Pace::new(1_000), Lang::En, env)
    }

    /// Returns a lab in which the user has built a service: a template, and another zone.
    pub fn with_own_service() -> Self {
        use ha_lab_view::edit::build::{Step, Template};
        let mut lab = Self::with_builtin("crash");
        lab.edit(ha_lab_view::edit::Edit::start_from(Template::WebService.scenario(), lab.lang));
        lab.edit(Step::AddZone.edit(&lab.player, lab.lang).expect("the template has room for a zone"));
        lab.advance(0, None);
        lab
    }
}
