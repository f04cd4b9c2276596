//! A question that the run answers: the reader clicks a machine on the stage, or draws a line; that stands, the run goes on, and
//! what came of it is told beside what was expected.

use ha_lab_engine::lesson::{Choice, Forecast, ForecastKind, ForecastOutcome, Master, Question, Step};
use ha_lab_engine::scenario::Text;
use ha_lab_text::{Lang, Names, forecast as i18n};
use ha_lab_view::lesson::{Answers, PenInput, Playback, letter};
use yew::{Html, KeyboardEvent, html};

use super::prose::paragraphs;
use super::question::{Mode, item};
use super::{Lessons, Msg, drawing, pair, question, run};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Chooses an answer. One that the run is to give stands from then on.
pub fn choose(state: &mut Lessons, lab: &mut Lab, choice: usize) {
    let is_asked = state.playing.as_mut().is_some_and(|playing| playing.step().forecast().is_some());
    let stands = state.playing.as_mut().and_then(Playback::answers).is_some_and(|answers| answers.stands);
    if !stands {
        question::answer(state, lab, |answers| answers.chosen = Some(choice));
    }
    if is_asked && !stands {
        see(state, lab);
    }
}

/// Draws on. The other window sees the line when the pen is lifted.
pub fn draw(state: &mut Lessons, lab: &Lab, pen: PenInput) {
    let is_done = !matches!(pen, PenInput::Down(..) | PenInput::Drag(..));

    let Some(playing) = state.playing.as_mut() else { return };
    let Some(grid) = drawing::grid(playing.step()) else { return };
    let height = drawing::height_now(lab, &grid);
    let Some(answers) = playing.answers().filter(|answers| !answers.stands) else { return };
    if !(pen == PenInput::Up && answers.drawn.is_none()) {
        answers.drawn.get_or_insert_with(|| ha_lab_view::lesson::Drawing::new(&grid, height)).draw(pen, &grid);
    }
    if is_done {
        question::answer(state, lab, |_| {});
    }
}

/// The answer stands, and the run goes on from the moment of the question until it has its own.
pub fn see(state: &mut Lessons, lab: &mut Lab) {
    let Some(playing) = state.playing.as_mut() else { return };
    let moment = playing.step().moment.clone();
    let Some(answers) = playing.answers() else { return };
    (answers.stands, answers.came) = (true, None);
    let Some(until) = playing.awaited() else { return };
    run::play_from(state, lab, moment, until);
    run::keep(state);
    pair::tell_all(state, lab);
}

/// What a press on the way on means here; false if it means what it always does.
pub fn goes_on(state: &mut Lessons, lab: &mut Lab) -> bool {
    let Some(playing) = state.playing.as_mut() else { return false };
    if let Some(until) = playing.awaited() {
        let mut session = playing.step().moment.session.clone();
        // What was done meanwhile stays done.
        if *lab.player.scenario() == session.scenario {
            session = lab.player.session();
        }
        session.now = until;
        lab.resume(session);
        state.goal = Some(until);
        lab.pace.playing = true;
        pair::tell_all(state, lab);
        return true;
    }
    let has_drawn = playing.answers().is_some_and(|answers| answers.drawn.is_some() && !answers.stands);
    if has_drawn {
        see(state, lab);
    }
    has_drawn
}

/// The run is where it has the answer; false if nobody has asked it for one.
pub fn arrive(state: &mut Lessons, lab: &mut Lab) -> bool {
    let Some(playing) = state.playing.as_ref() else { return false };
    let Some(until) = playing.awaited() else { return false };
    let step = playing.step();
    // Somebody has opened another run meanwhile: it has no answer to this question.
    if *lab.player.scenario() != step.moment.session.scenario {
        return true;
    }
    let (now, forecast) = (step.moment.session.now, step.forecast().cloned());
    if lab.player.now() > until {
        lab.player.seek(until);
    }
    let came = forecast.map(|forecast| forecast.came(now, &lab.player));
    if let Some(answers) = state.playing.as_mut().and_then(Playback::answers) {
        answers.came = came;
    }
    true
}

/// The names of the step's machines, and how many of them can be master.
fn names(step: &Step) -> (Names, usize) {
    let session = &step.moment.session;
    let config = session.scenario.config(session.seed);
    (Names::in_scenario(&session.scenario, &config), config.layout.data.len())
}

/// Those who can be master. Nobody comes last.
pub fn candidates(lang: Lang, step: &Step) -> Vec<String> {
    let (names, nodes) = names(step);
    let name =
        |place| if place < nodes { i18n::node(lang, &names, place as u8) } else { lang.forecast().nobody.into() };
    (0..step.answers()).map(name).collect()
}

/// The place of who was master among them.
pub fn place_of(came: Option<&ForecastOutcome>, step: &Step) -> Option<usize> {
    match came? {
        ForecastOutcome::Master(Master::Node(place)) => Some(usize::from(*place)),
        ForecastOutcome::Master(Master::Nobody) => step.answers().checked_sub(1),
        ForecastOutcome::Availability(_) => None,
    }
}

/// The question with what can be answered, and what came.
pub fn view(
    lab: &Lab,
    playing: &Playback,
    question: &Question,
    forecast: &Forecast,
    mode: Mode,
    link: &Link<Msg>,
) -> Html {
    let (w, f) = (lab.lang.lesson(), lab.lang.forecast());
    let step = playing.step();
    let none = Answers::new(step.answers());
    let answers = playing.progress.answers.get(&playing.progress.step).unwrap_or(&none);
    let draws = forecast.of == ForecastKind::Availability;
    let has_come = answers.came.is_some();
    let wish = |test_id: &str, text, class, wish| {
        Button { test_id: test_id.to_owned(), class, text, ..Button::default() }.html(link, wish)
    };
    html! {
        <div class={class_list(&[("l-ask", true), ("open", !answers.stands), ("answered", has_come)])} role="group"
            aria-label={w.question} data-testid="question">
            { paragraphs(lab, &question.ask) }
            <div role="status" data-testid="came">
                if has_come {
                    <div class="l-came">
                        { if draws { drawing::told(lab, step, answers) } else { told(lab, step, answers) } }
                        { paragraphs(lab, &forecast.why) }
                    </div>
                } else if answers.stands {
                    <p class="fine">{ f.wait }</p>
                }
            </div>
            if draws {
                { drawing::view(lab, step, answers, mode, link) }
            } else {
                { machines(lab, step, answers, mode, link) }
            }
            if mode != Mode::Shown {
                <div class="l-votes">
                    if has_come {
                        { wish("answer-again", f.again, "small-text", Msg::Anew) }
                    } else if !answers.stands && (draws && answers.drawn.is_some() || mode == Mode::Counting) {
                        { wish("see", if answers.drawn.is_some() { f.done } else { f.see }, "primary", Msg::See) }
                    }
                    if mode == Mode::Counting && !draws && answers.votes.len() < 2 && !has_come {
                        { Button { test_id: "vote-again".into(), text: w.vote_again, disabled: !answers.can_vote_again(), ..Button::default() }
                            .html(link, Msg::Again) }
                    }
                </div>
            }
        </div>
    }
}

/// The machines as answers: letters for who plays alone, a list for a hall.
fn machines(lab: &Lab, step: &Step, answers: &Answers, mode: Mode, link: &Link<Msg>) -> Html {
    let f = lab.lang.forecast();
    let (_, nodes) = self::names(step);
    let names = candidates(lab.lang, step);
    let right = place_of(answers.came.as_ref(), step);
    if mode != Mode::Alone {
        let choices = names.into_iter().enumerate().map(|(place, name)| {
            let text = Text { en: name.clone(), zh: name };
            let choice = Choice { text, right: right == Some(place), why: Text::default() };
            item(lab, (place, &choice), answers, right.is_some(), mode, link)
        });
        return html! { <ol>{ for choices }</ol> };
    }
    let button = |(place, name): (usize, String)| {
        let is_chosen = answers.chosen == Some(place);
        let letter = letter(place).to_string();
        html! {
            <button type="button" key={place} title={name.clone()} aria-label={name.clone()} aria-pressed={is_chosen.to_string()}
                class={class_list(&[("yes", right == Some(place))])} disabled={answers.stands && !is_chosen && right != Some(place)}
                data-testid={format!("choice-{letter}")} onclick={on(link, Msg::Choose(place))}>
                if place < nodes { <b class="l-letter" data-letter={letter.clone()}>{ letter.clone() }</b> } else { { name } }
                if right == Some(place) { { Icon::Check.html() } }
            </button>
        }
    };
    html! {
        <>
            if !answers.stands { <p class="fine">{ f.point }</p> }
            <div class="l-machines">{ for names.into_iter().enumerate().map(button) }</div>
        </>
    }
}

/// Who was said to be master, and who was.
fn told(lab: &Lab, step: &Step, answers: &Answers) -> Html {
    let (names, nodes) = names(step);
    let name = |place: usize| (place < nodes).then(|| names.node(place as u8));
    let was = place_of(answers.came.as_ref(), step).and_then(name);
    let said = answers.chosen.map(name);
    html! { <p><b>{ i18n::who(lab.lang, said.as_ref().map(Option::as_deref), was.as_deref()) }</b></p> }
}

/// On the stage, each machine that can be the answer is a button as large as itself. Afterwards it says which one was chosen.
pub fn on_stage(state: &Lessons, lab: &Lab, link: &Link<Msg>) -> Html {
    let playing = state.playing.as_ref();
    let Some((playing, step)) = playing.map(|playing| (playing, playing.step())) else { return html! {} };
    let asks = step.forecast().is_some_and(|forecast| forecast.of != ForecastKind::Availability);
    if !asks || playing.progress.on_the_way || *lab.player.scenario() != step.moment.session.scenario {
        return html! {};
    }
    let answers = playing.progress.answers.get(&playing.progress.step);
    let stands = answers.is_some_and(|answers| answers.stands);
    let chosen = answers.and_then(|answers| answers.chosen);
    let data = &lab.player.world().config().layout.data;
    if stands || lab.is_audience() {
        let Some(machine) = chosen.and_then(|chosen| data.get(chosen)) else { return html! {} };
        return html! {
            <div class="l-chosen" data-testid="chosen" style={position_style(lab.plan.rect(*machine))}>
                <span>{ lab.lang.forecast().chosen }</span>
            </div>
        };
    }
    let last = data.len() - 1;
    let button = |(at, machine): (usize, &ha_lab_sim::MachineId)| {
        let name = lab.names.heading(lab.lang, *machine);
        let id = |at: usize| format!("pick-{at}");
        let onkeydown = move |event: KeyboardEvent| {
            let to = match event.key().as_str() {
                "ArrowRight" | "ArrowDown" => (at + 1).min(last),
                "ArrowLeft" | "ArrowUp" => at.saturating_sub(1),
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            browser::focus(&id(to));
        };
        html! {
            <button type="button" class="l-pick" key={at} id={id(at)} data-testid={id(at)} style={position_style(lab.plan.rect(*machine))}
                aria-label={i18n::pick(lab.lang, &name)} {onkeydown} onclick={on(link, Msg::Choose(at))}>
                <span>{ i18n::pick(lab.lang, &name) }</span>
            </button>
        }
    };
    html! { <>{ for data.iter().enumerate().map(button) }</> }
}
