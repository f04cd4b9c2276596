//! Grades the starting point of the challenge that is being edited, to tell the teacher if there is nothing to solve.

use ha_lab_engine::lesson::Step;
use ha_lab_study::judge::{GradedRun, InvalidSolution, RUNS, Submission};
use ha_lab_study::{MergedResults, Task};
use ha_lab_text::lesson::challenge::instead;
use ha_lab_text::lesson::{claimed, found};
use ha_lab_text::start_misses;
use ha_lab_view::lesson::Draft;
use ha_lab_view::text::judge::unfit;
use yew::{Html, html};

use super::{DraftMsg, Msg};
use crate::browser::Timeout;
use crate::browser::pool::{Pool, PoolError, PoolMessage, PoolStatus};
use crate::core::{Lab, Link};
use crate::widgets::progress;

/// The pause in typing after which the runs start.
const DELAY_MS: u32 = 500;

#[derive(Default)]
pub struct StartCheck {
    /// What is being graded, or was graded last.
    submission: Option<Result<Submission, InvalidSolution>>,
    state: State,
}

#[derive(Default)]
enum State {
    #[default]
    Idle,
    Waiting {
        _timer: Timeout,
    },
    Running(Box<Pool>),
    /// The runs that missed the goal.
    Finished(Vec<GradedRun>),
    Failed(PoolError),
}

/// Returns the starting point of the expanded step's challenge as a submission, if the challenge has goals and an end.
fn submission(draft: &Draft) -> Option<Result<Submission, InvalidSolution>> {
    let step: &Step = draft.lesson.steps.get(draft.open?)?;
    let (goal, session) = (&step.challenge.as_ref()?.goal, &step.snapshot.session);
    let is_complete = !goal.facts.is_empty() && goal.until.is_none_or(|until| until >= session.now);
    is_complete.then(|| Submission::new(step, &session.scenario))
}

impl StartCheck {
    /// Starts over after a pause, if an edit has changed what is graded.
    pub fn schedule(&mut self, draft: &Draft, link: &Link<Msg>) {
        let submission = submission(draft);
        if submission != self.submission {
            let link = link.clone();
            let start = move || link.emit(Msg::Draft(DraftMsg::CheckStart));
            self.state = if matches!(submission, Some(Ok(_))) {
                State::Waiting { _timer: Timeout::new(DELAY_MS, start) }
            } else {
                State::Idle
            };
            self.submission = submission;
        }
    }

    pub fn run(&mut self, link: &Link<Msg>) {
        if let Some(Ok(submission)) = &self.submission {
            let messages = link.reform(|message| Msg::Draft(DraftMsg::Worker(message)));
            let pool = Pool::start(Task::Judge(submission.case()), &messages);
            self.state = pool.map_or_else(State::Failed, |pool| State::Running(Box::new(pool)));
        }
    }

    pub fn on_worker_message(&mut self, message: PoolMessage) {
        let State::Running(pool) = &mut self.state else { return };
        match (pool.handle(message), pool.scheduler().sum()) {
            (PoolStatus::Failed(error), _) => self.state = State::Failed(error),
            (PoolStatus::Finished, MergedResults::Judged(runs)) => {
                self.state = State::Finished(runs.iter().filter(|run| !run.holds()).cloned().collect());
            }
            _ => {}
        }
    }

    pub fn meets_goal(&self) -> bool {
        matches!(&self.state, State::Finished(failed) if failed.is_empty())
    }

    pub fn view(&self, lab: &Lab) -> Html {
        let (lang, w) = (lab.lang(), lab.lang().lesson());
        let content = match (&self.state, &self.submission) {
            (_, Some(Err(error))) => html! { <p>{ unfit(lang, error) }</p> },
            (State::Idle, _) => html! {},
            (State::Waiting { .. } | State::Running(_), _) => html! { <p>{ w.testing_start }</p> },
            (State::Failed(error), _) => progress::error(lab, error),
            (State::Finished(failed), _) => match failed.iter().max_by_key(|run| run.miss()) {
                None => html! { <p class="m-solved" data-testid="maker-solved">{ w.start_solves }</p> },
                Some(worst) => html! {
                    <>
                        <p data-testid="maker-unsolved">{ start_misses(lang, failed.len() as u64, RUNS) }</p>
                        { for worst.verdicts.iter().filter(|verdict| !verdict.holds).map(|verdict| html! {
                            <p>{ claimed(lang, &verdict.fact) }{ instead(lang, &found(lang, verdict)) }</p>
                        }) }
                    </>
                },
            },
        };
        html! { <div class="m-check" role="status">{ content }</div> }
    }
}
