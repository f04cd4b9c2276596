//! The editor of the nodes' program in the side panel, and the levels of "Write your own failover".
//!
//! It opens for every scenario with a script. A program from a link or a file is edited apart from the student's own.

mod debugger;
mod editor;
mod hand_in;
#[cfg(test)]
mod page_tests;
mod search;
mod verdict;
mod view;
mod workspace;

use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Setup;
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_levels::debugger::Filter;
use ha_lab_levels::{Check, Level, Replay, Report, system};
use ha_lab_sim::SimTime;
use ha_lab_systems::ha::config::Decision;
use ha_lab_systems::ha::script::Error;
use ha_lab_text::stage::script::editor as texts;
use yew::Html;

use self::debugger::Debugger;
use self::search::Searching;
use self::workspace::Workspace;
use crate::browser::{self, Timeout};
use crate::core::request::SNAPSHOT_PREFIX;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, Tab};

/// The field of the query that links to a level.
pub const LEVEL_FIELD: &str = "failover";
/// The pause in typing after which the syntax is checked.
const PAUSE_MS: u32 = 900;
/// The time that a check may use in one frame.
const CHECK_BUDGET_MS: f64 = 60.0;

#[derive(Default)]
pub struct CodePanel {
    work: Workspace,
    syntax_error: Option<Error>,
    pause: Option<Timeout>,
    check: Option<Check>,
    /// Whether the check is a single run, which gives no verdict.
    is_preview: bool,
    report: Option<Report>,
    /// The last search. Its result replaces the report, until the next check.
    searching: Option<Searching>,
    shows_search: bool,
    debugger: Debugger,
    grade: hand_in::Grade,
    /// The time of the harm on the stage, until playback has paused there.
    pause_at: Option<SimTime>,
    section: Option<Section>,
    /// The number of hints that were asked for, after the first.
    hints: usize,
    author: hand_in::Author,
    /// The line that the editor has last scrolled to, and its height then. A longer verdict leaves it less room.
    scrolled_to: Option<(u16, i32)>,
}

/// What can be opened below the editor.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Section {
    StartingPoint,
    Hints,
    Functions,
    HandIn,
    More,
}

#[derive(Clone)]
pub enum Msg {
    Typed(String),
    /// The user has stopped typing.
    Paused,
    /// Starts a check, or cancels it.
    Check,
    Run,
    /// Starts a search, or stops it.
    Search,
    SearchMore,
    Worker(search::Reply),
    /// Shows the found run at a time.
    Show(SimTime),
    CopyRunLink,
    /// Goes to the next call, or the previous one.
    Step(bool),
    LastCall(usize),
    Filter(Filter),
    WatchAgain,
    Choose(Level),
    Toggle(Section),
    NextHint,
    Reveal,
    /// Replaces the program, and keeps the old one.
    Replace(String),
    Author(hand_in::Author),
    Deliver(hand_in::Delivery),
}

impl Feature for CodePanel {
    type Msg = Msg;
    const IS_VERBATIM: bool = true;

    fn start(&mut self, lab: &Lab, _: &Link<Msg>) {
        ha_lab_script::install();
        (self.work, self.author) = (Workspace::restore(lab), hand_in::Author::stored());
        self.check_syntax();
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Typed(text) => {
                let link = link.clone();
                self.pause = Some(Timeout::new(PAUSE_MS, move || link.emit(Msg::Paused)));
                self.syntax_error = None;
                self.work.type_in(text, lab);
            }
            Msg::Paused => self.check_syntax(),
            Msg::Check if self.check.is_some() => self.check = None,
            Msg::Check => {
                let last = self.work.level().and_then(Level::next).unwrap_or(Level::LAST);
                self.begin(Check::up_to(last, self.work.source()), false, lab);
            }
            Msg::Search if let Some(running) = self.searching.as_mut().filter(|it| it.is_running()) => running.stop(),
            Msg::Search => return self.search(lab, link).into_iter().collect(),
            Msg::SearchMore => self.searching.iter_mut().for_each(|it| it.go_on(ha_lab_levels::search::RUNS, link)),
            Msg::Worker(reply) if let Some(searching) = &mut self.searching => searching.on_reply(reply),
            Msg::Worker(_) => {}
            Msg::Show(at) => return self.show(at, lab),
            Msg::CopyRunLink => {
                let url = |replay: &Replay| format!("{}{SNAPSHOT_PREFIX}{}", browser::public_url(), replay.to_link());
                return self.replay().map(url).map(Effect::CopyLink).into_iter().collect();
            }
            Msg::Step(is_forward) => {
                let replay = self.on_stage(lab).cloned();
                self.pause_at = None;
                return self.debugger.step(is_forward, replay.as_ref(), lab);
            }
            Msg::LastCall(index) => return self.debugger.choose_last(index, lab),
            Msg::Filter(filter) => self.debugger.filter = filter,
            Msg::Run => return self.run(lab),
            Msg::WatchAgain => return self.watch(lab),
            Msg::Choose(level) => self.choose(level, lab),
            Msg::Toggle(section) => self.section = (self.section != Some(section)).then_some(section),
            Msg::NextHint => self.hints += 1,
            Msg::Reveal => self.replace(lab, ha_lab_levels::Progress::reveal),
            Msg::Replace(source) => self.replace(lab, |progress| progress.replace(&source)),
            Msg::Author(author) => {
                self.author = author;
                return vec![self.author.store()];
            }
            Msg::Deliver(delivery) => return vec![self.author.deliver(delivery, self.work.progress())],
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            Event::LevelsChosen => return self.open_levels(self.work.progress().level, lab),
            Event::LevelChosen(number) if let Ok(level) = Level::try_from(*number) => {
                return self.open_levels(level, lab);
            }
            Event::ProgramOpened(source) => {
                self.work.open_own();
                self.work.write(lab, |progress| progress.replace(source));
                let opened = self.open_levels(self.work.progress().level, lab);
                return [opened, vec![Effect::Notify(texts(lab.lang()).is_kept.into())]].concat();
            }
            Event::AddressRead
                if !lab.has_started()
                    && browser::hash().is_empty()
                    && let Some(number) = browser::query(LEVEL_FIELD) =>
            {
                let level = number.trim().parse::<u8>().ok().and_then(|number| Level::try_from(number).ok());
                let mut effects = self.open_levels(level.unwrap_or(self.work.progress().level), lab);
                effects.extend(level.is_none().then(|| Effect::Notify(texts(lab.lang()).no_level.into())));
                return effects;
            }
            Event::RunReplaced => {
                if self.work.follow(lab) {
                    self.clear_results();
                    self.section = None;
                    self.check_syntax();
                }
                self.debugger.forget_run();
                self.pause_at = self.on_stage(lab).filter(|replay| replay.harm.is_some()).map(|replay| replay.end);
            }
            Event::Saving => self.work.save(),
            Event::Frame { .. } => return self.on_frame(lab),
            Event::Rendered => {
                let line = verdict::marks(self, lab).line.and_then(|line| Some((line, editor::height()?)));
                // An unfinished line can cause an error far away, while the user is still typing.
                if std::mem::replace(&mut self.scrolled_to, line) != line && self.pause.is_none() {
                    editor::scroll_to_mark();
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        match slot {
            Slot::Tab(Tab::Program) => Some(view::panel(self, lab, link)),
            Slot::Caption if lab.tabs().contains(&Tab::Program) => verdict::caption(self, lab),
            Slot::Tab(Tab::Why) => verdict::why(self, lab),
            _ => None,
        }
    }

    fn play_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.pause_at.filter(|_| lab.player().actions().is_empty())
    }

    fn seek_limit(&self, _: &Lab) -> Option<SimTime> {
        None
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        self.check.is_some()
            || self.needs_grade()
            || self.unexplained(lab).is_some()
            || self.searching.as_ref().is_some_and(Searching::needs_frames)
    }
}

impl CodePanel {
    fn check_syntax(&mut self) {
        self.syntax_error = ha_lab_script::check_syntax(self.work.source()).err();
    }

    /// Returns the run of the last check or search.
    fn replay(&self) -> Option<&Replay> {
        if self.shows_search { self.searching.as_ref()?.found.as_ref() } else { self.report.as_ref()?.replay.as_ref() }
    }

    /// Returns that run, if the stage shows it unchanged.
    fn on_stage(&self, lab: &Lab) -> Option<&Replay> {
        let (replay, player) = (self.replay()?, lab.player());
        (replay.scenario == *player.scenario() && replay.scenario.seed == player.seed() && player.actions().is_empty())
            .then_some(replay)
    }

    fn clear_results(&mut self) {
        (self.check, self.report, self.shows_search) = (None, None, false);
        self.searching.iter_mut().for_each(Searching::stop);
    }

    /// Whether a check has shown that this program passes all levels.
    fn passes_all(&self, source: &str) -> bool {
        self.grade.of(source) == Some(Level::LAST.number())
    }

    /// Returns the run on the stage, if it has just reached its harm.
    fn unexplained(&self, lab: &Lab) -> Option<&Replay> {
        self.on_stage(lab).filter(|replay| !self.debugger.has_explained() && debugger::is_at_harm(replay, lab))
    }

    fn needs_grade(&self) -> bool {
        self.section == Some(Section::HandIn) && self.grade.of(self.work.source()).is_none()
    }

    /// Starts a search. The stage gives up the run of an earlier program, which would contradict the result.
    fn search(&mut self, lab: &mut Lab, link: &Link<Msg>) -> Option<Effect> {
        self.check_syntax();
        let source = self.syntax_error.is_none().then(|| self.work.source().to_owned())?;
        let is_outdated = self.on_stage(lab).is_some_and(|replay| replay.scenario.script() != Some(&source));
        self.clear_results();
        self.searching = Some(Searching::start(&source, self.searching.take(), link));
        (self.shows_search, self.section) = (true, None);
        lab.pause();
        is_outdated.then(|| self.open(Session::of(system(&source))))
    }

    fn open_levels(&mut self, level: Level, lab: &mut Lab) -> Vec<Effect> {
        self.work.open_own();
        self.check_syntax();
        self.clear_results();
        lab.show_tab(Tab::Program);
        let source = if self.syntax_error.is_none() { self.work.source() } else { "" };
        let session = Session::of(system(source));
        self.choose(level, lab);
        self.play(session)
    }

    fn choose(&mut self, level: Level, lab: &Lab) {
        // After a pass, the report is already about the next level.
        self.report.take_if(|report| self.is_preview || report.passed + 1 != level.number() || report.failed_runs == 0);
        (self.check, self.hints) = (None, 0);
        self.section = (level != Level::FIRST).then_some(Section::StartingPoint);
        self.work.change(lab, |progress| progress.level = level);
    }

    fn replace(&mut self, lab: &mut Lab, change: impl FnOnce(&mut ha_lab_levels::Progress)) {
        self.work.change(lab, change);
        self.clear_results();
        self.check_syntax();
        lab.notify(texts(lab.lang()).is_kept);
    }

    fn begin(&mut self, check: Result<Check, Error>, is_preview: bool, lab: &mut Lab) {
        self.clear_results();
        (self.syntax_error, self.check) = (check.as_ref().err().cloned(), check.ok());
        (self.is_preview, self.pause_at) = (is_preview, None);
        (self.pause, self.scrolled_to) = (None, None);
        lab.pause();
    }

    fn run(&mut self, lab: &mut Lab) -> Vec<Effect> {
        if let Some(level) = self.work.level() {
            self.begin(Check::preview(level, self.work.source()), true, lab);
            return Vec::new();
        }
        self.check_syntax();
        let mut scenario = lab.player().scenario().clone();
        let (Setup::MasterStandby(options), None) = (&mut scenario.system, &self.syntax_error) else {
            return Vec::new();
        };
        options.decision = Decision::Script(self.work.source().to_owned());
        self.work.expect(&scenario);
        self.clear_results();
        vec![Effect::Reconfigure(Box::new(scenario))]
    }

    fn on_frame(&mut self, lab: &mut Lab) -> Vec<Effect> {
        if self.pause_at.take_if(|at| *at <= lab.player().now()) == Some(lab.player().now()) {
            lab.pause();
            lab.request_render();
        }
        let deadline_ms = browser::now_ms() + CHECK_BUDGET_MS;
        let should_stop = &mut || browser::now_ms() > deadline_ms;
        if self.is_busy(lab) {
            lab.request_render();
        }
        if let Some(replay) = self.unexplained(lab).cloned() {
            self.debugger.explain(&replay, lab);
        }
        if self.needs_grade() {
            self.grade.advance(self.work.source(), should_stop);
        }
        if let Some(keep) = self.searching.as_mut().and_then(|searching| searching.advance(should_stop)) {
            let end = self.replay().map_or(SimTime::ZERO, |replay| replay.end);
            return [self.show(end, lab), vec![keep]].concat();
        }
        let Some(report) = self.check.as_mut().and_then(|check| check.advance(should_stop)) else { return Vec::new() };
        self.grade.learn(&report, self.is_preview);
        if self.work.level().is_some() && report.passed > 0 {
            self.work.write(lab, |progress| progress.record_pass(report.passed));
        }
        self.section.take_if(|_| Some(report.passed) >= self.work.level().map(Level::number));
        (self.check, self.report) = (None, Some(report));
        self.watch(lab)
    }

    fn watch(&mut self, lab: &mut Lab) -> Vec<Effect> {
        let Some(replay) = self.replay() else { return Vec::new() };
        let session = if self.is_preview && !self.shows_search { replay.before_faults() } else { replay.before_harm() };
        scroll_to_stage(lab);
        self.play(session)
    }

    /// Shows the last run at a time, paused.
    fn show(&mut self, at: SimTime, lab: &mut Lab) -> Vec<Effect> {
        let Some(replay) = self.replay() else { return Vec::new() };
        if self.on_stage(lab).is_some() {
            lab.pause();
            return vec![Effect::Seek(at)];
        }
        let session = Session { now: at, ..replay.at_harm() };
        scroll_to_stage(lab);
        vec![self.open(session)]
    }

    fn open(&mut self, session: Session) -> Effect {
        self.work.expect(&session.scenario);
        Effect::OpenSnapshot(Box::new(Snapshot { session, hash: None, shown: ViewState::default() }), None)
    }

    fn play(&mut self, session: Session) -> Vec<Effect> {
        vec![self.open(session), Effect::TogglePlay]
    }
}

/// On a phone, the stage and the panel share the screen, and each of them scrolls.
fn scroll_to_stage(lab: &mut Lab) {
    if lab.is_panel_large() {
        lab.toggle_panel_size();
    }
    if let Some(stage) = browser::by_id("stage") {
        stage.set_scroll_top(0);
    }
}
