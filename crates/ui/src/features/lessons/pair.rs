//! The same lab in two windows: one for the hall, one for the lecturer.
//!
//! Each runs the engine itself. They tell each other what is done (see [`Said`]) through a channel of the browser that only
//! pages of the same origin can join, and whose name only these two windows know.

use gloo_timers::callback::Interval;
use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::player::StepBy;
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::{
    Correction, Heartbeat, Operation, Playback, Position, Speed, SyncMessage, SyncMonitor, SyncState,
};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Date, Function, Reflect};
use web_sys::{EventTarget, MessageEvent};

use super::{Lessons, Msg, run};
use crate::browser;
use crate::browser::Storage;
use crate::core::{Effect, Lab, Link, Mode};

/// What a window is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Large, and without notes.
    Hall,
    /// With notes and all controls.
    Speaker,
}

/// What the tab for the hall keeps: the name of the channel.
const HALL: &str = "hall";
/// When the lecture began, by the clock on the wall.
const BEGAN: &str = "lecture-began";
/// Real time after which a silent window is gone, in milliseconds. Browsers wake hidden pages once a second.
const SILENT_MS: f64 = 3_500.0;
const BEAT_MS: u32 = 1_000;

/// The other window.
pub struct Pair {
    /// What this one is for.
    pub role: Role,
    name: String,
    channel: EventTarget,
    watch: SyncMonitor,
    /// Where it stood last, and when it said so.
    heard: Option<(Heartbeat, f64)>,
    /// This window was just opened, and waits for the other one to say what is shown.
    waits: bool,
    /// When the lecture began, in milliseconds since 1970.
    pub began_ms: f64,
    _hears: Closure<dyn FnMut(MessageEvent)>,
    _beats: Interval,
}

impl Drop for Pair {
    fn drop(&mut self) {
        self.call("close", &Array::new());
    }
}

impl Pair {
    fn join(role: Role, name: String, link: &Link<Msg>) -> Option<Self> {
        let constructor: Function =
            Reflect::get(&browser::window(), &"BroadcastChannel".into()).ok()?.dyn_into().ok()?;
        let channel =
            Reflect::construct(&constructor, &Array::of1(&JsValue::from_str(&format!("ha-lab.{name}")))).ok()?;
        let channel: EventTarget = channel.dyn_into().ok()?;
        let hears = link.clone();
        let hears = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            if let Some(text) = event.data().as_string() {
                hears.emit(Msg::Heard(text));
            }
        });
        channel
            .add_event_listener_with_callback("message", hears.as_ref().unchecked_ref::<JsValue>().unchecked_ref())
            .ok()?;
        let beats = link.clone();
        let beats = Interval::new(BEAT_MS, move || beats.emit(Msg::Beat));
        let began = Storage::Tab.get(BEGAN).and_then(|kept| kept.parse().ok());
        let began_ms = began.unwrap_or_else(Date::now);
        Storage::Tab.set(BEGAN, &began_ms.to_string());
        let watch = SyncMonitor::default();
        let pair =
            Self { role, name, channel, watch, heard: None, waits: true, began_ms, _hears: hears, _beats: beats };
        pair.say(&SyncMessage::Hello);
        Some(pair)
    }

    fn say(&self, what: &SyncMessage) {
        self.call("postMessage", &Array::of1(&JsValue::from_str(&what.to_text())));
    }

    fn call(&self, method: &str, with: &Array) {
        let method = Reflect::get(&self.channel, &method.into()).unwrap_or_default();
        if let Some(method) = method.dyn_ref::<Function>() {
            let _ = method.apply(&self.channel, with);
        }
    }

    /// Where the other window stood a moment ago; none if it is silent.
    pub fn other(&self) -> Option<&Heartbeat> {
        self.heard.as_ref().filter(|(_, at)| browser::now_ms() - at < SILENT_MS).map(|(beat, _)| beat)
    }
}

/// Opens the window for the other role, in this language and theme; false if the browser does not let the page do it.
fn open_other(state: &Lessons, lab: &Lab) -> bool {
    let Some(pair) = state.pair.as_ref() else { return true };
    let role = if pair.role == Role::Hall { "speaker" } else { "hall" };
    let theme = lab.env.theme();
    let page = browser::page_url();
    let address = format!("{page}?{role}={}&lang={}&theme={theme}", pair.name, lab.lang.tag());
    browser::open_popup(&address, &format!("ha-lab-{role}"))
}

/// The address, or the tab, says that this is one of two windows.
pub fn settle(state: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) {
    let speaker = browser::query("speaker").map(|name| (Role::Speaker, name));
    let hall = || browser::query("hall").or_else(|| Storage::Tab.get(HALL)).map(|name| (Role::Hall, name));
    let Some((role, name)) = speaker.or_else(hall) else { return };
    if role == Role::Speaker {
        // The tab that has opened this one has lent it all that it keeps.
        Storage::Tab.remove(HALL);
    }
    join(state, lab, role, name, link);
}

fn join(state: &mut Lessons, lab: &mut Lab, role: Role, name: String, link: &Link<Msg>) {
    if role == Role::Hall {
        Storage::Tab.set(HALL, &name);
    }
    let pair = Pair::join(role, name, link);
    if pair.is_none() {
        state.notify(lab.lang.lesson().no_channel);
    }
    if pair.is_some() {
        lab.env.mode = if role == Role::Hall { Mode::Audience } else { Mode::Presenter };
    }
    state.pair = pair;
}

/// Opens the lecturer's window, and makes this one the hall's.
pub fn present(state: &mut Lessons, lab: &mut Lab, link: &Link<Msg>) {
    Storage::Tab.remove(BEGAN);
    join(state, lab, Role::Hall, format!("{:x}", (browser::random() * 1e15) as u64), link);
    let Some(pair) = state.pair.as_mut() else { return };
    // It holds the state: the other one asks.
    pair.waits = false;
    if !open_other(state, lab) {
        part(state, lab);
        state.notify(lab.lang.lesson().blocked);
    }
}

/// Opens the window for the hall again.
pub fn open_hall(state: &mut Lessons, lab: &Lab) {
    if !open_other(state, lab) {
        state.notify(lab.lang.lesson().blocked);
    }
}

/// Ends the presentation in both windows.
pub fn end(state: &mut Lessons, lab: &mut Lab) {
    if let Some(pair) = state.pair.as_ref() {
        pair.say(&SyncMessage::Bye);
    }
    part(state, lab);
}

/// This window is an ordinary page again. The lecturer's goes: a script has opened it.
fn part(state: &mut Lessons, lab: &mut Lab) {
    Storage::Tab.remove(HALL);
    lab.env.mode = Mode::Standalone;
    let pair = state.pair.take();
    if pair.is_some_and(|pair| pair.role == Role::Speaker) {
        browser::close();
    }
}

/// Counts the time of the lecture from now.
pub fn from_zero(state: &mut Lessons) {
    if let Some(pair) = state.pair.as_mut() {
        pair.began_ms = Date::now();
        Storage::Tab.set(BEGAN, &pair.began_ms.to_string());
    }
}

/// Where the playhead is.
pub fn here(lab: &Lab) -> Position {
    Position { at_us: lab.player.now().us(), events: lab.player.world().events() }
}

fn speed(lab: &Lab) -> Speed {
    let pace = &lab.pace;
    Speed { playing: pace.playing, permille: pace.speed_permille, slow_at_faults: pace.slow_at_faults }
}

/// Tells the other window what was done here.
pub fn did(state: &Lessons, lab: &Lab, from: Position, operation: Operation) {
    if let Some(pair) = state.pair.as_ref() {
        pair.say(&SyncMessage::Did { from, operation, speed: speed(lab), progress: run::progress(state) });
    }
}

/// Tells the other window everything.
pub fn tell_all(state: &Lessons, lab: &mut Lab) {
    if state.pair.is_none() {
        return;
    }
    // In the middle of a microsecond no moment can be told.
    if !lab.is_seeking() {
        lab.player.seek(lab.player.now());
    }
    let mut moment = Snapshot::of(&lab.player);
    moment.session.now = lab.destination();
    let playing = state.playing.as_ref();
    let lesson = playing.map(|playing| (playing.lesson.to_json(), playing.name.clone()));
    let whole = SyncState { moment: moment.to_text(), speed: speed(lab), lesson, progress: run::progress(state) };
    if let Some(pair) = state.pair.as_ref() {
        pair.say(&SyncMessage::Whole(Box::new(whole)));
    }
}

/// How things were before a wish was fulfilled.
pub struct Told {
    from: Position,
    speed: Speed,
    done: usize,
    scenario: Scenario,
    what: What,
}

/// Wishes that are told as what they are. Of all others it is told where they led.
enum What {
    Step(StepBy, bool),
    Undo,
    Redo,
    Restart,
    Act,
    Other,
}

/// Looks at the lab before a wish is fulfilled, if there is another window.
pub fn before(state: &Lessons, lab: &Lab, effect: &Effect) -> Option<Told> {
    state.pair.as_ref()?;
    let what = match effect {
        Effect::StepForward(by) => What::Step(*by, true),
        Effect::StepBack(by) => What::Step(*by, false),
        Effect::Undo => What::Undo,
        Effect::Redo => What::Redo,
        Effect::Restart { .. } => What::Restart,
        Effect::Act(_) | Effect::ToggleLink(_) => What::Act,
        _ => What::Other,
    };
    let (done, scenario) = (lab.player.actions_done(), lab.player.scenario().clone());
    Some(Told { from: here(lab), speed: speed(lab), done, scenario, what })
}

/// Tells the other window what the wish has changed.
pub fn tell(state: &Lessons, lab: &mut Lab, before: Told) {
    let Told { from, speed: was, done, scenario, what } = before;
    if scenario != *lab.player.scenario() {
        return tell_all(state, lab);
    }
    let operation = match what {
        What::Step(by, forward) => Operation::Step { story: by == StepBy::Story, forward },
        What::Undo => Operation::Undo,
        What::Redo => Operation::Redo,
        What::Restart => Operation::Restart(lab.player.seed()),
        What::Act => {
            let new = lab.player.actions().get(done..).unwrap_or_default();
            Operation::Act(new.iter().map(|(_, action)| action.clone()).collect())
        }
        What::Other if here(lab) == from && speed(lab) == was => return,
        What::Other => Operation::Go(lab.player.now().us()),
    };
    did(state, lab, from, operation);
}

/// Handles a message from the other window.
pub fn hear(state: &mut Lessons, lab: &mut Lab, text: &str) {
    let Some(said) = SyncMessage::from_text(text) else { return };
    match said {
        SyncMessage::Hello => {
            // Of two that were both just opened, the hall's knows what was shown.
            let knows = state.pair.as_ref().is_some_and(|pair| !pair.waits || pair.role == Role::Hall);
            if knows {
                tell_all(state, lab);
            }
        }
        SyncMessage::Whole(whole) => take_over(state, lab, *whole),
        SyncMessage::Did { from, operation, speed, progress } => {
            // Who is on the way to a moment misses what was done meanwhile: the next beat tells.
            if !lab.is_seeking() || matches!(operation, Operation::Lesson(_)) {
                if !lab.is_seeking() && here(lab) != from {
                    lab.player.seek(SimTime::from_us(from.at_us));
                }
                obey(state, lab, operation);
                take_speed(lab, speed);
            }
            let playing = state.playing.take();
            run::take_up(state, lab, playing.map(|playing| playing.at(progress)));
            run::keep(state);
        }
        SyncMessage::Beat(beat) => compare(state, lab, beat),
        SyncMessage::Bye => part(state, lab),
    }
}

fn take_speed(lab: &mut Lab, speed: Speed) {
    lab.pace.playing = speed.playing;
    lab.pace.slow_at_faults = speed.slow_at_faults;
    if lab.pace.speed_permille != speed.permille {
        lab.pace.set_speed(speed.permille);
    }
}

fn take_over(state: &mut Lessons, lab: &mut Lab, whole: SyncState) {
    let Ok(moment) = Snapshot::from_text(&whole.moment) else { return };
    if let Some(pair) = state.pair.as_mut() {
        pair.waits = false;
    }
    lab.resume(moment.session);
    take_speed(lab, whole.speed);
    let lesson = whole.lesson.and_then(|(document, name)| Playback::new(Lesson::parse(&document).ok()?, name));
    run::take_up(state, lab, lesson.map(|playing| playing.at(whole.progress)));
    run::show_beside(state, lab);
    run::keep_all(state);
}

fn obey(state: &mut Lessons, lab: &mut Lab, operation: Operation) {
    match operation {
        Operation::Go(to) => lab.player.seek(SimTime::from_us(to)),
        Operation::Step { story, forward } => {
            let by = if story { StepBy::Story } else { StepBy::Event };
            let _ = if forward { lab.player.step_forward(by) } else { lab.player.step_back(by) };
        }
        Operation::Act(actions) => {
            for action in actions {
                // What cannot be done here was not done there; and if it was, the traces will tell.
                let _ = lab.player.act(action);
            }
        }
        Operation::Undo => lab.undo_actions(),
        Operation::Redo => lab.redo_actions(),
        Operation::Restart(seed) => _ = lab.player.restart(Some(seed)),
        Operation::Lesson(to) => return run::make(state, lab, to),
    }
    lab.after_seek();
}

fn beat_of(state: &Lessons, lab: &Lab) -> Heartbeat {
    Heartbeat {
        at_us: lab.player.now().us(),
        hash: format!("{:016x}", lab.player.hash()),
        actions: lab.player.actions_done(),
        speed: speed(lab),
        step: run::progress(state).step,
        is_on_its_way: lab.is_seeking(),
    }
}

/// A second has passed: says where this window stands.
pub fn beat(state: &mut Lessons, lab: &Lab) {
    let beat = beat_of(state, lab);
    if let Some(pair) = state.pair.as_mut() {
        pair.say(&SyncMessage::Beat(beat));
        if pair.waits && pair.other().is_none() {
            pair.say(&SyncMessage::Hello);
        }
    }
}

/// The lecturer's window sees to it that both show the same.
fn compare(state: &mut Lessons, lab: &mut Lab, theirs: Heartbeat) {
    let mine = beat_of(state, lab);
    let Some(pair) = state.pair.as_mut() else { return };
    let remedy = if pair.role == Role::Speaker && !pair.waits { pair.watch.compare(&mine, &theirs) } else { None };
    pair.heard = Some((theirs, browser::now_ms()));
    match remedy {
        Some(Correction::Go(to)) => did(state, lab, here(lab), Operation::Go(to.us())),
        Some(Correction::Whole) => {
            tell_all(state, lab);
            state.notify(lab.lang.lesson().mended);
        }
        None => {}
    }
}

/// The hash of the trace, as both windows show it while they stand still.
pub fn hash(lab: &Lab) -> Option<String> {
    (!lab.pace.playing && !lab.is_seeking()).then(|| format!("{:016x}", lab.player.hash()))
}
