//! Simulates the run of the step that is being edited, to show its answer and to offer the events that it can mark.

use ha_lab_engine::lesson::{ForecastOutcome, Step};
use ha_lab_engine::player::{Player, Session};
use ha_lab_sim::SimTime;
use ha_lab_text::lesson::{editor as i18n, forecast};
use ha_lab_text::sequence::time;
use ha_lab_view::lesson::marked::{self, Mark};
use ha_lab_view::lesson::{Declaration, Draft, Edit, either};
use yew::{Html, html};

use super::{DraftMsg, Msg};
use crate::browser::{self, Timeout};
use crate::core::{Lab, Link};
use crate::widgets::form::selected_index;

/// The real time for which it simulates before the page gets its turn.
const SLICE_MS: f64 = 20.0;
/// The number of events that are offered.
const MAX_EVENTS: usize = 60;

#[derive(Default)]
pub struct StepRun {
    /// The run up to the end of the events on offer, and the time after which they start.
    wanted: Option<(Session, SimTime)>,
    running: Option<(Player, Timeout)>,
    finished: Option<(Player, Vec<Mark>)>,
}

fn soon(link: &Link<Msg>) -> Timeout {
    let link = link.clone();
    Timeout::new(0, move || link.emit(Msg::Draft(DraftMsg::Simulate)))
}

impl StepRun {
    /// Starts over if an edit has changed the run or its times.
    pub fn schedule(&mut self, draft: &Draft, link: &Link<Msg>) {
        let wanted = draft.open.and_then(|open| draft.run_to_mark(open));
        if wanted != self.wanted {
            let running = wanted.as_ref().map(|(session, _)| (session.clone().resume().0, soon(link)));
            *self = Self { wanted, running, finished: None };
        }
    }

    pub fn advance(&mut self, link: &Link<Msg>) {
        let Some(((mut player, _), (session, from))) = self.running.take().zip(self.wanted.as_ref()) else { return };
        let deadline_ms = browser::now_ms() + SLICE_MS;
        let reached = player.play(session.now, || browser::now_ms() > deadline_ms);
        // A violation that no fault explains stops the run for good.
        if reached < session.now && player.violation().is_none_or(|violation| violation.because.is_some()) {
            self.running = Some((player, soon(link)));
        } else {
            let events = marked::since(&player, *from, MAX_EVENTS);
            self.finished = Some((player, events));
        }
    }

    fn outcome(&self, step: &Step) -> Option<ForecastOutcome> {
        Some(step.forecast()?.came(step.snapshot.session.now, &self.finished.as_ref()?.0))
    }

    /// Renders the answer to a prediction, and the choice of the event to mark.
    pub fn view(&self, lab: &Lab, draft: &Draft, index: usize, link: &Link<Msg>) -> Option<Html> {
        let (lang, step) = (lab.lang(), draft.lesson.steps.get(index).filter(|_| self.wanted.is_some())?);
        let answer =
            step.forecast().zip(self.outcome(step)).map(|(asked, outcome)| forecast::answer(lang, asked.of, &outcome));
        let events = self.finished.as_ref().map_or(&[][..], |(_, events)| events);
        let label = |mark: &Mark| format!("{} {}", time(lang, mark.at, 1), either(lang, &mark.label));
        let mut options = vec![(lab.lang().texts().none.to_owned(), Some(Declaration::Mark(None)))];
        options.extend(
            events.iter().map(|mark| (label(mark), Some(Declaration::Mark(Some((mark.at, mark.label.en.clone())))))),
        );
        let is_chosen = |mark: &Mark| {
            matches!(&step.marked[..], [only] if only.phrase == mark.label.en)
                && step.answered_at.is_none_or(|at| at == mark.at)
        };
        let mut selected = events.iter().rposition(is_chosen).map_or(0, |position| position + 1);
        // A file can mark other events, and several.
        if selected == 0 && !step.marked.is_empty() {
            selected = options.len();
            options.push((step.marked.iter().map(|event| event.phrase.as_str()).collect::<Vec<_>>().join("; "), None));
        }
        let (names, changes): (Vec<_>, Vec<_>) = options.into_iter().unzip();
        let is_at_once = step.is_answered_at_once();
        let toggle = Edit::Declare(index, Declaration::PlaysOn(is_at_once));
        let on_toggle = link.reform(move |_| Msg::Draft(DraftMsg::Edit(toggle.clone())));
        let link = link.clone();
        let onchange = move |event: yew::Event| {
            if let Some(Some(change)) = changes.get(selected_index(&event)) {
                link.emit(Msg::Draft(DraftMsg::Edit(Edit::Declare(index, change.clone()))));
            }
        };
        let is_choice = step.question.is_some() && step.forecast().is_none();
        Some(html! { <>
            if let Some(answer) = answer {
                <p class="m-check" role="status" data-testid="maker-answer"><b>{ i18n::run_answers(lang) }</b><br />{ answer }</p>
            }
            if is_choice {
                <p class="m-row m-add"><label>
                    <input type="checkbox" checked={!is_at_once} data-testid={format!("maker-plays-on-{index}")} onchange={on_toggle} />
                    { i18n::plays_on(lang) }
                </label></p>
            }
            if !is_at_once { <label class="m-field m-event">{ i18n::event_to_mark(lang, is_choice) }
                <select data-testid={format!("maker-mark-{index}")} data-index={selected.to_string()} {onchange}>
                    { for names.into_iter().enumerate().map(|(i, name)| html! { <option selected={i == selected}>{ name }</option> }) }
                </select>
            </label> }
        </> })
    }
}
