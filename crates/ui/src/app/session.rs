//! The saved session, with which a reload continues: the run, the playback state and the view state.
//!
//! It is in the tab's storage, so each tab has its own, and a duplicated tab has a copy.

use ha_lab_engine::player::{Pace, Session};
use ha_lab_engine::scenario::{read_back, to_value};
use ha_lab_engine::snapshot::{ComparedRun, Snapshot, ViewState};
use ha_lab_sim::{Micros, SimTime};
use serde_json::Value;

use super::startup::{Restored, Start};
use super::{App, address};
use crate::browser::{self, Store, store};
use crate::core::{Effect, Event, Lab, migrations};
use crate::features::{EDITING_KEY, LESSON_KEYS};

// The storage keys.
const SESSION: &str = "session";
const SUSPENDED: &str = "left";
const BEFORE_LESSON: &str = "before-lesson";
/// The second run of a comparison. The address has it too, but not on the other pages, nor if it is too long.
const TWIN: &str = "second-run";
/// The undo history. It is written only when the tab is hidden, and any later save outdates it.
const EDITS: &str = "edits";
/// The last run of the user's own, in the storage that outlasts the tab.
const LAST_RUN: &str = "last-run";
const PACE: &str = "pace";
const VIEW_STATE: &str = "shown";
/// The session's time and the hash of its trace, which shows whether a later release simulates the same events.
const TRACE: &str = "session-trace";
/// Present if the session's system has been offered to Your systems. Earlier releases don't write it.
const LISTED: &str = "session-listed";
/// The user's choice after a panic: `1` to go back to just before it, `0` to start over.
const AFTER_PANIC: &str = "resume";

/// The field of the last run with the end of its timeline.
const EXPLORED: &str = "explored_us";

/// How far before the last saved time a run is paused after a panic.
const BEFORE_PANIC_US: Micros = 1_000_000;
/// The time between saves during playback.
const SAVE_PLAYING_MS: f64 = 2_000.0;
/// The same on a slow device, where each save drops frames. The page also saves when it is left.
const SAVE_SLOW_DEVICE_MS: f64 = 10_000.0;
/// The time between saves while paused, which is when people copy the address.
const SAVE_PAUSED_MS: f64 = 400.0;

/// Changes whenever the session needs saving: the time, the branch, the number of actions, playing or paused, and the view.
type Version = (SimTime, u32, usize, bool, ViewState);

fn version(lab: &Lab) -> Version {
    (lab.player().now(), lab.player().branch(), lab.player().actions().len(), lab.pace().playing, lab.view_state())
}

/// What was saved last, and when.
#[derive(Default)]
pub struct SavedSession {
    version: Option<Box<Version>>,
    at_ms: f64,
}

impl SavedSession {
    /// Marks the saved session as outdated.
    pub fn invalidate(&mut self) {
        self.version = None;
    }

    /// Lets the next change be saved without the usual interval.
    pub fn save_soon(&mut self) {
        self.at_ms = f64::MIN;
    }

    /// Whether the interval has passed and something has changed.
    pub fn is_due(&self, lab: &Lab) -> bool {
        let playing_ms = if lab.env().is_slow_device { SAVE_SLOW_DEVICE_MS } else { SAVE_PLAYING_MS };
        let interval_ms = if lab.pace().playing { playing_ms } else { SAVE_PAUSED_MS };
        can_save(lab) && browser::now_ms() - self.at_ms > interval_ms && self.has_changed(lab)
    }

    /// Whether a change is waiting for the interval to pass.
    pub fn is_pending(&self, lab: &Lab) -> bool {
        can_save(lab) && self.has_changed(lab)
    }

    fn has_changed(&self, lab: &Lab) -> bool {
        self.version.as_deref() != Some(&version(lab))
    }

    fn save(&mut self, lab: &Lab) {
        self.at_ms = browser::now_ms();
        self.version = Some(Box::new(version(lab)));
        let Pace { playing, speed_permille, slow_at_faults, .. } = *lab.pace();
        // 0 stands for Auto.
        let speed_permille = if lab.pace().auto_permille.is_some() { 0 } else { speed_permille };
        let Snapshot { session, hash, .. } = lab.snapshot();
        let trace = hash.filter(|_| !lab.is_seeking()).map(|hash| format!("{} {hash}", session.now.us()));
        let values = [
            (TRACE, trace.unwrap_or_default()),
            (SESSION, lab.session().to_json()),
            (LISTED, "1".to_owned()),
            (PACE, format!("{} {speed_permille} {}", u8::from(playing), u8::from(slow_at_faults))),
            (SUSPENDED, lab.suspended().map_or_else(String::new, Session::to_json)),
            (BEFORE_LESSON, lab.before_lesson().map_or_else(String::new, Session::to_json)),
            (
                TWIN,
                lab.twin().map_or_default(|twin| {
                    let ComparedRun { scenario, only } = twin.snapshot();
                    Session { actions: only, ..Session::of(scenario) }.to_json()
                }),
            ),
            (VIEW_STATE, to_value(&lab.view_state()).to_string()),
        ];
        Store::Tab.remove(EDITS);
        if !values.iter().all(|(key, value)| Store::Tab.set(key, value)) {
            // A mix of old and new values would restore a state that never existed.
            clear();
        }
    }
}

fn can_save(lab: &Lab) -> bool {
    lab.has_started() && !lab.is_embedded()
}

impl App {
    /// Saves the session, and updates the address bar.
    pub(super) fn save(&mut self) {
        if can_save(&self.lab) {
            self.session.save(&self.lab);
            self.address.replace(&self.lab);
            if store::has_failure() {
                self.lab.request_render();
            }
        }
    }

    /// Saves the session, and what is too slow to save with every change. The address stays: a reload has already read it, and
    /// would take it for a link if this tab had written a newer one.
    pub(super) fn save_all(&mut self) {
        if can_save(&self.lab) {
            self.session.save(&self.lab);
            Store::Tab.set(EDITS, &self.lab.edits_to_json());
        }
        self.save_work();
    }

    /// Saves what outlasts the tab: the user's run, and the features' documents.
    pub(super) fn save_work(&mut self) {
        if let Some(run) = self.lab.own_run().filter(|_| can_save(&self.lab)) {
            let is_current = self.lab.before_lesson().or(self.lab.suspended()).is_none();
            let mut document: Value = run.to_json().parse().unwrap_or_default();
            document[EXPLORED] = self.lab.view_state().explored_us.filter(|_| is_current).into();
            Store::Local.set(LAST_RUN, &document.to_string());
        }
        self.publish(&Event::Saving);
        store::finish_saving();
    }
}

/// Returns the saved session, if this tab has one.
pub fn load() -> Option<Start> {
    if let Some(text) = Store::Tab.get(SESSION) {
        return parse(&text);
    }
    migrations::take_shared_session(SESSION, parse)
}

fn parse(text: &str) -> Option<Start> {
    let after_panic = Store::Tab.get(AFTER_PANIC).or_else(|| Store::Local.get(AFTER_PANIC));
    Store::Tab.remove(AFTER_PANIC);
    Store::Local.remove(AFTER_PANIC);
    if after_panic.as_deref() == Some("0") {
        clear();
        Store::Local.remove(SESSION);
        return None;
    }
    let session = Session::from_json(text).ok()?;
    let hash = saved_hash(&session).filter(|_| after_panic.is_none() && session.now > SimTime::ZERO);
    let (player, mut to) = session.resume();
    let mut pace = Pace::new(player.scenario().view.speed_permille);
    if let Some([playing, speed_permille, slow_at_faults]) = Store::Tab.get(PACE).and_then(|text| numbers(&text)) {
        match speed_permille {
            0 => pace = Pace::new(1_000).or_auto(),
            _ => pace.set_speed(speed_permille),
        }
        (pace.playing, pace.slow_at_faults) = (playing == 1, slow_at_faults == 1);
    }
    if after_panic.is_some() {
        to = SimTime::from_us(to.us().saturating_sub(BEFORE_PANIC_US));
        pace.playing = false;
    }
    let suspended = stored(SUSPENDED).map(Box::new);
    // The view may be what caused the panic.
    let restored =
        view_state().filter(|_| after_panic.is_none()).map(|shown| Restored { shown, twin: twin(), is_link: false });
    Some(Start { player, to, hash, pace, suspended, restored })
}

/// Returns the hash that the trace had when the session was saved.
fn saved_hash(session: &Session) -> Option<u64> {
    if let Some(trace) = Store::Tab.get(TRACE) {
        return trace.strip_prefix(&format!("{} ", session.now.us()))?.parse().ok();
    }
    migrations::hash_in_address(session, address::last_snapshot()?)
}

fn stored(key: &str) -> Option<Session> {
    Session::from_json(&Store::Tab.get(key)?).ok()
}

/// Restores the undo history, and the way back to a run that a lesson or a link has replaced.
pub fn restore_replaced(lab: &mut Lab, is_from_link: bool) {
    if lab.is_embedded() {
        return;
    }
    if Store::Tab.get(LISTED).is_none() {
        // During a lesson or an excursion, the session is not the user's own.
        let is_lesson = LESSON_KEYS.iter().any(|key| Store::Tab.get(key).is_some());
        let own = [BEFORE_LESSON, SUSPENDED].into_iter().chain((!is_lesson).then_some(SESSION)).find_map(stored);
        if let Some(session) = own {
            lab.restored_unlisted(session);
        }
    }
    if is_from_link {
        if let Some(previous) = [BEFORE_LESSON, SUSPENDED, SESSION].into_iter().find_map(stored) {
            lab.opened_after(previous);
        }
        return;
    }
    lab.restore_edits(&Store::Tab.get(EDITS).unwrap_or_default());
    if let Some(previous) = stored(BEFORE_LESSON) {
        lab.restore_before_lesson(previous);
    }
}

/// Offers to continue the lesson or the run of the last visit, if this one has no address and no session of its own.
pub fn offer_last_run(lab: &mut Lab) {
    let is_plain = browser::hash().is_empty() && Store::Tab.get(SESSION).is_none() && !lab.is_embedded();
    let is_setting = |field: &str| ["", "lang", "theme"].contains(&field.split('=').next().unwrap_or_default());
    if !is_plain || !browser::search().split(['?', '&']).all(is_setting) {
        return;
    }
    let run = Store::Local.get(LAST_RUN).and_then(|json| {
        let shown = json.parse::<Value>().ok()?[EXPLORED].as_u64().map_or_default(timeline);
        Some(Box::new(Snapshot { session: Session::from_json(&json).ok()?, hash: None, shown }))
    });
    let t = lab.lang().own_systems();
    if Store::Local.get(EDITING_KEY).is_some() {
        lab.notify_with_button(t.has_draft, t.continue_run, Effect::Publish(Event::DraftContinued(run)));
    } else if let Some(run) = run {
        lab.notify_with_button(t.has_last_run, t.continue_run, Effect::OpenSnapshot(run, None));
    }
}

/// Returns the saved view state. An address without a fragment opens the stage, and a language in the query has priority.
fn view_state() -> Option<ViewState> {
    let shown: ViewState = read_back(&Store::Tab.get(VIEW_STATE)?).ok()?;
    if browser::hash().is_empty() {
        return shown.explored_us.map(timeline);
    }
    Some(ViewState { lang: shown.lang.filter(|_| browser::query("lang").is_none()), ..shown })
}

/// Returns the saved comparison, unless the address has no fragment.
pub fn twin() -> Option<ComparedRun> {
    let Session { scenario, actions, .. } = stored(TWIN).filter(|_| !browser::hash().is_empty())?;
    Some(ComparedRun { scenario, only: actions })
}

/// Returns a view state that has only the end of the timeline.
fn timeline(explored_us: u64) -> ViewState {
    ViewState { explored_us: Some(explored_us), ..ViewState::default() }
}

fn clear() {
    for key in [SESSION, TRACE, EDITS, PACE, SUSPENDED, BEFORE_LESSON, TWIN, VIEW_STATE] {
        Store::Tab.remove(key);
    }
}

fn numbers(text: &str) -> Option<[u32; 3]> {
    let numbers: Result<Vec<u32>, _> = text.split(' ').map(str::parse).collect();
    numbers.ok()?.try_into().ok()
}

/// Returns the sessions that this tab has saved, or that an earlier release has saved for all tabs.
pub fn all_stored() -> impl Iterator<Item = Session> {
    let shared = Store::Local.get(SESSION).and_then(|text| Session::from_json(&text).ok());
    [SESSION, SUSPENDED, BEFORE_LESSON].into_iter().filter_map(stored).chain(shared)
}

/// Whether a session has yet to be offered to Your systems.
pub fn has_unlisted() -> bool {
    Store::Tab.get(LISTED).is_none() && all_stored().next().is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_system_from_before_a_lesson_survives_a_reload_and_a_link() {
        for is_from_link in [false, true] {
            let mut lab = Lab::with_own_service();
            let own = lab.player().scenario().clone();
            lab.begin_lesson();
            lab.resume(Lab::with_builtin("crash").session());
            SavedSession::default().save(&lab);

            let mut reloaded = Lab::with_builtin("crash");
            restore_replaced(&mut reloaded, is_from_link);
            if is_from_link {
                reloaded.undo();
            } else {
                reloaded.leave_lesson();
            }
            assert_eq!(*reloaded.player().scenario(), own);
        }
    }
}
