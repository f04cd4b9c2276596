//! Tells the author whether each challenge can be solved. The searches run one after another, in workers.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Lesson, SolvingSettings, Step};
use ha_lab_study::judge::RUNS;
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::Lang;
use ha_lab_text::lesson::editor as i18n;
use ha_lab_view::lesson::check::solution::verdict;
use ha_lab_view::lesson::setting_names::changes;
use ha_lab_view::lesson::solution_search::{SolutionSearch, Status};
use ha_lab_view::lesson::{ChallengeEdit, Edit};
use yew::{Html, html};

use super::{DraftMsg, Msg};
use crate::browser::Timeout;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::core::{Lab, Link};
use crate::features::lessons::player::earlier_keys;
use crate::features::lessons::player::solved::task_key;
use crate::widgets::button::Button;
use crate::widgets::progress;

/// The pause in editing after which the search starts.
const DELAY_MS: u32 = 800;

#[derive(Default)]
pub struct Solvability {
    entries: Vec<Entry>,
    timer: Option<Timeout>,
    /// The workers, which test the candidate of the first unfinished search.
    pool: Option<Pool>,
    error: Option<PoolError>,
}

/// A challenge, or one of its variants.
struct Entry {
    step: usize,
    variant: Option<usize>,
    /// The challenge's [`task_key`], with the other things that its search depends on.
    key: String,
    is_solved_by_author: bool,
    search: SolutionSearch,
    /// The settings that the solution changes, in each language.
    changes: Vec<(Lang, Vec<String>)>,
}

impl Entry {
    fn task(&self) -> Option<Task> {
        let Status::Testing(candidate) = self.search.status() else { return None };
        Some(Task::Judge(candidate.case()))
    }

    fn view(&self, lang: Lang, shows_solution: bool, link: &Link<Msg>) -> Html {
        let (step, name) = (self.search.step(), i18n::challenge(lang, self.step + 1, self.variant));
        let (state, text) = match self.search.status() {
            Status::NothingToSolve => ("trivial", lang.lesson().start_solves.to_owned()),
            Status::Solved(_) if self.search.is_solved_as_attached() => ("solvable", verdict(step, None, lang)),
            Status::Solved(_) => ("solvable", i18n::solvable(lang, RUNS)),
            _ if self.is_solved_by_author => ("solvable", i18n::solved_by_author(lang).to_owned()),
            Status::Testing(_) => ("searching", i18n::searching(lang, self.search.tried())),
            Status::NotFound => ("unsolved", i18n::no_solution(lang, self.search.tried())),
        };
        let attach = match self.search.status() {
            Status::Solved(solution) if shows_solution && !self.search.is_solved_as_attached() => {
                let edit = Edit::Challenge(
                    self.step,
                    ChallengeEdit::Attach(self.variant, SolvingSettings::of(step, solution)),
                );
                let text = i18n::attached(lang).attach_found;
                let button =
                    Button { test_id: "maker-attach-found".into(), class: "small-text", text, ..Button::default() };
                Some(button.html(link, Msg::Draft(DraftMsg::Edit(edit))))
            }
            _ => None,
        };
        html! { <>
            if let Some(run) = self.search.attached_miss() {
                <p class="error" role="alert" data-testid="attached-misses"><b>{ name.clone() }</b>{ verdict(step, Some(run), lang) }</p>
            }
            <div class={format!("l-solvability {state}")} data-testid={format!("challenge-{state}")} role="status"
                aria-busy={(state == "searching").to_string()}>
                <p><b>{ name }</b>{ text }</p>
                if let Some((_, lines)) = self.changes.iter().find(|(own, _)| shows_solution && *own == lang) {
                    <ul class="l-list">{ for lines.iter().map(|line| html! { <li>{ line.clone() }</li> }) }</ul>
                }
                { attach }
            </div>
        </> }
    }
}

/// Returns the number of a challenge's variants, if it has goals, settings and an end.
fn variants(step: &Step) -> Option<usize> {
    let challenge = step.challenge.as_ref()?;
    let has_end = challenge.goal.until.is_none_or(|until| until >= step.snapshot.session.now);
    (has_end && !challenge.goal.facts.is_empty() && !challenge.free.is_empty()).then_some(challenge.variants.len())
}

impl Solvability {
    /// Searches this lesson's challenges after a pause. Those that haven't changed keep their progress.
    pub fn follow(&mut self, lesson: &Lesson, solved: &BTreeSet<String>, link: &Link<Msg>) {
        let mut known = std::mem::take(self).entries;
        for (index, step) in lesson.steps.iter().enumerate() {
            let Some((count, task)) = variants(step).zip(task_key(step)) else { continue };
            for variant in std::iter::once(None).chain((1..=count).map(Some)) {
                let solved_by = step
                    .challenge
                    .as_ref()
                    .map(|it| variant.map_or(&it.solved_by, |number| &it.variants[number - 1].solved_by));
                // A goal without an end is judged at the step's time.
                let key = format!("{task} {} {solved_by:?}", step.snapshot.session.now.us());
                let at = known.iter().position(|entry| entry.key == key && entry.variant == variant);
                let (search, changes) = at.map(|at| known.swap_remove(at)).map_or_else(
                    || (SolutionSearch::new(step.in_variant(variant)), Vec::new()),
                    |entry| (entry.search, entry.changes),
                );
                // The browser doesn't store which variant was solved.
                let is_solved_by_author =
                    count == 0 && (solved.contains(&task) || earlier_keys::is_solved(step, solved));
                self.entries.push(Entry { step: index, variant, key, is_solved_by_author, search, changes });
            }
        }
        let link = link.clone();
        let start = move || link.emit(Msg::Draft(DraftMsg::Search));
        self.timer = (!self.entries.is_empty()).then(|| Timeout::new(DELAY_MS, start));
    }

    pub fn pause(&mut self) {
        (self.timer, self.pool) = (None, None);
    }

    /// Starts testing the next candidate, if there is one.
    pub fn run(&mut self, link: &Link<Msg>) {
        let Some(task) = self.entries.iter().find_map(Entry::task) else { return self.pause() };
        if !self.pool.as_mut().is_some_and(|pool| pool.replace_task(&task)) {
            let messages = link.reform(|message| Msg::Draft(DraftMsg::Worker(message)));
            self.pool = Pool::start(task, &messages).map_err(|error| self.error = Some(error)).ok();
        }
    }

    pub fn on_worker_message(&mut self, message: PoolMessage, link: &Link<Msg>) {
        let entry = self.entries.iter_mut().find(|entry| matches!(entry.search.status(), Status::Testing(_)));
        let Some((pool, entry)) = self.pool.as_mut().zip(entry) else { return };
        if let PoolStatus::Failed(error) = pool.handle(message) {
            (self.pool, self.error) = (None, Some(error));
        } else if let MergedResults::Judged(runs) = pool.scheduler().sum()
            && entry.search.record(runs)
        {
            if let Status::Solved(solution) = entry.search.status() {
                entry.changes = Lang::ALL.map(|lang| (lang, changes(entry.search.start(), solution, lang))).into();
            }
            self.run(link);
        }
    }

    /// Renders the results for the step with this index, or for all. The latter leaves out the solutions, because it is
    /// next to a QR code that teachers show to their class.
    pub fn view(&self, step: Option<usize>, lab: &Lab, link: &Link<Msg>) -> Html {
        let mut shown = self.entries.iter().filter(|entry| step.is_none_or(|step| step == entry.step));
        match &self.error {
            Some(error) => shown.next().map_or_default(|_| progress::error(lab, error)),
            None => shown.map(|entry| entry.view(lab.lang(), step.is_some(), link)).collect(),
        }
    }
}
