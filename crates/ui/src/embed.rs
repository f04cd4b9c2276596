//! The lab as a guest in another page: `?embed` in its address. `docs/embedding.md` describes the address and the messages.
//!
//! What always holds: a guest keeps nothing between visits, writes no address and begins as its host asks; while nobody can see
//! it, it stands still (`assets/start.js` finds that out); in a small frame the whole system is shown, however small.

mod host;

use ha_lab_engine::moment::Moment;
use ha_lab_sim::SimTime;
use ha_lab_text::{live, percent};
use ha_lab_view::entry::Entry;
use host::Host;
use web_sys::MessageEvent;
use yew::{Html, MouseEvent, html};

use super::app::{Ask, Msg};
use super::icons::Icon;
use super::lab::{Lab, asked_for};
use super::parts::Button;
use super::{browser, stage};

/// Height of the bar below a small stage, as main.css has it.
pub const BAR: f64 = 48.0;

/// What a guest has behind it when it is first seen, in microseconds: messages are on their way, and something was measured.
const FIRST_LOOK: u64 = 2_000_000;

/// Where the lab is first seen: a guest stands still there.
pub fn first_look(embed: Option<&Embed>, at: SimTime) -> SimTime {
    if embed.is_some() && at == SimTime::ZERO { SimTime::from_us(FIRST_LOOK) } else { at }
}

/// Which buttons there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Controls {
    /// The whole lab.
    All,
    /// The stage, one figure, and what a first experiment needs.
    Few,
    /// The stage alone: its host has buttons of its own.
    None,
}

/// What the lab knows of being a guest.
pub struct Embed {
    /// Its buttons.
    pub controls: Controls,
    /// It begins by itself.
    pub autoplay: bool,
    /// Where it stops, or begins again.
    end: Option<SimTime>,
    loops: bool,
    /// What its host has asked for, at its beginning.
    begin: Option<Moment>,
    /// Who asks and is told; none if the address did not say.
    host: Option<Host>,
    /// Where it was when it was looked at last.
    was: SimTime,
    is_settled: bool,
}

/// Something that the page around or the bar asks for.
#[derive(Clone)]
pub enum Wish {
    /// Said by a message.
    Said(MessageEvent),
    /// From the beginning.
    Again,
    /// The same moment in a page of its own.
    Full,
}

impl Embed {
    /// None if the lab has a page of its own.
    pub fn here() -> Option<Self> {
        let controls = match browser::root().get_attribute("data-embed")?.as_str() {
            "all" => Controls::All,
            "none" => Controls::None,
            _ => Controls::Few,
        };
        Some(Self {
            controls,
            autoplay: browser::search().contains("autoplay") && !browser::matches("(prefers-reduced-motion: reduce)"),
            end: None,
            loops: false,
            begin: None,
            host: None,
            was: SimTime::ZERO,
            is_settled: false,
        })
    }

    /// The moment at which a step from `now` to `until` has to stop.
    pub fn stop(&self, now: SimTime, until: SimTime) -> SimTime {
        self.end.filter(|end| now < *end).map_or(until, |end| until.min(end))
    }
}

/// Reads the rest of what the host has asked for, and begins to listen, once the whole program is here.
#[inline(never)]
pub fn settle(lab: &mut Lab, ask: &Ask) {
    let begin = lab.asked_moment();
    lab.tell_misread();
    let Some(embed) = &mut lab.embed else { return };
    embed.begin = Some(begin);
    if std::mem::replace(&mut embed.is_settled, true) {
        return;
    }
    embed.end = asked_for("end").and_then(|text| Entry::TIME.read(&text)).map(SimTime::from_us);
    embed.loops = browser::search().contains("loop");
    embed.host = asked_for("origin").map(Host::new);
    if embed.host.is_some() {
        let ask = ask.clone();
        browser::listen("message", move |event| {
            use wasm_bindgen::JsCast as _;
            if let Ok(event) = event.dyn_into() {
                ask.emit(Msg::Embed(Wish::Said(event)));
            }
        });
    }
}

/// Does it.
#[inline(never)]
pub fn fulfil(lab: &mut Lab, wish: Wish) {
    match wish {
        Wish::Said(event) => host::hear(lab, &event),
        Wish::Again => again(lab),
        Wish::Full => browser::open(&lab.link()),
    }
}

fn again(lab: &mut Lab) {
    if let Some(begin) = lab.embed.as_ref().and_then(|embed| embed.begin.clone()) {
        begin_with(lab, begin);
        lab.pace.playing = true;
    }
}

/// Plays something else, from where it says.
fn begin_with(lab: &mut Lab, mut moment: Moment) {
    // It speaks the language of the page around.
    moment.shown.lang = None;
    let was_playing = lab.pace.playing;
    if let Some(embed) = &mut lab.embed {
        embed.was = moment.session.now;
        embed.begin = Some(moment.clone());
    }
    lab.open(moment);
    lab.pace.playing = was_playing;
}

/// After each frame: stops at the end, or begins again; and tells the host what has happened.
#[inline(never)]
pub fn turn(lab: &mut Lab) {
    host::catch_up(lab);
    let (now, is_on_its_way) = (lab.player.now(), lab.is_on_its_way());
    let Some(embed) = lab.embed.as_mut().filter(|embed| embed.is_settled && !is_on_its_way) else { return };
    let was = std::mem::replace(&mut embed.was, now);
    let end = embed.end.filter(|end| was < *end && *end <= now);
    let is_over = lab.pace.playing && end.is_some();
    // Who has done something by hand wants to see what came of it.
    let is_theirs = embed.begin.as_ref().is_some_and(|begin| begin.session.actions.len() < lab.player.actions().len());
    let loops = embed.loops && !is_theirs;
    let host = embed.host.take();
    // It may have run past it while the rest of the program was still on its way.
    if let Some(end) = end.filter(|end| is_over && *end < now) {
        lab.player.seek(end);
        lab.moved();
    }
    if let Some(mut host) = host {
        host.tell(lab, is_over);
        if let Some(embed) = &mut lab.embed {
            embed.host = Some(host);
        }
    }
    if is_over && loops {
        again(lab);
    } else if is_over {
        lab.pace.playing = false;
        lab.dirty = true;
    }
}

/// The page in a small frame.
pub fn view(lab: &Lab, controls: Controls, ask: &Ask) -> Html {
    html! {
        <div class={if controls == Controls::None { "guest bare" } else { "guest" }}>
            <header class="sr"><h1>{ super::parts::text(lab.lang, &lab.player.scenario().title) }</h1></header>
            { stage::view(lab, ask) }
            if controls == Controls::Few {
                <footer class="guest-bar" aria-busy={(!lab.whole).to_string()}>if lab.whole { { bar(lab, ask) } }</footer>
            }
            <div class="sr" role="status" aria-live="polite">{ lab.spoken.clone() }</div>
        </div>
    }
}

#[inline(never)]
fn bar(lab: &Lab, ask: &Ask) -> Html {
    let (t, f) = (lab.lang.texts(), lab.lang.figures());
    let playing = lab.pace.playing;
    let (icon, title) = if playing { (Icon::Pause, t.pause) } else { (Icon::Play, t.play) };
    let ledger = lab.player.ledger();
    let share = ledger.figures(lab.player.now()).availability.time;
    let number = share.map_or_else(|| "–".to_owned(), |share| percent(lab.lang, share.good, share.all));
    let writes = ledger.service(lab.player.now()).writes;
    let full = ask.clone();
    let onclick = move |event: MouseEvent| {
        event.prevent_default();
        full.emit(Msg::Embed(Wish::Full));
    };
    html! {
        <>
            { Button { test: "play".into(), class: "primary play", icon: Some(icon), title, pressed: Some(playing), ..Button::default() }
                .html(ask, Msg::Play) }
            { Button { test: "restart".into(), class: "icon", icon: Some(Icon::Restart), title: t.restart_same, ..Button::default() }
                .html(ask, Msg::Embed(Wish::Again)) }
            <p class="guest-figure" title={f.availability.explain}>
                <span>{ lab.lang.predict().availability }</span><b data-testid="availability">{ number }</b>
                if share.is_some() { <span class="guest-live">{ live(lab.lang, writes) }</span> }
            </p>
            <a class="button" data-testid="full" href={browser::place_of_page()} target="_blank" rel="noopener"
                title={t.open_full} {onclick}>
                <span>{ t.open_full }</span>{ Icon::Leave.html() }
            </a>
        </>
    }
}
