//! A program of the reader's own in the operator's place. It runs in a Web Worker without an origin, so it can neither hold the page
//! up nor reach anything in it. The run waits for each of its answers: the same program always does the same.

use ha_lab_sim::SimTime;
use ha_lab_view::lesson::Playback;
use ha_lab_view::lesson::program::{Answer, EVERY_US, in_python, of, report, script};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{ErrorEvent, Event, MessageEvent, Worker};
use yew::{Html, InputEvent, TargetCast as _, html};

use super::{Lessons, Msg, chapter};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;

/// Real time after which a program that does not answer is ended.
const PATIENCE_MS: f64 = 2_000.0;

/// The program of this step, as the reader has changed it, and its run.
pub struct Program {
    /// At which step it stands.
    step: usize,
    /// What the reader has written.
    typed: String,
    runs: Option<Runs>,
    /// What went wrong in it.
    error: Option<String>,
}

struct Runs {
    worker: Worker,
    /// When it looks next.
    next: SimTime,
    /// Since when the run waits for its answer.
    asked_ms: Option<f64>,
    _heard: Closure<dyn FnMut(MessageEvent)>,
    _failed: Closure<dyn FnMut(Event)>,
}

impl Drop for Runs {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// The program of this step, if the chapter has one.
pub fn written(playing: &Playback) -> Option<String> {
    playing.name.as_deref().and_then(chapter::named).and_then(|_| of(playing.step()))
}

/// The editor, where a chapter has a program. A lesson that somebody else has written is only read.
pub fn view(lab: &Lab, playing: &Playback, program: Option<&Program>, link: &Link<Msg>) -> Html {
    let w = lab.lang.lesson();
    let Some(written) = written(playing) else { return html! {} };
    let program = program.filter(|program| program.step == playing.progress.step);
    let typed = program.map_or_else(|| written.clone(), |program| program.typed.clone());
    let runs = program.is_some_and(|program| program.runs.is_some());
    let run = if runs { w.program_again } else { w.program_run };
    let typing = link.clone();
    let oninput = move |event: InputEvent| {
        let text = event.target_unchecked_into::<web_sys::HtmlTextAreaElement>().value();
        typing.emit(Msg::Program(text));
    };
    html! {
        <div class="l-program" data-testid="program">
            <label for="program-text">{ w.program }</label>
            <textarea id="program-text" data-testid="program-text" spellcheck="false" autocapitalize="off" value={typed.clone()}
                rows={(typed.lines().count() + 1).to_string()} {oninput} />
            <div>
                { Button { test_id: "program-run".into(), class: "primary", text: run, ..Button::default() }
                    .html(link, Msg::Run) }
                if typed != written {
                    { Button { test_id: "program-reset".into(), class: "quiet", text: w.program_reset, ..Button::default() }
                        .html(link, Msg::Program(written)) }
                }
            </div>
            if let Some(error) = program.and_then(|program| program.error.as_ref()) {
                <p class="error" role="alert" data-testid="program-error">{ error.clone() }</p>
            }
            if let Some(python) = in_python(playing.step()) {
                <details data-testid="program-python">
                    <summary>{ "Python" }</summary>
                    <pre tabindex="0"><code>{ python }</code></pre>
                </details>
            }
        </div>
    }
}

/// The reader has changed it.
pub fn change(state: &mut Lessons, text: String) {
    let Some(playing) = &state.playing else { return };
    state.program = Some(Program { step: playing.progress.step, typed: text, runs: None, error: None });
}

/// Plays the moment of this step once more, with the program in the operator's place.
pub fn run(state: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) {
    let Some(playing) = &state.playing else { return };
    let (step, moment) = (playing.progress.step, playing.step().moment.clone());
    let typed = state.program.take().filter(|program| program.step == step).map(|program| program.typed);
    let Some(typed) = typed.or_else(|| written(playing)) else { return };
    let next = moment.session.now;
    let runs = start(&script(&typed), next, link);
    let error = runs.is_none().then(|| lab.lang.lesson().program_not_allowed.to_owned());
    state.program = Some(Program { step, typed, runs, error });
    lab.resume(moment.session);
    lab.suspended = None;
    lab.pace.playing = true;
    lab.dirty = true;
}

fn start(script: &str, next: SimTime, link: &Link<Msg>) -> Option<Runs> {
    let worker = Worker::new(&browser::data_url("text/javascript", script)).ok()?;
    let hears = link.clone();
    let heard = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
        let answer = message.data().as_string().and_then(|text| ha_lab_engine::scenario::read_back(&text).ok());
        hears.emit(Msg::Answer(answer.unwrap_or_default()));
    });
    let fails = link.clone();
    let failed = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        event.prevent_default();
        // A worker that is blocked, for example by a content security policy, fires a plain event without a message.
        let message = event.dyn_ref::<ErrorEvent>().map(ErrorEvent::message).unwrap_or_default();
        fails.emit(Msg::Answer(Answer { error: Some(message), ..Answer::default() }));
    });
    worker.set_onmessage(Some(heard.as_ref().unchecked_ref()));
    worker.set_onerror(Some(failed.as_ref().unchecked_ref()));
    Some(Runs { worker, next, asked_ms: None, _heard: heard, _failed: failed })
}

/// Lets it look, if it is time.
pub fn look(state: &mut Lessons, lab: &mut Lab) {
    let now = lab.player.now();
    let (lang, is_on_its_way) = (lab.lang, lab.is_seeking());
    let Some(program) = state.program.as_mut() else { return };
    let Some(runs) = program.runs.as_mut() else { return };
    match runs.asked_ms {
        _ if is_on_its_way => {}
        None if now == runs.next => {
            runs.asked_ms = Some(browser::now_ms());
            let _ = runs.worker.post_message(&JsValue::from_str(&report(&lab.player)));
        }
        // Somebody has gone elsewhere in the run: the program does not follow.
        None if now > runs.next || runs.next.since(now) > EVERY_US => program.runs = None,
        Some(since) if browser::now_ms() - since > PATIENCE_MS => {
            program.runs = None;
            program.error = Some(lang.lesson().program_silent.to_owned());
            lab.dirty = true;
        }
        _ => {}
    }
}

/// It has answered: what it wishes is done, and the run goes on.
pub fn hear(state: &mut Lessons, lab: &mut Lab, answer: Answer) {
    let Some(program) = state.program.as_mut() else { return };
    let Some(runs) = program.runs.as_mut() else { return };
    runs.asked_ms = None;
    runs.next = runs.next.after(EVERY_US);
    let actions = answer.actions(&lab.player);
    if let Some(error) = answer.error {
        program.runs = None;
        program.error = Some(if error.is_empty() { lab.lang.lesson().program_not_allowed.to_owned() } else { error });
        lab.pace.playing = false;
    }
    for action in actions {
        lab.act(action);
    }
    lab.dirty = true;
}

impl Program {
    /// Returns the time at which the running program looks next. The run waits there for its answer.
    pub fn next_look(&self) -> Option<SimTime> {
        self.runs.as_ref().map(|runs| runs.next)
    }
}
