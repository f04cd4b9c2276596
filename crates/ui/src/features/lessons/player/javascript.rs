//! The JavaScript that the reader writes in a lesson, and that acts as the operator.
//!
//! It runs in a Web Worker with an opaque origin, so it can neither block the page nor access its data. The simulation waits
//! for each answer, so the same program always gives the same run.

use ha_lab_engine::scenario::read_back;
use ha_lab_sim::SimTime;
use ha_lab_text::error_at_line;
use ha_lab_view::lesson::Playback;
use ha_lab_view::lesson::program::{Answer, EVERY_US, in_python, of, report, script};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{ErrorEvent, Event, MessageEvent, Worker};
use yew::{Html, InputEvent, TargetCast as _, html};

use super::{LessonPlayer, Msg, chapter};
use crate::browser::{self, Store};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::styles::Styles;

const STYLE: &str = include_str!("../../../../../../assets/styles/javascript.css");

/// The tab storage key of the step and the source of the reader's version.
const STORAGE_KEY: &str = "lesson-program";
/// The real time after which a program that doesn't answer is terminated.
const TIMEOUT_MS: f64 = 2_000.0;

/// The reader's version of a step's JavaScript.
pub struct JavaScript {
    /// The index of the step.
    step: usize,
    source: String,
    runner: Option<Runner>,
    /// Why the program stopped or couldn't start.
    error: Option<String>,
    /// The line of the error, starting at 1.
    error_line: Option<u32>,
    /// The last lines that the program has printed.
    output: Vec<String>,
}

struct Runner {
    worker: Worker,
    /// The simulated time of the next call.
    next: SimTime,
    /// The real time at which the pending call was made.
    called_at_ms: Option<f64>,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _on_error: Closure<dyn FnMut(Event)>,
}

impl Drop for Runner {
    fn drop(&mut self) {
        self.worker.terminate();
    }
}

/// Returns the current step's original program. Only chapters have one, so that a third party's lesson can't run code.
pub fn original(playback: &Playback) -> Option<String> {
    playback.name.as_deref().and_then(chapter::find).and_then(|_| of(playback.step()))
}

/// Renders the program's editor, if the step has a program.
pub fn view(lab: &Lab, playback: &Playback, javascript: Option<&JavaScript>, link: &Link<Msg>) -> Html {
    let w = lab.lang().lesson();
    let Some(original) = original(playback) else { return html! {} };
    let javascript = javascript.filter(|javascript| javascript.step == playback.progress.step);
    let source = javascript.map_or_else(|| original.clone(), |javascript| javascript.source.clone());
    let is_running = javascript.is_some_and(|javascript| javascript.runner.is_some());
    let run_label = if is_running { w.program_again } else { w.program_run };
    let edits = link.clone();
    let oninput = move |event: InputEvent| {
        let text = event.target_unchecked_into::<web_sys::HtmlTextAreaElement>().value();
        edits.emit(Msg::EditJavaScript(text));
    };
    let (lines, error_line) = (source.split('\n').count(), javascript.and_then(|javascript| javascript.error_line));
    let number =
        |line: usize| html! { <span class={(error_line == Some(line as u32)).then_some("at-fault")}>{ line }</span> };
    html! {
        <div class="l-program" data-testid="program">
            <Styles css={STYLE} />
            <label for="program-text">{ w.program }</label>
            <div class="pg-editor">
                <div class="pg-gutter" aria-hidden="true">{ for (1..=lines).map(number) }</div>
                <textarea id="program-text" data-testid="program-text" spellcheck="false" autocapitalize="off" wrap="off"
                    value={source.clone()} rows={lines.to_string()} {oninput} />
            </div>
            <div>
                { Button { test_id: "program-run".into(), class: "primary", text: run_label, ..Button::default() }
                    .html(link, Msg::RunJavaScript) }
                if source != original {
                    { Button { test_id: "program-reset".into(), class: "quiet", text: w.program_reset, ..Button::default() }
                        .html(link, Msg::EditJavaScript(original)) }
                }
            </div>
            if let Some(error) = javascript.and_then(|javascript| javascript.error.as_ref()) {
                <p class="error" role="alert" data-testid="program-error">{ error.clone() }</p>
            }
            if let Some(output) = javascript.map(|javascript| &javascript.output).filter(|output| !output.is_empty()) {
                <div class="pg-output" role="log" aria-live="off" aria-label={w.program_output} tabindex="0" data-testid="program-output">
                    <samp>{ output.join("\n") }</samp>
                </div>
            }
            { functions(lab) }
            if let Some(python) = in_python(playback.step()) {
                <details data-testid="program-python">
                    <summary>{ "Python" }</summary>
                    <pre tabindex="0"><code>{ python }</code></pre>
                </details>
            }
        </div>
    }
}

/// Renders the list of the functions that a program can use.
fn functions(lab: &Lab) -> Html {
    let w = lab.lang().lesson();
    let functions = [
        ("look(silence, now)", w.program_look),
        ("promote('B')", w.program_promote),
        ("kill('A')", w.program_kill),
        ("stop('A')", w.program_stop),
        ("print(…)", w.program_print),
    ];
    let names = functions.map(|(call, _)| call.split('(').next().unwrap_or(call)).join(", ");
    html! {
        <details class="pg-functions" data-testid="program-functions">
            <summary>{ w.program_functions }{ " " }<code>{ names }</code></summary>
            <dl>{ for functions.map(|(call, meaning)| html! { <><dt><code>{ call }</code></dt><dd>{ meaning }</dd></> }) }</dl>
        </details>
    }
}

/// Returns the reader's version from before a reload.
pub(super) fn stored() -> Option<JavaScript> {
    let (step, source) = read_back(&Store::Tab.get(STORAGE_KEY)?).ok()?;
    Some(JavaScript { step, source, runner: None, error: None, error_line: None, output: Vec::new() })
}

/// Discards the reader's version.
pub(super) fn clear(state: &mut LessonPlayer) {
    state.javascript = None;
    Store::Tab.remove(STORAGE_KEY);
}

/// Replaces the program's source, and stops it if it is running.
pub(super) fn edit(state: &mut LessonPlayer, text: String, lab: &Lab) {
    let Some(playback) = &state.playback else { return };
    let step = playback.progress.step;
    if !lab.is_embedded() {
        Store::Tab.set(STORAGE_KEY, &serde_json::json!([step, text]).to_string());
    }
    // The output stays, because the reader may be editing in response to it.
    let output = state
        .javascript
        .take()
        .filter(|javascript| javascript.step == step)
        .map_or_default(|javascript| javascript.output);
    state.javascript = Some(JavaScript { step, source: text, runner: None, error: None, error_line: None, output });
}

/// Restarts the run from the step's snapshot, with the program as the operator.
pub(super) fn run(state: &mut LessonPlayer, lab: &mut Lab, link: &Link<Msg>) {
    let Some(playback) = &state.playback else { return };
    let (step, snapshot) = (playback.progress.step, playback.step().snapshot.clone());
    let source =
        state.javascript.take().filter(|javascript| javascript.step == step).map(|javascript| javascript.source);
    let Some(source) = source.or_else(|| original(playback)) else { return };
    let next = snapshot.session.now;
    let runner = spawn(&script(&source), next, link);
    let error = runner.is_none().then(|| lab.lang().lesson().program_not_allowed.to_owned());
    state.javascript = Some(JavaScript { step, source, runner, error, error_line: None, output: Vec::new() });
    lab.open_session(snapshot.session);
    lab.play();
    lab.request_render();
}

fn spawn(script: &str, next: SimTime, link: &Link<Msg>) -> Option<Runner> {
    let worker = Worker::new(&browser::data_url("text/javascript", script)).ok()?;
    let answers = link.clone();
    let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
        let answer = message.data().as_string().and_then(|text| read_back(&text).ok());
        answers.emit(Msg::JavaScriptAnswered(answer.unwrap_or_default()));
    });
    let errors = link.clone();
    let on_error = Closure::<dyn FnMut(Event)>::new(move |event: Event| {
        event.prevent_default();
        // A worker that is blocked, for example by a content security policy, fires a plain event without a message.
        let message = event.dyn_ref::<ErrorEvent>().map_or_default(ErrorEvent::message);
        let line = event.dyn_ref::<ErrorEvent>().map(ErrorEvent::lineno).filter(|line| *line > 0);
        errors.emit(Msg::JavaScriptAnswered(Answer { error: Some(message), line, ..Answer::default() }));
    });
    worker.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
    worker.set_onerror(Some(on_error.as_ref().unchecked_ref()));
    Some(Runner { worker, next, called_at_ms: None, _on_message: on_message, _on_error: on_error })
}

/// Calls the program if a call is due, and terminates it if a call has timed out.
pub(super) fn poll(state: &mut LessonPlayer, lab: &mut Lab) {
    let now = lab.player().now();
    let (lang, is_seeking) = (lab.lang(), lab.is_seeking());
    let Some(javascript) = state.javascript.as_mut() else { return };
    let Some(runner) = javascript.runner.as_mut() else { return };
    match runner.called_at_ms {
        _ if is_seeking => {}
        None if now == runner.next => {
            runner.called_at_ms = Some(browser::now_ms());
            let _ = runner.worker.post_message(&JsValue::from_str(&report(lab.player())));
        }
        // The user has moved the playhead, and the program can't follow.
        None if now > runner.next || runner.next.since(now) > EVERY_US => javascript.runner = None,
        Some(since) if browser::now_ms() - since > TIMEOUT_MS => {
            javascript.runner = None;
            javascript.error = Some(lang.lesson().program_silent.to_owned());
            lab.request_render();
        }
        _ => {}
    }
}

/// Whether the program has been called and hasn't answered yet.
pub fn is_awaited(state: &LessonPlayer) -> bool {
    state
        .javascript
        .as_ref()
        .and_then(|javascript| javascript.runner.as_ref())
        .is_some_and(|runner| runner.called_at_ms.is_some())
}

/// Applies the actions that the program has returned, and schedules the next call. An error stops the program and pauses the run.
pub(super) fn on_answer(state: &mut LessonPlayer, lab: &mut Lab, answer: Answer) {
    let Some(javascript) = state.javascript.as_mut() else { return };
    let Some(runner) = javascript.runner.as_mut() else { return };
    runner.called_at_ms = None;
    runner.next = runner.next.after(EVERY_US);
    let actions = answer.actions(lab.player());
    answer.append_output(lab.player().now(), &mut javascript.output);
    let name_error = answer.name_error(lab.player(), lab.lang());
    if let Some(error) = answer.error.or(name_error) {
        javascript.runner = None;
        // A missing closing brace is reported in the wrapper, after the reader's last line.
        javascript.error_line = answer.line.map(|line| line.min(javascript.source.lines().count().max(1) as u32));
        javascript.error = Some(match javascript.error_line {
            _ if error.is_empty() => lab.lang().lesson().program_not_allowed.to_owned(),
            Some(line) => error_at_line(lab.lang(), line, error.trim_start_matches("Uncaught ")),
            None => error,
        });
        lab.pause();
    }
    for action in actions {
        lab.act(action);
    }
    lab.request_render();
}

impl JavaScript {
    /// Stops it, and returns whether it was running.
    pub(super) fn stop(&mut self) -> bool {
        self.runner.take().is_some()
    }

    /// Returns the time of the running program's next call. The run waits there for the answer.
    pub fn next_call(&self) -> Option<SimTime> {
        self.runner.as_ref().map(|runner| runner.next)
    }
}
