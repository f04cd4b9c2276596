//! The lab inside another page, with `?embed` in its address. `docs/embedding.md` describes the address and the messages.
//!
//! An embedded lab stores nothing, doesn't write its address, and shows what the embedding page requests, or else an error.

mod commands;
mod controls;
mod frame;
mod host;
mod look;
mod source;

use ha_lab_engine::families;
use ha_lab_sim::SimTime;
use ha_lab_view::export::embed;
use ha_lab_view::forms::number_input::NumberInput;
use ha_lab_view::playback::captions;
use serde_json::{Value, json};
use wasm_bindgen::JsCast as _;
use web_sys::{MessageEvent, console};
use yew::{Html, html};

use self::host::Host;
use self::source::Source;
use crate::browser;
use crate::core::{Effect, Event, Feature, Key, Lab, Link, Shortcut, Slot, Slots, request};
use crate::widgets::loading;

#[derive(Default)]
pub struct Embed {
    /// The run to start from.
    source: Option<Source>,
    /// The request that waits for the code of its system.
    postponed: Option<Request>,
    /// Why the requested run can't be shown.
    failure: Option<String>,
    /// The options of the same names.
    end: Option<SimTime>,
    loops: bool,
    autoplay: Option<bool>,
    /// The embedding page, if the address names its origin.
    host: Option<Host>,
    /// The time of the playhead in the last frame.
    last_frame: SimTime,
    /// When the captions appear, and the branch and the number of actions of the run that this is for.
    timetable: Option<((u32, usize), captions::Timetable)>,
    /// The language tag of the embedding page.
    page_language: Option<String>,
}

/// Where a run was requested.
enum Request {
    Address,
    /// A `load` command.
    Command(Value),
}

#[derive(Clone)]
pub enum Msg {
    /// A message from another window.
    Received(MessageEvent),
    Restart,
    /// Presses the author's button with this index.
    Press(usize),
    /// Sets the author's control to the value with this index.
    Choose(usize),
    /// Opens the current state in a new tab.
    OpenFullLab,
}

impl Feature for Embed {
    type Msg = Msg;

    fn start(&mut self, lab: &Lab, link: &Link<Msg>) {
        if !lab.is_embedded() {
            return;
        }
        let fields = browser::fields_of(&browser::search());
        for warning in embed::warnings(lab.lang(), &fields).into_iter().chain(request::query_notice(lab.lang())) {
            warn(&warning);
        }
        let switch = |name: &str| fields.iter().find(|(key, _)| key == name).map(|(_, value)| embed::is_on(value));
        (self.loops, self.autoplay) = (switch("loop").unwrap_or(false), switch("autoplay"));
        self.end = browser::query("end").and_then(|text| NumberInput::TIME.read(&text)).map(SimTime::from_us);
        look::apply(&browser::query);
        self.page_language = browser::query("lang");
        self.host = browser::query("origin").map(Host::new);
        if self.host.is_some() {
            let link = link.clone();
            browser::listen("message", move |event| {
                if let Ok(event) = event.dyn_into() {
                    link.emit(Msg::Received(event));
                }
            });
        }
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match msg {
            Msg::Received(event) => {
                if let Some(command) = self.host.as_ref().and_then(|host| host.command_in(&event)) {
                    commands::submit(self, lab, command);
                }
            }
            Msg::Restart => self.restart(lab),
            Msg::Press(index) => {
                let actions = lab.player().scenario().view.buttons.get(index).map(|button| button.actions.clone());
                if let Err(why) = commands::act(lab, actions.unwrap_or_default()) {
                    warn(&why);
                }
            }
            Msg::Choose(position) => {
                self.source.iter_mut().for_each(|source| source.choose(position));
                self.restart(lab);
            }
            Msg::OpenFullLab => browser::open(&lab.url()),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            _ if !lab.is_embedded() => {}
            // A lesson has opened its own run.
            Event::AddressRead if lab.keeps_schedule() => {}
            Event::AddressRead => {
                self.open_address(lab);
                return request::query_notice(lab.lang()).map(Effect::Notify).into_iter().collect();
            }
            Event::GroupLoaded if families::is_installed() => match self.postponed.take() {
                Some(Request::Address) => self.open_address(lab),
                Some(Request::Command(command)) => commands::resume(self, lab, &command),
                None => {}
            },
            _ if self.postponed.is_some() => {}
            Event::RunReplaced => self.timetable = None,
            Event::Frame { .. } => self.follow_playhead(lab),
            Event::Tick { is_moving, .. } if *is_moving || lab.dirty() => self.report(lab),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match (slot, &self.failure) {
            (Slot::Page, _) if self.postponed.is_some() => {
                Some(html! { <div class="app">{ loading::notice(lab, &link.effects) }</div> })
            }
            (Slot::Page, Some(why)) => Some(frame::failure(lab, why)),
            (Slot::Page, None) if lab.is_small_frame() => Some(frame::view(self, lab, link, slots)),
            _ => None,
        }
    }

    fn shortcut(&self, _: &Key, _: &Lab) -> Shortcut<Msg> {
        if self.failure.is_some() { Shortcut::Blocked } else { Shortcut::Unhandled }
    }

    fn play_limit(&self, lab: &Lab) -> Option<SimTime> {
        // A frame at a high speed could skip a brief caption.
        let cue = self.timetable.as_ref().and_then(|(_, timetable)| timetable.next(lab.player().now()));
        self.seek_limit(lab).into_iter().chain(cue).min()
    }

    fn seek_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.end(lab).filter(|end| lab.player().now() < *end)
    }
}

fn warn(text: &str) {
    console::warn_1(&format!("HA Lab: {text}").into());
}

impl Embed {
    /// Returns the time at which playback pauses or loops.
    fn end(&self, lab: &Lab) -> Option<SimTime> {
        self.end.or_else(|| Some(self.source.as_ref()?.plays_until?.max(embed::end(lab.player()))))
    }

    fn open_address(&mut self, lab: &mut Lab) {
        let Ok(Some(source)) = self.read(lab, &source::address_field, Request::Address) else { return };
        let is_by_hand = source.snapshot.session.scenario.is_by_hand();
        let plays = self.autoplay.unwrap_or(source.plays_until.is_some() && !is_by_hand);
        let mut snapshot = source.snapshot.clone();
        snapshot.shown.lang.take_if(|_| browser::query("lang").is_some());
        if snapshot.session.now == SimTime::ZERO && source.plays_until.is_none() && !is_by_hand {
            (snapshot.session.now, snapshot.hash) = (embed::START, None);
        }
        (self.source, self.failure, self.last_frame) = (Some(source), None, snapshot.session.now);
        lab.open_snapshot(snapshot);
        // Browsers may give no frames to a lab that is out of view, and it can still be printed.
        lab.seek_silently(lab.destination().min(embed::START));
        lab.set_playing(plays && !lab.env().reduced_motion);
        self.follow_playhead(lab);
    }

    /// Returns the run that the fields request, unless that has to wait for the code of its system. Reports errors and warnings.
    fn read(
        &mut self,
        lab: &mut Lab,
        field: &dyn Fn(&str) -> Option<String>,
        request: Request,
    ) -> Result<Option<Source>, String> {
        let source = source::read(lab.lang(), field);
        // What looks like a mistake may be one of the built-in scenarios that arrive with that code.
        let can_open = families::is_installed()
            || source.as_ref().is_ok_and(|it| it.snapshot.session.scenario.is_master_standby());
        self.postponed = (!can_open).then_some(request);
        lab.await_families(!can_open);
        if !can_open {
            return Ok(None);
        }
        let source = source.inspect_err(|why| self.fail(lab, why.clone()))?;
        for warning in &source.warnings {
            warn(warning);
        }
        Ok(Some(source))
    }

    /// Shows an error in place of the lab.
    fn fail(&mut self, lab: &mut Lab, why: String) {
        console::error_1(&format!("HA Lab: {why}").into());
        if let Some(host) = &self.host {
            host.post("failed", json!({ "why": why }));
        }
        self.failure = Some(why);
        lab.pause();
    }

    fn restart(&mut self, lab: &mut Lab) {
        if let Some(source) = self.source.clone() {
            self.load(lab, source);
            lab.play();
        }
    }

    /// Opens a run and makes it the start. The language and the playback state stay as they are.
    fn load(&mut self, lab: &mut Lab, mut source: Source) {
        source.snapshot.shown.lang = None;
        let (snapshot, was_playing) = (source.snapshot.clone(), lab.pace().playing);
        (self.source, self.failure, self.last_frame) = (Some(source), None, snapshot.session.now);
        lab.open_snapshot(snapshot);
        lab.set_playing(was_playing);
    }

    /// Sets the speed and the timeline's length, and pauses or loops at the end.
    fn follow_playhead(&mut self, lab: &mut Lab) {
        let (now, end) = (lab.player().now(), self.end(lab));
        if lab.is_small_frame() {
            let horizon = end.unwrap_or_else(|| embed::end(lab.player()));
            lab.end_timeline_at(horizon);
            let run = (lab.player().branch(), lab.player().actions_done());
            self.timetable.take_if(|(earlier, _)| *earlier != run);
            let (_, timetable) =
                self.timetable.get_or_insert_with(|| (run, captions::Timetable::of(lab.player(), horizon)));
            if let Some(source) = self.source.as_ref().filter(|source| source.plays_until.is_some()) {
                let stretch = (source.snapshot.session.now, horizon);
                let limit = timetable.speed_limit_permille(lab.player(), lab.lang(), stretch);
                lab.set_speed(embed::speed_permille(lab.player(), horizon).min(limit.unwrap_or(u32::MAX)));
            }
        }
        if lab.is_seeking() {
            return;
        }
        let before = std::mem::replace(&mut self.last_frame, now);
        let Some(end) = end.filter(|end| lab.pace().playing && before < *end && *end <= now) else { return };
        // A seek can pass the end.
        if end < now {
            lab.jump_to(end);
        }
        if let Some(host) = &mut self.host {
            host.report(lab, true);
        }
        // A reader who has injected a fault wants to see its result, so the run doesn't loop.
        let actions = self.source.as_ref().map_or(0, |source| source.snapshot.session.actions.len());
        if self.loops && lab.player().actions().len() <= actions {
            self.restart(lab);
        } else {
            lab.pause();
            lab.request_render();
        }
    }

    /// Runs the commands that were waiting, and sends the new events to the embedding page.
    fn report(&mut self, lab: &mut Lab) {
        commands::run_queued(self, lab);
        let Some(host) = &mut self.host else { return };
        host.report_height(frame::preferred_height(lab));
        if self.failure.is_none() && !lab.is_seeking() {
            host.report(lab, false);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::core::{Controls, Mode};

    /// Plays for 12 s of real time, and returns the time of the playhead and whether the run still plays.
    fn play(fields: &[(&str, &str)]) -> (u64, bool) {
        let (mut lab, mut embed) = (Lab::with_builtin("crash"), Embed::default());
        lab.switch_mode(Mode::Embedded(Controls::Few));
        embed.load(&mut lab, source::tests::source(fields).unwrap());
        for _ in 0..120 {
            lab.advance(100_000, embed.play_limit(&lab));
            embed.follow_playhead(&mut lab);
        }
        (lab.player().now().us() / 1_000_000, lab.pace().playing)
    }

    #[test]
    fn yaml_stops_at_its_end_and_a_named_scenario_plays_on() {
        assert_eq!(play(&[("yaml", r#"{ "version": 1, "until_us": 5000000 }"#)]), (5, false));
        assert_eq!(play(&[("scenario", "crash"), ("start", "55s")]), (66, true));
    }
}
