//! "Try to break it": runs the search in Web Workers, and shows its progress and its result.

use ha_lab_levels::search::{self, Answer, Counterexample, Job, Pending, RUNS, Search};
use ha_lab_levels::{Replay, text};
use ha_lab_study::WorkerMessage;
use ha_lab_text::stage::script::editor as texts;
use yew::{Html, html};

use super::view::{button, prose};
use super::{CodePanel, Msg};
use crate::browser::Store;
use crate::browser::pool::{self, WorkerHandle};
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::on;

/// The key of the last run that has broken the student's program.
const KEPT_KEY: &str = "counterexample";

/// A search, while it runs and afterwards.
pub struct Searching {
    pub search: Search,
    /// The run that it has tried first.
    kept: Option<Counterexample>,
    runner: Option<Runner>,
    /// The number of times that workers have been started. It tells their messages apart.
    round: u32,
    /// The run that it has found.
    pub found: Option<Replay>,
}

enum Runner {
    Workers(Vec<WorkerHandle>),
    /// The current job, where there are no workers.
    MainThread(Option<Pending<Answer>>),
    Replaying(Pending<Replay>),
}

/// A message from a worker.
#[derive(Clone)]
pub struct Reply {
    round: u32,
    worker: usize,
    text: Option<String>,
}

impl Searching {
    /// Starts a search. `earlier` is the one before it.
    pub fn start(source: &str, earlier: Option<Self>, link: &Link<Msg>) -> Self {
        let (round, found) = earlier.map_or((0, None), |it| (it.round, it.search.found().cloned().or(it.kept)));
        let kept = found.or_else(|| Counterexample::from_json(&Store::Local.get(KEPT_KEY)?));
        let mut searching =
            Self { search: Search::new(source, RUNS, kept.clone()), kept, runner: None, round, found: None };
        searching.go_on(RUNS, link);
        searching
    }

    /// Tries this many more runs.
    pub fn go_on(&mut self, runs: u64, link: &Link<Msg>) {
        self.search.resume(self.search.progress().0 + runs);
        self.round += 1;
        let round = self.round;
        let workers = pool::spawn(&link.reform(move |(worker, text)| Msg::Worker(Reply { round, worker, text })));
        self.runner = Some(if workers.is_empty() { Runner::MainThread(None) } else { Runner::Workers(workers) });
    }

    pub fn is_running(&self) -> bool {
        self.runner.is_some()
    }

    pub fn needs_frames(&self) -> bool {
        matches!(self.runner, Some(Runner::MainThread(_) | Runner::Replaying(_)))
    }

    pub fn stop(&mut self) {
        self.runner = None;
    }

    /// Takes a worker's answer, and gives it its next job. If it has failed, the main thread takes over.
    pub fn on_reply(&mut self, Reply { round, worker, text }: Reply) {
        let Some(Runner::Workers(workers)) = self.runner.as_ref().filter(|_| round == self.round) else { return };
        let text = text.unwrap_or_default();
        let answer = Answer::from_json(&text);
        let is_working = answer.is_some() || text == WorkerMessage::Ready.to_json();
        if let Some(answer) = answer {
            self.search.take(answer);
        }
        if !is_working || self.search.hand_out().is_some_and(|job| !workers[worker].send(&job.to_json())) {
            self.search.resume(self.search.progress().1);
            self.runner = Some(Runner::MainThread(None));
        }
        self.end_if_over();
    }

    fn end_if_over(&mut self) {
        if self.search.is_over() {
            self.runner =
                self.search.found().map(|found| Runner::Replaying(search::replay(found, self.search.program())));
        }
    }

    /// Does the main thread's work. Returns the effect that keeps a found run, once that is ready to watch.
    pub fn advance(&mut self, should_stop: &mut dyn FnMut() -> bool) -> Option<Effect> {
        match self.runner.as_mut()? {
            Runner::Workers(_) => None,
            Runner::MainThread(current) => {
                let mut job = current.take().or_else(|| self.search.hand_out().map(Job::start))?;
                match job.advance(should_stop) {
                    Some(answer) => self.search.take(answer),
                    None => *current = Some(job),
                }
                self.end_if_over();
                None
            }
            Runner::Replaying(replay) => {
                self.found = Some(replay.advance(should_stop)?);
                self.runner = None;
                Some(Effect::Store(KEPT_KEY, self.search.found()?.to_json()))
            }
        }
    }
}

/// Renders the result, or what a search that is running or stopped has shown so far.
pub fn view(state: &CodePanel, searching: &Searching, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t, search) = (lab.lang(), texts(lab.lang()), &searching.search);
    let is_edited = search.program() != state.work.source();
    let is_same = searching.kept.as_ref().zip(search.found()).is_some_and(|(kept, found)| kept.run == found.run);
    let fixed = searching.kept.as_ref().filter(|_| search.progress().0 > 0 && !is_same);
    html! {
        <>
            if let Some(kept) = fixed { <p class="code-passed">{ text::now_passes(lang, kept.run) }</p> }
            if let Some((found, replay)) = search.found().zip(searching.found.as_ref()) {
                <p class="code-failed">
                    { text::broken_by(lang, found.run, state.passes_all(search.program())) }
                    if is_same { { " " }{ t.same_run } }
                </p>
                { faults(state, found, replay, lab, link) }
            } else if !searching.is_running() {
                <p>
                    { text::nothing_found(lang, search) }{ " " }
                    if !is_edited { { button("code-search-more", "text", &text::more_runs(lang, RUNS)).html(link, Msg::SearchMore) } }
                </p>
            }
            if is_edited { <p class="fine">{ t.is_edited }</p> }
        </>
    }
}

/// Renders the faults and the harm. A click on one goes to its time.
fn faults(state: &CodePanel, found: &Counterexample, replay: &Replay, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), texts(lab.lang()));
    let mut steps = found.steps(lang, &ha_lab_text::Names::of(&replay.scenario.config(found.run)));
    let heading = if steps.is_empty() { t.no_faults } else { t.needed_faults };
    steps.extend(replay.harm.as_ref().map(|harm| (replay.end, text::harm(lang, harm, replay.line))));
    ha_lab_systems::sort::by_key(&mut steps, |(at, _)| *at);
    let now = state.on_stage(lab).map(|_| lab.player().now());
    let row = |(index, (at, sentence)): (usize, (_, String))| {
        html! {
            <li><button type="button" data-testid={format!("code-fault-{index}")} aria-pressed={(now == Some(at)).to_string()}
                onclick={on(link, Msg::Show(at))}>
                <time>{ text::seconds(lang, at.us()) }</time><span>{ prose(&sentence) }</span>
            </button></li>
        }
    };
    html! {
        <>
            <p>
                { heading }{ " " }
                { button("code-again", "text", t.replay).html(link, Msg::WatchAgain) }{ " " }
                { button("code-run-link", "text", t.copy_run_link).html(link, Msg::CopyRunLink) }
            </p>
            <ul class="code-rows" data-testid="code-faults">{ for steps.into_iter().enumerate().map(row) }</ul>
        </>
    }
}
