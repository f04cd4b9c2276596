//! Predictions: questions that the run answers.
//!
//! The reader picks a choice or a machine on the stage, or draws a curve. Once that is submitted, the run continues, and its
//! outcome is shown next to the prediction.

use ha_lab_engine::lesson::{Choice, Forecast, ForecastKind, ForecastOutcome, Master, Question, Step};
use ha_lab_engine::scenario::Text;
use ha_lab_sim::MachineId;
use ha_lab_text::lesson::forecast as i18n;
use ha_lab_text::lesson::forecast::time_left;
use ha_lab_text::{Lang, Names};
use ha_lab_view::lesson::{Answers, ChoiceLabels, Drawing, PenInput, Playback, letter};
use yew::{Html, KeyboardEvent, html};

use super::prose::paragraphs;
use super::question::{Mode, badge, choice_item};
use super::{Change, LessonPlayer, Msg, QuestionMsg, drawing, question};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Picks a choice. If the question is a prediction, this also submits it.
pub(super) fn choose(state: &mut LessonPlayer, lab: &mut Lab, choice: usize) {
    let Some(playback) = state.playback.as_mut() else { return };
    let is_prediction = playback.outcome_time().is_some();
    // After the marking, a click on another choice shows its explanation.
    let is_marked = playback.has_outcome() && playback.is_choice_watched();
    let is_submitted = playback.answers().is_some_and(|answers| answers.stands);
    if !is_submitted || is_marked {
        question::update_answers(state, lab, |answers| answers.chosen = Some(choice));
    }
    if is_prediction && !is_submitted {
        submit(state, lab);
    }
}

/// Applies pen input. The other window gets the line when the pen is lifted.
pub(super) fn draw(state: &mut LessonPlayer, lab: &Lab, pen: PenInput) {
    let is_done = !matches!(pen, PenInput::Down(..) | PenInput::Drag(..));
    let Some(playback) = state.playback.as_mut() else { return };
    let Some(grid) = drawing::grid(playback.step()) else { return };
    let height = drawing::start_height(lab, &grid);
    let Some(answers) = playback.answers().filter(|answers| !answers.stands) else { return };
    if !(pen == PenInput::Up && answers.drawn.is_none()) {
        answers.drawn.get_or_insert_with(|| Drawing::new(&grid, height)).draw(pen, &grid);
    }
    if is_done {
        question::update_answers(state, lab, |_| {});
    }
}

/// Submits the prediction, and plays from the step's snapshot until the outcome is known.
pub(super) fn submit(state: &mut LessonPlayer, lab: &mut Lab) {
    let Some(playback) = state.playback.as_mut() else { return };
    let (snapshot, next) = (playback.step().snapshot.clone(), playback.answering_moment());
    playback.progress.on_the_way = false;
    let Some(answers) = playback.answers() else { return };
    (answers.stands, answers.came, answers.revealed) = (true, None, false);
    let Some(until) = playback.awaited() else { return };
    if let Some(next) = next {
        state.play_to(lab, snapshot.session.now, next);
        state.show_comparison(lab);
        lab.request_render();
    } else {
        state.play_from(lab, snapshot, until);
    }
    state.store_progress();
    state.changes.push(Change::Replaced);
}

/// Handles "Next" during a prediction: skips to a pending outcome, or submits a drawing. Returns false if there is neither.
pub(super) fn handle_next(state: &mut LessonPlayer, lab: &mut Lab) -> bool {
    let Some(playback) = state.playback.as_mut() else { return false };
    if let Some(until) = playback.awaited() {
        let next = playback.answering_moment();
        let mut session = next.as_ref().unwrap_or(&playback.step().snapshot).session.clone();
        // Keep the actions that the user has taken since the question.
        if next.is_none() && *lab.player().scenario() == session.scenario {
            session = lab.player().session();
        }
        session.now = until;
        lab.resume(session);
        state.show_comparison(lab);
        state.pause_at = Some(until);
        lab.play();
        state.changes.push(Change::Replaced);
        return true;
    }
    let has_drawn = playback.has_drawing();
    if has_drawn {
        submit(state, lab);
    }
    has_drawn
}

/// Records the outcome of the pending prediction. Returns false if none is pending.
pub(super) fn record_outcome(state: &mut LessonPlayer, lab: &mut Lab) -> bool {
    let Some(playback) = state.playback.as_ref() else { return false };
    let Some(until) = playback.awaited() else { return false };
    let step = playback.step();
    // The user has opened another scenario, whose run can't answer this question.
    if *lab.player().scenario() != step.snapshot.session.scenario {
        return true;
    }
    let (now, forecast) = (step.snapshot.session.now, step.forecast().cloned());
    if lab.player().now() > until {
        lab.seek_silently(until);
    }
    let outcome = forecast.map(|forecast| forecast.came(now, lab.player()));
    if let Some(answers) = state.playback.as_mut().and_then(Playback::answers) {
        answers.revealed |= outcome.is_none();
        answers.came = outcome;
    }
    true
}

/// Returns the names of the step's machines, and how many of them can be master.
fn names(step: &Step) -> (Names, usize) {
    let session = &step.snapshot.session;
    let config = session.scenario.config(session.seed);
    (Names::in_scenario(&session.scenario, &config), step.nodes())
}

/// Returns the labels of the choices: the nodes that can be master, and then "nobody" if the question allows it.
pub fn candidates(lang: Lang, step: &Step) -> Vec<String> {
    let (names, nodes) = names(step);
    let name =
        |index| if index < nodes { i18n::node(lang, &names, index as u8) } else { lang.forecast().nobody.into() };
    (0..step.answers()).map(name).collect()
}

/// Returns the index of the right choice among the [`candidates`].
pub fn right_choice(outcome: Option<&ForecastOutcome>, step: &Step) -> Option<usize> {
    match outcome? {
        ForecastOutcome::Master(Master::Node(index)) => Some(usize::from(*index)).filter(|index| *index < step.nodes()),
        ForecastOutcome::Master(Master::Nobody) => Some(step.nodes()).filter(|index| *index < step.answers()),
        ForecastOutcome::Availability(_) => None,
    }
}

/// Renders a prediction with its inputs and its outcome.
pub fn view(
    lab: &Lab,
    playback: &Playback,
    question: &Question,
    forecast: &Forecast,
    mode: Mode,
    link: &Link<Msg>,
) -> Html {
    let (w, f) = (lab.lang().lesson(), lab.lang().forecast());
    let step = playback.step();
    let empty = Answers::new(step.answers());
    let answers = playback.progress.answers.get(&playback.progress.step).unwrap_or(&empty);
    let is_drawing = forecast.of == ForecastKind::Availability;
    let has_outcome = answers.came.is_some();
    let button = |test_id: &str, text, class, msg| {
        Button { test_id: test_id.to_owned(), class, text, ..Button::default() }.html(link, Msg::Question(msg))
    };
    html! {
        <div class={class_list(&[("l-ask", true), ("open", !answers.stands), ("answered", has_outcome)])} role="group"
            aria-label={w.question} data-testid="question">
            { paragraphs(lab, &question.ask) }
            if is_drawing {
                { drawing::view(lab, step, answers, mode, link) }
            } else {
                { machines(lab, step, answers, mode, link) }
            }
            <div role="status" data-testid="came">
                if has_outcome {
                    <div class="l-came">
                        { if is_drawing { drawing::outcome_text(lab, step, answers) } else { outcome_text(lab, step, answers) } }
                        { paragraphs(lab, &forecast.why) }
                    </div>
                } else if answers.stands {
                    <p class="fine">
                        { f.wait }
                        if !step.auto_panels { { time_left(lab.lang(), forecast.until.us().saturating_sub(lab.player().now().us())) } }
                    </p>
                }
            </div>
            if mode != Mode::Audience {
                <div class="l-votes">
                    if has_outcome {
                        { button("answer-again", f.again, "small-text", QuestionMsg::Retry) }
                    } else if !answers.stands && mode == Mode::Polling {
                        { button("see", if answers.drawn.is_some() { f.done } else { f.see }, "primary", QuestionMsg::Submit) }
                    }
                    if mode == Mode::Polling && !is_drawing && answers.votes.len() < 2 && !has_outcome {
                        { Button { test_id: "vote-again".into(), text: w.vote_again, disabled: !answers.can_vote_again(),
                            ..Button::default() }.html(link, Msg::Question(QuestionMsg::VoteAgain)) }
                    }
                </div>
            }
        </div>
    }
}

/// Renders the machines to choose from: as buttons for a single reader, and as a list otherwise.
fn machines(lab: &Lab, step: &Step, answers: &Answers, mode: Mode, link: &Link<Msg>) -> Html {
    let names = candidates(lab.lang(), step);
    let right = right_choice(answers.came.as_ref(), step);
    if mode != Mode::Solo {
        let choices = names.into_iter().enumerate().map(|(index, name)| {
            let text = Text { en: name.clone(), zh: name };
            let choice = Choice { text, right: right == Some(index), why: Text::default() };
            choice_item(lab, (index, &choice), ChoiceLabels::Numbers, answers, right.is_some(), mode, link)
        });
        return html! { <ol>{ for choices }</ol> };
    }
    let button = |(index, name): (usize, String)| {
        let is_chosen = answers.chosen == Some(index);
        let letter = letter(index).to_string();
        html! {
            <button type="button" key={index} aria-pressed={is_chosen.to_string()}
                class={class_list(&[("yes", right == Some(index))])} disabled={answers.stands && !is_chosen && right != Some(index)}
                data-testid={format!("choice-{letter}")} onclick={on(link, Msg::Question(QuestionMsg::Choose(index)))}>
                { badge(index, ChoiceLabels::Numbers) }{ name }
                if right == Some(index) { { Icon::Check.html() } }
            </button>
        }
    };
    html! { <div class="l-machines">{ for names.into_iter().enumerate().map(button) }</div> }
}

/// Describes the predicted and the actual master.
fn outcome_text(lab: &Lab, step: &Step, answers: &Answers) -> Html {
    let (names, nodes) = names(step);
    let name = |index: usize| (index < nodes).then(|| names.node(index as u8));
    let actual = match answers.came {
        Some(ForecastOutcome::Master(Master::Node(index))) => Some(names.node(index)),
        _ => None,
    };
    let predicted = answers.chosen.map(name);
    html! { <p><b>{ i18n::who(lab.lang(), predicted.as_ref().map(Option::as_deref), actual.as_deref()) }</b></p> }
}

/// Covers each candidate on the stage with a button. After submission, and for the audience, it marks only the chosen machine.
pub fn stage_overlay(state: &LessonPlayer, lab: &Lab, link: &Link<Msg>) -> Html {
    let playback = state.playback.as_ref();
    let Some((playback, step)) = playback.map(|playback| (playback, playback.step())) else { return html! {} };
    let picks_machine = step.forecast().is_some_and(|forecast| forecast.of != ForecastKind::Availability);
    if !picks_machine || playback.progress.on_the_way || *lab.player().scenario() != step.snapshot.session.scenario {
        return html! {};
    }
    let answers = playback.progress.answers.get(&playback.progress.step);
    let is_submitted = answers.is_some_and(|answers| answers.stands);
    let chosen = answers.and_then(|answers| answers.chosen);
    let data = &lab.player().world().config().layout.data;
    // A node that the reader has added is not a choice.
    let data = &data[..data.len().min(step.nodes())];
    if is_submitted || lab.env().mode.is_projected() {
        let Some(machine) = chosen.and_then(|chosen| data.get(chosen)) else { return html! {} };
        return html! {
            <div class="l-chosen" data-testid="chosen" style={position_style(lab.plan().rect(*machine))}>
                <span>{ lab.lang().forecast().chosen }</span>
            </div>
        };
    }
    let last = data.len().saturating_sub(1);
    let button = |(index, machine): (usize, &MachineId)| {
        let name = lab.names().heading(lab.lang(), *machine);
        let id = |index: usize| format!("pick-{index}");
        let onkeydown = move |event: KeyboardEvent| {
            let to = match event.key().as_str() {
                "ArrowRight" | "ArrowDown" => (index + 1).min(last),
                "ArrowLeft" | "ArrowUp" => index.saturating_sub(1),
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            browser::focus(&id(to));
        };
        html! {
            <button type="button" class="l-pick" key={index} id={id(index)} data-testid={id(index)}
                style={position_style(lab.plan().rect(*machine))}
                aria-label={i18n::pick(lab.lang(), &name)} {onkeydown} onclick={on(link, Msg::Question(QuestionMsg::Choose(index)))}>
                <span>{ i18n::pick(lab.lang(), &name) }</span>
            </button>
        }
    };
    html! { <>{ for data.iter().enumerate().map(button) }</> }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::Lesson;

    use super::*;

    #[test]
    fn no_node_is_right_if_nobody_is_master() {
        for (kind, expected) in [("master", None), ("master_or_nobody", Some(3))] {
            let question = serde_json::json!({ "ask": { "en": "Who?" }, "forecast": kind, "until": "11s" });
            let steps = serde_json::json!([{ "moment": { "scenario": "crash" }, "question": question }]);
            let lesson = Lesson::parse(&serde_json::json!({ "lesson": 4, "steps": steps }).to_string()).unwrap();
            assert_eq!(right_choice(Some(&ForecastOutcome::Master(Master::Nobody)), &lesson.steps[0]), expected);
        }
    }
}
