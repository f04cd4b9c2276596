//! The lab inside another page, with `?embed` in its address. `docs/embedding.md` describes the address and the messages.
//!
//! An embedded lab stores nothing, doesn't write its address, and always starts as the embedding page requests.

mod host;

use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_text::status;
use ha_lab_view::number_input::NumberInput;
use wasm_bindgen::JsCast as _;
use web_sys::MessageEvent;
use yew::{Html, MouseEvent, html};

use self::host::Host;
use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Slot, Slots, request};
use crate::widgets::button::Button;
use crate::widgets::icons::Icon;
use crate::widgets::status::badges;

#[derive(Default)]
pub struct Embed {
    /// The snapshot to start from.
    start: Option<Snapshot>,
    /// The time at which playback pauses or loops.
    end: Option<SimTime>,
    loops: bool,
    /// The embedding page, if the address names its origin.
    host: Option<Host>,
    /// The time of the playhead at the last tick.
    last_tick: SimTime,
}

#[derive(Clone)]
pub enum Msg {
    /// A message from another window.
    Received(MessageEvent),
    Restart,
    /// Opens the current state in a new tab.
    OpenFullLab,
}

impl Feature for Embed {
    type Msg = Msg;

    fn start(&mut self, lab: &Lab, link: &Link<Msg>) {
        if !lab.is_embedded() {
            return;
        }
        self.end = browser::query("end").and_then(|text| NumberInput::TIME.read(&text)).map(SimTime::from_us);
        self.loops = browser::search().contains("loop");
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
            Msg::Received(event) => host::receive(self, lab, &event),
            Msg::Restart => self.restart(lab),
            Msg::OpenFullLab => browser::open(&lab.url()),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        match event {
            _ if !lab.is_embedded() => {}
            Event::AddressRead => {
                let default = || request::start_of(lab.player.seed(), lab.player.scenario().clone());
                self.start = Some(request::for_embed().and_then(Result::ok).unwrap_or_else(default));
                return request::query_notice(lab.lang).map(Effect::Notify).into_iter().collect();
            }
            Event::Tick { is_moving, .. } if *is_moving || lab.dirty => self.tick(lab),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        (slot == Slot::EmbedBar).then(|| bar(lab, link))
    }

    fn play_limit(&self, lab: &Lab) -> Option<SimTime> {
        self.end.filter(|end| lab.player.now() < *end)
    }
}

impl Embed {
    fn restart(&mut self, lab: &mut Lab) {
        if let Some(start) = self.start.clone() {
            self.load(lab, start);
            lab.pace.playing = true;
        }
    }

    /// Opens a snapshot and makes it the start. The language and the playback state stay as they are.
    fn load(&mut self, lab: &mut Lab, mut snapshot: Snapshot) {
        snapshot.shown.lang = None;
        self.last_tick = snapshot.session.now;
        self.start = Some(snapshot.clone());
        let was_playing = lab.pace.playing;
        lab.open_snapshot(snapshot);
        lab.pace.playing = was_playing;
    }

    /// Pauses or loops at the end, and sends the new events to the embedding page.
    fn tick(&mut self, lab: &mut Lab) {
        host::run_queued(self, lab);
        if lab.is_seeking() {
            return;
        }
        let now = lab.player.now();
        let before = std::mem::replace(&mut self.last_tick, now);
        let end = self.end.filter(|end| lab.pace.playing && before < *end && *end <= now);
        // The run can pass the end before this feature has loaded.
        if let Some(end) = end.filter(|end| *end < now) {
            lab.player.seek(end);
            lab.after_seek();
        }
        if let Some(host) = &mut self.host {
            host.report(lab, end.is_some());
        }
        // A reader who has injected a fault wants to see its result, so the run doesn't loop.
        let has_acted =
            self.start.as_ref().is_some_and(|start| start.session.actions.len() < lab.player.actions().len());
        if end.is_some() && self.loops && !has_acted {
            self.restart(lab);
        } else if end.is_some() {
            lab.pace.playing = false;
            lab.dirty = true;
        }
    }
}

fn bar(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.texts();
    let playing = lab.pace.playing;
    let (icon, title) = if playing { (Icon::Pause, t.pause) } else { (Icon::Play, t.play) };
    let recorder = lab.player.metrics_recorder();
    let availability = recorder.run_availability(lab.player.now());
    let writes = lab.player.metrics().writes;
    let full = link.clone();
    let onclick = move |event: MouseEvent| {
        event.prevent_default();
        full.emit(Msg::OpenFullLab);
    };
    html! {
        <>
            { Button { test_id: "play".into(), class: "primary play", icon: Some(icon), title, pressed: Some(playing), ..Button::default() }
                .html(&link.effects, Effect::TogglePlay) }
            { Button { test_id: "restart".into(), class: "icon", icon: Some(Icon::Restart), title: t.restart_same, ..Button::default() }
                .html(link, Msg::Restart) }
            <p class="guest-figure" title={status::texts(lab.lang).availability_help}>
                <b data-testid="availability">{ status::availability(lab.lang, availability) }</b>
                if let Some(availability) = availability { <span class="window">{ status::window(lab.lang, availability.all) }</span> }
                if writes.lost > 0 {
                    <span class="lost"><b>{ writes.lost }</b>{ " " }{ status::lost_writes(lab.lang, writes.lost, 0) }</span>
                }
                { badges(lab) }
            </p>
            <a class="button" data-testid="full" href={browser::page_url()} target="_blank" rel="noopener"
                title={t.open_full} {onclick}>
                <span>{ t.open_full }</span>{ Icon::ExternalLink.html() }
            </a>
        </>
    }
}
