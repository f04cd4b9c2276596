//! Keeps the audience window and the presenter window in sync.
//!
//! Each window runs its own simulation. They exchange [`SyncMessage`]s over a `BroadcastChannel`, which only pages of the
//! same origin can join, and whose name only these two windows have.

use gloo_timers::callback::Interval;
use ha_lab_engine::lesson::Lesson;
use ha_lab_engine::player::StepBy;
use ha_lab_engine::scenario::{Scenario, parse};
use ha_lab_engine::snapshot::{ComparedRun, Snapshot};
use ha_lab_sim::SimTime;
use ha_lab_view::lesson::{
    Correction, Heartbeat, Operation, Playback, Position, Speed, SyncMessage, SyncMonitor, SyncState,
};
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Date, Function, Reflect};
use web_sys::{EventTarget, MessageEvent};

use super::projector::Projector;
use super::{Msg, Presenter};
use crate::browser;
use crate::browser::Store;
use crate::core::{Effect, Lab, Link, Mode, Replay, Twin};
use crate::features::lessons::player::{LessonPlayer, position, speed};

/// The role of a window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    /// Shows the stage in large type, without notes.
    Audience,
    /// Shows the notes, and the controls on request.
    Presenter,
}

/// The tab storage key under which the audience window stores the channel's name.
pub const CHANNEL_KEY: &str = "hall";
/// The tab storage key of the wall-clock time at which the lecture started.
const STARTED_KEY: &str = "lecture-began";
/// The time without a heartbeat after which the other window counts as closed. Browsers wake hidden pages once a second.
const TIMEOUT_MS: f64 = 3_500.0;
const HEARTBEAT_MS: u32 = 1_000;

/// The connection to the other window.
pub struct Peer {
    /// The role of this window.
    role: Role,
    name: String,
    channel: EventTarget,
    monitor: SyncMonitor,
    /// The other window's last heartbeat, and when it arrived.
    received: Option<(Heartbeat, f64)>,
    /// Whether this window has just opened, and is waiting for the other one's state.
    awaits_state: bool,
    /// When the lecture started, in milliseconds since the Unix epoch.
    pub started_at_ms: f64,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    _heartbeats: Interval,
}

impl Drop for Peer {
    fn drop(&mut self) {
        self.call("close", &Array::new());
    }
}

impl Peer {
    fn join(role: Role, name: String, link: &Link<Msg>) -> Option<Self> {
        let constructor: Function =
            Reflect::get(&browser::window(), &"BroadcastChannel".into()).ok()?.dyn_into().ok()?;
        let channel =
            Reflect::construct(&constructor, &Array::of1(&JsValue::from_str(&format!("ha-lab.{name}")))).ok()?;
        let channel: EventTarget = channel.dyn_into().ok()?;
        let messages = link.clone();
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            if let Some(text) = event.data().as_string() {
                messages.emit(Msg::Received(text));
            }
        });
        channel
            .add_event_listener_with_callback("message", on_message.as_ref().unchecked_ref::<JsValue>().unchecked_ref())
            .ok()?;
        let messages = link.clone();
        let heartbeats = Interval::new(HEARTBEAT_MS, move || messages.emit(Msg::Heartbeat));
        let started = Store::Tab.get(STARTED_KEY).and_then(|stored| stored.parse().ok());
        let started_at_ms = started.unwrap_or_else(Date::now);
        Store::Tab.set(STARTED_KEY, &started_at_ms.to_string());
        let monitor = SyncMonitor::default();
        let peer = Self {
            role,
            name,
            channel,
            monitor,
            received: None,
            awaits_state: true,
            started_at_ms,
            _on_message: on_message,
            _heartbeats: heartbeats,
        };
        peer.send(&SyncMessage::Hello);
        Some(peer)
    }

    fn send(&self, message: &SyncMessage) {
        self.call("postMessage", &Array::of1(&JsValue::from_str(&message.to_text())));
    }

    fn call(&self, method: &str, args: &Array) {
        let method = Reflect::get(&self.channel, &method.into()).unwrap_or_default();
        if let Some(method) = method.dyn_ref::<Function>() {
            let _ = method.apply(&self.channel, args);
        }
    }

    /// Returns the other window's last heartbeat, unless it has timed out.
    pub fn last_heartbeat(&self) -> Option<&Heartbeat> {
        self.received.as_ref().filter(|(_, at)| browser::now_ms() - at < TIMEOUT_MS).map(|(heartbeat, _)| heartbeat)
    }
}

impl Presenter {
    /// Opens the window for the other role, with the same language and theme. Returns false if the browser blocks the popup.
    fn open_other_window(&self, lab: &Lab) -> bool {
        let Some(peer) = self.peer.as_ref() else { return true };
        let role = if peer.role == Role::Audience { "speaker" } else { "hall" };
        let theme = lab.env().theme();
        let page = browser::page_url();
        let address = format!("{page}?{role}={}&lang={}&theme={theme}", peer.name, lab.lang().tag());
        browser::open_popup(&address, &format!("ha-lab-{role}"))
    }

    /// Joins a presentation if the address or tab storage names one.
    pub fn restore(&mut self, lab: &mut Lab, link: &Link<Msg>, effects: &mut Vec<Effect>) {
        let presenter = browser::query("speaker").map(|name| (Role::Presenter, name));
        let audience =
            || browser::query("hall").or_else(|| Store::Tab.get(CHANNEL_KEY)).map(|name| (Role::Audience, name));
        let Some((role, name)) = presenter.or_else(audience) else { return };
        if role == Role::Presenter {
            // A popup inherits a copy of its opener's tab storage.
            Store::Tab.remove(CHANNEL_KEY);
        }
        self.join(lab, role, name, link, effects);
    }

    fn join(&mut self, lab: &mut Lab, role: Role, name: String, link: &Link<Msg>, effects: &mut Vec<Effect>) {
        if role == Role::Audience {
            Store::Tab.set(CHANNEL_KEY, &name);
        }
        let peer = Peer::join(role, name, link);
        if peer.is_none() {
            effects.push(Effect::Notify(lab.lang().lesson().no_channel.into()));
        }
        if peer.is_some() {
            lab.switch_mode(if role == Role::Audience { Mode::Audience } else { Mode::Presenter });
            lab.set_all_controls(false);
        }
        self.peer = peer;
    }

    /// Opens the presenter window, and makes this window the audience's.
    pub(super) fn start(&mut self, lab: &mut Lab, link: &Link<Msg>, effects: &mut Vec<Effect>) {
        Store::Tab.remove(STARTED_KEY);
        self.join(lab, Role::Audience, format!("{:x}", (browser::random() * 1e15) as u64), link, effects);
        let Some(peer) = self.peer.as_mut() else { return };
        // This window has the state, and the new one will request it.
        peer.awaits_state = false;
        if !self.open_other_window(lab) {
            self.leave(lab);
            effects.push(Effect::Notify(lab.lang().lesson().blocked.into()));
        }
    }

    /// Reopens the audience window.
    pub(super) fn reopen_audience(&self, lab: &Lab, effects: &mut Vec<Effect>) {
        if !self.open_other_window(lab) {
            effects.push(Effect::Notify(lab.lang().lesson().blocked.into()));
        }
    }

    /// Ends the presentation in both windows.
    pub(super) fn end(&mut self, lab: &mut Lab) {
        self.send(&SyncMessage::Bye);
        self.leave(lab);
    }

    /// Sends a message to the other window, if there is one.
    pub(super) fn send(&self, message: &SyncMessage) {
        if let Some(peer) = self.peer.as_ref() {
            peer.send(message);
        }
    }

    /// Returns this window to standalone mode. The presenter window also closes, which browsers allow because a script opened it.
    fn leave(&mut self, lab: &mut Lab) {
        Store::Tab.remove(CHANNEL_KEY);
        lab.switch_mode(Mode::Standalone);
        self.projector = Projector::default();
        let peer = self.peer.take();
        if peer.is_some_and(|peer| peer.role == Role::Presenter) {
            browser::close();
        }
    }

    /// Resets the lecture's timer.
    pub(super) fn reset_timer(&mut self) {
        if let Some(peer) = self.peer.as_mut() {
            peer.started_at_ms = Date::now();
            Store::Tab.set(STARTED_KEY, &peer.started_at_ms.to_string());
        }
    }

    /// Sends an operation that this window has performed to the other window.
    fn send_operation(&self, player: &LessonPlayer, lab: &Lab, from: Position, operation: Operation) {
        if let Some(peer) = self.peer.as_ref() {
            peer.send(&player.operation_message(lab, from, operation));
        }
    }

    /// Sends the full state to the other window.
    pub(super) fn send_state(&self, player: &LessonPlayer, lab: &mut Lab) {
        if self.peer.is_none() {
            return;
        }
        // A snapshot can't represent a position between two events of the same microsecond.
        if !lab.is_seeking() {
            lab.seek_silently(lab.player().now());
        }
        let mut snapshot = Snapshot::of(lab.player());
        snapshot.session.now = lab.destination();
        let playback = player.playback();
        let lesson = playback.map(|playback| (playback.lesson.to_json(), playback.name.clone()));
        let (beside, actions) = compared_run(lab).map(|run| (run.scenario.to_json(), run.only)).unzip();
        let beside_actions = actions.into_iter().flatten().map(|(at, action)| (at.us(), action)).collect();
        let (snapshot, progress) = (snapshot.to_text(), player.progress());
        self.send(&SyncMessage::Whole(Box::new(SyncState {
            snapshot,
            speed: speed(lab),
            lesson,
            progress,
            beside,
            beside_actions,
        })));
    }

    /// Captures the state before an effect is applied. Returns `None` outside a presentation.
    pub(super) fn baseline(&self, lab: &Lab, effect: &Effect) -> Option<Baseline> {
        self.peer.as_ref()?;
        let kind = match effect {
            Effect::StepForward(by) => EffectKind::Step(*by, true),
            Effect::StepBack(by) => EffectKind::Step(*by, false),
            Effect::Undo => EffectKind::Undo,
            Effect::Redo => EffectKind::Redo,
            Effect::Restart { .. } => EffectKind::Restart,
            Effect::Act(_) | Effect::ToggleLink(_) => EffectKind::Act,
            _ => EffectKind::Other,
        };
        let (actions_done, scenario) = (lab.player().actions_done(), lab.player().scenario().clone());
        Some(Baseline {
            from: position(lab),
            speed: speed(lab),
            actions_done,
            scenario,
            beside: compared_run(lab),
            kind,
        })
    }

    /// Sends what an effect has changed to the other window.
    pub(super) fn send_changes(&self, player: &LessonPlayer, lab: &mut Lab, baseline: Baseline) {
        let Baseline { from, speed: old_speed, actions_done, scenario, beside, kind } = baseline;
        if scenario != *lab.player().scenario() || beside != compared_run(lab) {
            return self.send_state(player, lab);
        }
        let operation = match kind {
            EffectKind::Step(by, forward) => Operation::Step { story: by == StepBy::KeyEvent, forward },
            EffectKind::Undo => Operation::Undo,
            EffectKind::Redo => Operation::Redo,
            EffectKind::Restart => Operation::Restart(lab.player().seed()),
            EffectKind::Act => {
                let new = lab.player().actions().get(actions_done..).unwrap_or_default();
                Operation::Act(new.iter().map(|(_, action)| action.clone()).collect())
            }
            EffectKind::Other if position(lab) == from && speed(lab) == old_speed => return,
            EffectKind::Other => Operation::Go(lab.player().now().us()),
        };
        self.send_operation(player, lab, from, operation);
    }

    /// Handles a message from the other window.
    pub(super) fn receive(&mut self, player: &mut LessonPlayer, lab: &mut Lab, text: &str, effects: &mut Vec<Effect>) {
        let Some(message) = SyncMessage::from_text(text) else { return };
        match message {
            SyncMessage::Hello => {
                // If both windows have just opened, the audience window's state wins.
                let has_state =
                    self.peer.as_ref().is_some_and(|peer| !peer.awaits_state || peer.role == Role::Audience);
                if has_state {
                    self.send_state(player, lab);
                    self.send(&SyncMessage::Blank(self.projector.is_blank));
                }
                if lab.is_audience() {
                    self.projector.mirror = None;
                } else {
                    self.send(&SyncMessage::Mirror(self.projector.mirror.clone()));
                }
            }
            SyncMessage::Project(projection) if lab.is_audience() => self.apply_projection(player, lab, projection),
            SyncMessage::Mirror(mirror) if lab.is_audience() => self.projector.mirror = mirror,
            SyncMessage::Project(_) | SyncMessage::Mirror(_) => {}
            SyncMessage::Blank(is_blank) => self.projector.is_blank = is_blank,
            SyncMessage::Whole(state) => self.apply_state(player, lab, *state),
            SyncMessage::Did { from, operation, speed, progress } => {
                // A window that is seeking skips the operation. The next heartbeat detects the difference.
                if !lab.is_seeking() || matches!(operation, Operation::Lesson(_)) {
                    if !lab.is_seeking() && position(lab) != from {
                        lab.seek_silently(SimTime::from_us(from.at_us));
                    }
                    Self::apply_operation(player, lab, operation);
                    set_speed(lab, speed);
                }
                player.adopt_progress(lab, progress);
            }
            SyncMessage::Beat(heartbeat) => self.receive_heartbeat(player, lab, heartbeat, effects),
            SyncMessage::Bye => self.leave(lab),
        }
    }

    fn apply_state(&mut self, player: &mut LessonPlayer, lab: &mut Lab, state: SyncState) {
        let Ok(snapshot) = Snapshot::from_text(&state.snapshot) else { return };
        if let Some(peer) = self.peer.as_mut() {
            peer.awaits_state = false;
        }
        if player.playback().is_none() && state.lesson.is_some() {
            lab.begin_lesson();
        }
        lab.resume(snapshot.session);
        if player.playback().is_some() && state.lesson.is_none() {
            lab.end_lesson();
        }
        set_speed(lab, state.speed);
        let lesson = state.lesson.and_then(|(json, name)| Playback::new(Lesson::parse(&json).ok()?, name));
        player.adopt_lesson(lab, lesson.map(|playback| playback.at(state.progress)));
        let only = state.beside_actions.into_iter().map(|(at, action)| (SimTime::from_us(at), action)).collect();
        lab.set_twin(state.beside.and_then(|json| parse(&json).ok()).map(|scenario| ComparedRun { scenario, only }));
    }

    fn apply_operation(player: &mut LessonPlayer, lab: &mut Lab, operation: Operation) {
        let change = match operation {
            Operation::Go(to) => Replay::Seek(SimTime::from_us(to)),
            Operation::Step { story, forward } => {
                let by = if story { StepBy::KeyEvent } else { StepBy::Event };
                if forward { Replay::StepForward(by) } else { Replay::StepBack(by) }
            }
            Operation::Act(actions) => Replay::Act(actions),
            Operation::Undo => Replay::Undo,
            Operation::Redo => Replay::Redo,
            Operation::Restart(seed) => Replay::Restart(seed),
            Operation::Lesson(to) => return player.go_to(lab, to),
        };
        lab.replay(change);
    }

    fn heartbeat(player: &LessonPlayer, lab: &Lab) -> Heartbeat {
        Heartbeat {
            at_us: lab.player().now().us(),
            hash: format!("{:016x}", lab.player().hash()),
            actions: lab.player().actions_done(),
            speed: speed(lab),
            step: player.step_index(),
            is_on_its_way: lab.is_seeking(),
        }
    }

    /// Sends a heartbeat, and requests the state again if the other window hasn't responded.
    pub(super) fn send_heartbeat(&mut self, player: &LessonPlayer, lab: &Lab) {
        let heartbeat = Self::heartbeat(player, lab);
        if let Some(peer) = self.peer.as_mut() {
            peer.send(&SyncMessage::Beat(heartbeat));
            if peer.awaits_state && peer.last_heartbeat().is_none() {
                peer.send(&SyncMessage::Hello);
            }
        }
        if lab.env().mode.is_presenter() {
            // A hidden window gets no frames.
            self.project(player, lab);
            self.send_projection();
        }
    }

    /// Records the other window's heartbeat. The presenter window also corrects the audience window if they have diverged.
    fn receive_heartbeat(
        &mut self,
        player: &LessonPlayer,
        lab: &mut Lab,
        theirs: Heartbeat,
        effects: &mut Vec<Effect>,
    ) {
        let mine = Self::heartbeat(player, lab);
        let Some(peer) = self.peer.as_mut() else { return };
        let correction = if peer.role == Role::Presenter && !peer.awaits_state {
            peer.monitor.compare(&mine, &theirs)
        } else {
            None
        };
        peer.received = Some((theirs, browser::now_ms()));
        match correction {
            Some(Correction::Go(to)) => self.send_operation(player, lab, position(lab), Operation::Go(to.us())),
            Some(Correction::Whole) => {
                self.send_state(player, lab);
                effects.push(Effect::Notify(lab.lang().lesson().mended.into()));
            }
            None => {}
        }
    }
}

fn compared_run(lab: &Lab) -> Option<ComparedRun> {
    lab.twin().map(Twin::snapshot)
}

/// The state before an effect is applied.
pub struct Baseline {
    from: Position,
    speed: Speed,
    actions_done: usize,
    scenario: Scenario,
    beside: Option<ComparedRun>,
    kind: EffectKind,
}

/// The effects that are sent as operations of their own. For any other, the resulting time and speed are sent.
enum EffectKind {
    Step(StepBy, bool),
    Undo,
    Redo,
    Restart,
    Act,
    Other,
}

fn set_speed(lab: &mut Lab, speed: Speed) {
    lab.set_playing(speed.playing);
    if lab.pace().slow_at_faults != speed.slow_at_faults {
        lab.toggle_slow_at_faults();
    }
    match (speed.permille, lab.pace().auto_permille) {
        (0, None) => lab.reset_speed(1_000),
        (0, Some(_)) => {}
        (permille, None) if permille == lab.pace().speed_permille => {}
        (permille, _) => lab.set_speed(permille),
    }
}

/// Returns the hash of the trace while playback is paused. The windows are in sync if they have the same.
pub fn trace_hash(lab: &Lab) -> Option<String> {
    (!lab.pace().playing && !lab.is_seeking()).then(|| format!("{:016x}", lab.player().hash()))
}
