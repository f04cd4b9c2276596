//! Playing, seeking, and the user's actions with undo and redo.

use ha_lab_engine::player::{Player, StepBy};
use ha_lab_engine::scenario::Action;
use ha_lab_engine::snapshot::ViewState;
use ha_lab_sim::SimTime;
use ha_lab_text as i18n;

use super::links::are_one_click;
use super::{Dialog, Event, Lab, step};
use crate::browser;
use ha_lab_view::data;
use ha_lab_view::playback::auto_speed::AutoSpeed;
use ha_lab_view::playback::narration::Narration;

/// The time that the engine may use in one frame.
const PLAY_BUDGET_MS: f64 = 8.0;
/// The same during a seek, when the user is waiting for the result rather than watching.
const SEEK_BUDGET_MS: f64 = 40.0;

/// The time for which the speed Auto may look ahead in one frame.
const LOOKAHEAD_BUDGET_MS: f64 = 2.0;

/// A seek that takes several frames, because the run has to be simulated up to its target.
pub(super) struct PendingSeek {
    to: SimTime,
    /// The hash that the trace must have at the target, according to a link.
    hash: Option<u64>,
    /// Whether that hash is from the tab's saved session instead.
    is_restored: bool,
    /// What to show at the target.
    pub shown: Option<Box<ViewState>>,
}

impl PendingSeek {
    /// Returns the time up to which the run is simulated: the end of the timeline, which may be after the target.
    fn end(&self) -> SimTime {
        let explored_us = self.shown.as_ref().and_then(|shown| shown.explored_us);
        explored_us.map_or(self.to, |us| SimTime::from_us(us).max(self.to))
    }
}

/// What the simulation did in a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advance {
    /// It was paused, or is still seeking.
    None,
    Played,
    /// It finished a seek.
    Arrived,
}

/// A change that another window has made to its copy of the run.
pub enum Replay {
    Seek(SimTime),
    StepForward(StepBy),
    StepBack(StepBy),
    Act(Vec<Action>),
    Undo,
    Redo,
    /// Restarts with this seed.
    Restart(u64),
}

impl Lab {
    pub fn play(&mut self) {
        self.pace.playing = true;
    }

    pub fn pause(&mut self) {
        self.pace.playing = false;
    }

    /// Plays or pauses.
    pub fn set_playing(&mut self, is_playing: bool) {
        self.pace.playing = is_playing;
    }

    /// Holds playback without pausing it while the user drags the playhead or presses a message, or releases it.
    pub fn hold_playback(&mut self, is_held: bool) {
        self.scrubbing = is_held;
    }

    /// Sets the speed, in thousandths of real time.
    pub fn set_speed(&mut self, permille: u32) {
        self.pace.set_speed(permille);
    }

    /// Sets the speed that a scenario recommends, or Auto if that is the default one.
    pub fn reset_speed(&mut self, permille: u32) {
        self.pace.set_speed(permille);
        if self.has_clients() {
            (self.pace, self.auto_speed) = (self.pace.clone().or_auto(), AutoSpeed::default());
        }
    }

    /// Returns the caption. At the speed Auto, a brief phase shares the one before it.
    pub fn narration(&self) -> Narration {
        let kept = self.auto_speed.narration().filter(|_| self.pace.playing && self.pace.auto_permille.is_some());
        kept.cloned().unwrap_or_else(|| Narration::of(&self.player))
    }

    /// Chooses the speed of this frame if that is Auto, and returns the time that the frame must not pass.
    fn choose_speed(&mut self, elapsed_us: u64) -> Option<SimTime> {
        if !self.pace.playing || self.pace.auto_permille.is_none() {
            self.auto_speed = AutoSpeed::default();
            return None;
        }
        let deadline_ms = browser::now_ms() + LOOKAHEAD_BUDGET_MS;
        let (speed, limit) =
            self.auto_speed.next_frame(&self.player, &self.names, elapsed_us, &mut || browser::now_ms() > deadline_ms);
        self.pace.auto_permille = Some(data::slow_motion_permille(&self.player).map_or(speed, |slow| slow.min(speed)));
        limit
    }

    pub fn pause_at_step(&mut self, step: ha_lab_text::playback::caption::Step) {
        if let Some(at) = ha_lab_view::playback::phases::time_of(&self.player, step) {
            self.pause();
            self.jump_to(at);
        }
    }

    pub fn speed_up(&mut self) {
        self.pace.faster();
    }

    pub fn slow_down(&mut self) {
        self.pace.slower();
    }

    pub fn toggle_slow_at_faults(&mut self) {
        self.pace.slow_at_faults ^= true;
    }

    /// Ends the timeline at this time, until the run passes it.
    pub fn end_timeline_at(&mut self, horizon: SimTime) {
        self.horizon = Some(horizon);
    }

    /// Continues a pending seek, or plays `elapsed_us` of real time, but not past `limit`.
    pub fn advance(&mut self, elapsed_us: u64, limit: Option<SimTime>) -> Advance {
        if self.lacks_interpreter() {
            return Advance::None;
        }
        let budget_ms = if self.is_seeking() { SEEK_BUDGET_MS } else { PLAY_BUDGET_MS };
        let deadline_ms = browser::now_ms() + budget_ms;
        let out_of_time = || browser::now_ms() > deadline_ms;
        if let Some(end) = self.pending_seek.as_ref().map(PendingSeek::end) {
            // A violation that no fault explains is a bug in the lab, and stops the run before the target.
            let is_stopped = |player: &Player| player.violation().is_some_and(|violation| violation.because.is_none());
            if self.player.play(end, out_of_time) < end && !is_stopped(&self.player) {
                return Advance::None;
            }
            self.finish_seek();
            return Advance::Arrived;
        }
        let now = self.player.now();
        // By hand, time passes only for the steps that are still to come, or until a lesson pauses the run.
        self.pace.playing &= !self.player.scenario().is_by_hand()
            || self.player.next_step().is_some()
            || limit.is_some_and(|limit| limit >= now);
        // The run waits while its description is open, so that the reader doesn't miss what it describes.
        let is_held = self.scrubbing || self.dialog == Some(Dialog::Description);
        let limit = limit.into_iter().chain(self.choose_speed(elapsed_us)).min();
        let wanted_us = if is_held { 0 } else { self.pace.want_us(now, elapsed_us) };
        if wanted_us == 0 {
            return Advance::None;
        }
        let until = now.after(wanted_us);
        let until = limit.map_or(until, |limit| until.min(limit).max(now));
        if (self.is_stepwise() || self.pace.auto_permille.is_some()) && data::is_following(&self.player) {
            self.pace.playing = !(data::follow(&mut self.player, until, out_of_time) && self.is_stepwise());
            self.dirty |= !self.pace.playing;
        } else if self.pace.slow_at_faults && self.player.play_to_trouble(until, out_of_time) {
            self.pace.ease(self.player.now());
        } else {
            if !self.pace.slow_at_faults {
                self.player.play(until, out_of_time);
            }
            self.pace.played(elapsed_us, wanted_us, self.player.now().since(now));
        }
        Advance::Played
    }

    /// Seeks within the time that has been simulated. Entering the past shows a notice that explains it.
    pub fn seek(&mut self, to: SimTime) {
        let was_past = self.player.now() < self.player.explored();
        self.jump_to(to);
        if !was_past && self.player.now() < self.player.explored() && !self.is_small_frame() {
            self.notify(self.lang.texts().in_the_past);
        }
    }

    /// Records whether a render takes several frames.
    pub fn set_slow_device(&mut self, is_slow: bool) {
        self.env.is_slow_device = is_slow;
    }

    /// Seeks without a notice.
    pub fn jump_to(&mut self, to: SimTime) {
        self.player.seek(to);
        self.after_seek();
    }

    /// Moves only the playhead: features get no event, and a pending seek continues.
    pub fn seek_silently(&mut self, to: SimTime) {
        self.player.seek(to);
    }

    /// Seeks to `to`, but doesn't simulate past `limit`.
    pub fn seek_up_to(&mut self, to: SimTime, limit: Option<SimTime>) {
        let explored = self.player.explored();
        let to = limit.map_or(to, |limit| to.min(limit.max(explored)));
        if to > explored { self.seek_far(to) } else { self.seek(to) }
    }

    /// Seeks to any time. The part that has not been simulated yet is simulated over the next frames.
    pub fn seek_far(&mut self, to: SimTime) {
        self.jump_to(to.min(self.player.explored()));
        if self.player.now() < to {
            self.seek_in_background(to, None);
        }
    }

    /// Simulates up to `to` over the next frames, and then compares the trace's hash with `hash`.
    pub fn seek_in_background(&mut self, to: SimTime, hash: Option<u64>) {
        self.pending_seek = Some(PendingSeek { to, hash, is_restored: false, shown: None });
        self.hint = false;
    }

    /// Like [`Self::seek_in_background`], for the tab's saved session.
    pub fn seek_to_saved(&mut self, to: SimTime, hash: Option<u64>) {
        self.pending_seek = Some(PendingSeek { to, hash, is_restored: true, shown: None });
        self.hint = false;
    }

    fn finish_seek(&mut self) {
        let Some(PendingSeek { to, hash, is_restored, shown }) = self.pending_seek.take() else { return };
        if self.player.now() > to {
            self.player.seek(to);
        }
        self.after_seek();
        // The selected node may have been added on the way.
        if let Some(shown) = &shown {
            self.restore_selection(shown);
        }
        if hash.is_some_and(|hash| hash != self.player.hash()) {
            let of_session = i18n::edit::own_systems::session_differs(self.lang);
            self.notify(if is_restored { of_session } else { self.lang.texts().link_differs });
        } else if let Some(shown) = shown {
            self.restore_highlight(&shown);
        }
    }

    /// Resets what depends on the playhead. Call it after moving the player directly.
    pub(super) fn after_seek(&mut self) {
        self.follow_machines();
        self.pending_seek = None;
        self.pace.hurry();
        self.auto_speed = AutoSpeed::default();
        self.outage = None;
        self.hint = false;
        self.events.push(Event::Seeked);
        self.dirty = true;
    }

    pub fn is_seeking(&self) -> bool {
        self.pending_seek.is_some()
    }

    /// Returns the target of the pending seek, or else the time of the playhead.
    pub fn destination(&self) -> SimTime {
        self.pending_seek.as_ref().map_or(self.player.now(), |seek| seek.to)
    }

    /// Plays from the start, with the same seed unless one is given.
    pub fn restart(&mut self, seed: Option<u64>) {
        self.player.restart(seed);
        self.after_seek();
        self.pace.playing = true;
        self.notify(self.lang.texts().restarted);
    }

    /// Applies an action at the playhead, or shows why it can't be applied.
    pub fn act(&mut self, action: Action) {
        // The second run's schedule may be numbered differently.
        let for_twin =
            (self.twin.is_some() && !matches!(action, Action::RestoreScheduled { .. })).then(|| action.clone());
        self.dismiss();
        if self.player.scenario().is_by_hand() {
            if let Err(why) = self.player.take_step(action) {
                self.notify(i18n::unable_among(self.lang, &why, &self.names));
            }
            return self.after_seek();
        }
        // A lesson's step starts paused, and a worker that joins changes nothing until it has registered.
        let joins = self.env.is_lesson && matches!(action, Action::Join { .. });
        let plays = action.is_operation() || joins || self.is_stepwise() && data::is_following(&self.player);
        match self.player.act(action) {
            Ok(acted) if acted.moved_to_redo > 0 => self.notify(i18n::moved_to_redo(self.lang, acted.moved_to_redo)),
            Ok(_) => {}
            Err(_) if for_twin.is_some_and(|action| self.act_on_twin(action)) => {}
            Err(why) => self.notify(i18n::unable_among(self.lang, &why, &self.names)),
        }
        self.pending_seek = None;
        // An embedded lab starts paused, and its reader wants to see what the action does.
        self.pace.playing |= plays || self.is_embedded();
        self.pace.ease(self.player.now());
    }

    /// Repeats another window's change. It shows no notice, and neither plays nor pauses.
    pub fn replay(&mut self, change: Replay) {
        match change {
            Replay::Seek(to) => self.player.seek(to),
            Replay::StepForward(by) => _ = step::forward(&mut self.player, by),
            Replay::StepBack(by) => step::back(&mut self.player, by),
            Replay::Act(actions) => {
                for action in actions {
                    // An action that fails here also failed in the other window. If it didn't, the trace hashes will differ.
                    let is_step =
                        self.player.scenario().is_by_hand() && !matches!(action, Action::CancelScheduled { .. });
                    let _ = if is_step { self.player.take_step(action) } else { self.player.act(action) };
                }
            }
            Replay::Undo => self.undo_actions(),
            Replay::Redo => self.redo_actions(),
            Replay::Restart(seed) => _ = self.player.restart(Some(seed)),
        }
        self.after_seek();
    }

    pub fn can_undo(&self) -> bool {
        self.player.can_undo()
            || self.has_edits()
            || self.suspended.is_some()
            || self.twin.as_ref().is_some_and(|twin| twin.has_own_actions())
    }

    /// Undoes the user's last click, and says so. Starting an excursion counts as one.
    pub fn undo(&mut self) {
        if self.undo_edit() {
            return;
        }
        if self.suspended.is_some() && !self.player.can_undo() {
            return self.end_excursion();
        }
        if !self.undo_on_twin() {
            let last = match self.player.actions() {
                [.., fault, last] if Player::is_cancellation_by(fault, last) => Some(fault),
                actions => actions.last(),
            };
            let last = last.map(|(_, action)| i18n::action_among(self.lang, action, &self.names));
            self.undo_actions();
            let nothing = self.lang.texts().nothing_to_undo;
            self.notify(last.map_or_else(|| nothing.to_owned(), |last| i18n::undone(self.lang, &last)));
        }
        self.after_seek();
    }

    /// Redoes the user's next click, and says so.
    pub fn redo(&mut self) {
        if self.redo_edit() {
            return;
        }
        let next = self.player.next_redo().map(|(_, action)| i18n::action_among(self.lang, action, &self.names));
        self.redo_actions();
        self.after_seek();
        let nothing = self.lang.texts().nothing_to_redo;
        self.notify(next.map_or_else(|| nothing.to_owned(), |next| i18n::redone(self.lang, &next)));
    }

    /// Undoes the last action, and the others from the same click.
    pub(super) fn undo_actions(&mut self) {
        if self.player.scenario().is_by_hand() {
            return self.player.undo_step();
        }
        while self.player.undo() && self.is_within_click() {}
    }

    /// Redoes the next action, and the others from the same click.
    pub(super) fn redo_actions(&mut self) {
        if self.player.scenario().is_by_hand() {
            return self.player.redo_step();
        }
        while self.player.redo() && self.is_within_click() {}
    }

    /// Whether the last action and the next one to redo come from one click.
    fn is_within_click(&self) -> bool {
        self.player.actions().last().zip(self.player.next_redo()).is_some_and(|(last, next)| are_one_click(last, next))
    }
}
