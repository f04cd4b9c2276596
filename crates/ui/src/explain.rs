//! "What is going on?": the moment in a few sentences on the stage, and the reasons of the selected machine.
//!
//! While it plays, the sentences change twice a second at most. What comes next is looked at in slices, so that no frame waits.

use ha_lab_engine::explain::{Code, Explanation, Outlook, code_at, oldest_write_of, why_not_master};
use ha_lab_engine::player::Player;
use ha_lab_sim as sim;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::explain::{explanation, guard, obstacle, waiting};
use ha_lab_text::{Dialect, Lang, Names, unbroken};
use ha_lab_view::corner::{corners, depth};
use ha_lab_view::{Plan, whole};
use yew::{Component, Context, Html, Properties, html};

use super::app::{Ask, Msg, on};
use super::browser;
use super::guide::terms;
use super::icons::Icon;
use super::lab::Lab;
use super::styles::Styles;

/// What only this needs of the style sheet.
const STYLES: &str = include_str!("../../../assets/styles/explain.css");
const CODE_STYLES: &str = include_str!("../../../assets/styles/code.css");
/// Under this name the browser remembers whether it is folded.
const KEPT: &str = "explain";
/// Real time between two tellings while it plays.
const TELL_MS: f64 = 500.0;
/// Time of one frame that goes into looking ahead.
const SLICE_MS: f64 = 3.0;
/// Less height than this is no room for sentences.
const ROOM: f64 = 90.0;

/// What the page knows of the moment that it explains.
#[derive(Default)]
pub struct Explainer {
    outlook: Option<Outlook>,
    /// The sentences, and when and for what they were made.
    sentences: Vec<String>,
    told_at: f64,
    told: Option<(u64, u64, Lang, bool)>,
    is_wanted: Wish,
}

/// Whether the visitor wants the sentences.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Wish {
    /// That has not been looked up yet.
    #[default]
    Unknown,
    /// Nobody has said so: they are shown where there is room.
    Unsaid,
    /// As was said.
    Said(bool),
}

impl Explainer {
    /// Whether the sentences are shown.
    fn is_open(&self, plan: &Plan, narrow: bool) -> bool {
        match self.is_wanted {
            Wish::Said(is_wanted) => is_wanted,
            _ => narrow || corners(plan).1.h >= ROOM,
        }
    }

    /// Finds new words if it is time; tells whether there are any. While it plays, it looks ahead anew only when it is to tell.
    fn tell(&mut self, at: f64, player: &Player, names: &Names, lang: Lang, plays: bool) -> bool {
        let start = browser::now_ms();
        let is_due = !plays || at - self.told_at >= TELL_MS;
        let known = self.outlook.take().filter(|outlook| outlook.holds_for(player));
        if known.is_none() && !is_due {
            return false;
        }
        let outlook = self.outlook.insert(known.unwrap_or_else(|| Outlook::begin(player)));
        let is_complete = outlook.look(|| browser::now_ms() - start > SLICE_MS);
        let key = (player.now().us(), player.world().events(), lang, is_complete);
        if !is_due || self.told == Some(key) {
            return false;
        }
        let sentences = explanation(lang, &Explanation::with(player, outlook), is_complete, names);
        (self.told, self.told_at) = (Some(key), at);
        std::mem::replace(&mut self.sentences, sentences) != self.sentences
    }
}

impl Lab {
    /// Finds words for the moment; tells whether there are new ones.
    #[inline(never)]
    pub fn explain(&mut self, at: f64, plays: bool) -> bool {
        let explainer = &mut self.explainer;
        if explainer.is_wanted == Wish::Unknown {
            explainer.is_wanted = browser::kept(KEPT).map_or(Wish::Unsaid, |kept| Wish::Said(kept == "1"));
        }
        let is_seen = !self.numbers && !self.is_small() && !self.is_on_its_way();
        is_seen
            && self.explainer.is_open(&self.plan, self.narrow)
            && self.explainer.tell(at, &self.player, &self.names, self.lang, plays)
    }
}

/// The visitor folds it, or unfolds it: that is remembered.
pub fn toggle(lab: &mut Lab) -> bool {
    let is_open = !lab.explainer.is_open(&lab.plan, lab.narrow);
    lab.explainer.is_wanted = Wish::Said(is_open);
    browser::keep(KEPT, if is_open { "1" } else { "0" })
}

/// The sentences in one free corner of the stage, and what is `told` in the other. Sentences that have no room come out under
/// the pointer, or with the focus.
#[inline(never)]
pub fn in_corners(lab: &Lab, told: Html, ask: &Ask) -> Html {
    let (other, room) = corners(&lab.plan);
    let is_left = room.x < other.x;
    let style = format!("width:{}px;--depth:{}px", whole(room.w), whole(depth(&lab.plan, room, ROOM)));
    html! {
        <>
            <div class={if is_left { "told on-right" } else { "told" }}>{ told }</div>
            <div class={if is_left { "corner on-left" } else { "corner" }} {style}>{ card(lab, ask) }</div>
        </>
    }
}

/// The sentences, in the free corner of the stage; at its lower edge on a phone.
#[inline(never)]
pub fn card(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.explain();
    let is_open = lab.explainer.is_open(&lab.plan, lab.narrow);
    let fold = if is_open { Icon::Down } else { Icon::Right };
    html! {
        <section class={if is_open { "moment" } else { "moment folded" }} aria-label={t.heading} data-testid="explain">
            <Styles css={STYLES} />
            <button type="button" class="quiet" data-testid="explain-fold" aria-expanded={is_open.to_string()}
                onclick={on(ask, Msg::Explain)}>
                { fold.sized(12) }{ t.heading }
            </button>
            if is_open {
                <ul>{ for lab.explainer.sentences.iter().map(|sentence| html! {
                    <li>{ terms(lab, &unbroken(sentence)) }</li>
                }) }</ul>
            }
        </section>
    }
}

/// The reasons of the selected machine: the condition behind its last step, its code, and why it is not master.
#[inline(never)]
pub fn reasons(lab: &Lab, last: Option<&Note>, code: Option<sim::Source>) -> Html {
    let t = lab.lang.explain();
    let world = lab.player.world();
    let who = lab.selected;
    let condition = last.and_then(|note| guard(lab.lang, who, note, world.config(), &lab.names.spoken_by(who)));
    let obstacle = why_not_master(world, who).map(|why| obstacle(lab.lang, who, &why, &lab.names.spoken_by(who)));
    let waits = oldest_write_of(world, &[who]).map(|write| waiting(lab.lang, &write, &lab.names));
    let is_pair = lab.names.spoken_by(who).dialect == Dialect::Pair;
    let question = if is_pair { t.why_not_master } else { t.why_not_leader };
    html! {
        <>
            if let Some(condition) = condition {
                <p class="why" data-testid="guard"><b>{ t.condition }</b>{ " " }{ terms(lab, &condition) }</p>
            }
            if let Some(obstacle) = obstacle {
                <p class="why" data-testid="why-not"><b>{ question }</b>{ " " }{ terms(lab, &obstacle) }</p>
            }
            if let Some(waits) = waits {
                <p class="why" data-testid="why-waits"><b>{ t.why_no_answer }</b>{ " " }{ terms(lab, &waits) }</p>
            }
            if let Some(place) = code {
                <Styles css={CODE_STYLES} />
                <details class="code" data-testid="code">
                    <summary>{ t.code }</summary>
                    <Source {place} explain={t.code_explain} />
                </details>
            }
        </>
    }
}

/// The function around a place in the source; unpacked once, and not with every figure that changes.
struct Source(Option<Code>);

#[derive(Clone, PartialEq, Properties)]
struct Wanted {
    place: sim::Source,
    explain: &'static str,
}

impl Component for Source {
    type Message = ();
    type Properties = Wanted;

    fn create(ctx: &Context<Self>) -> Self {
        Self(code_at(ctx.props().place))
    }

    fn changed(&mut self, ctx: &Context<Self>, before: &Wanted) -> bool {
        if before.place != ctx.props().place {
            self.0 = code_at(ctx.props().place);
        }
        *before != *ctx.props()
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Some(code) = &self.0 else { return html! {} };
        let line = |(place, line): (usize, &String)| {
            let class = if place == code.told_at { Some("told") } else { None };
            html! { <span {class}>{ line.clone() }{ "\n" }</span> }
        };
        html! {
            <>
                <p class="fine">{ format!("{} {}:{}", ctx.props().explain, code.file, code.first_line) }</p>
                <pre tabindex="0">{ for code.lines.iter().enumerate().map(line) }</pre>
            </>
        }
    }
}
