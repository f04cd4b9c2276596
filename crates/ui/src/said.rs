//! What the stage says in words: how the story begins, what is wrong, and short messages.

use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::shape::Decider;
use ha_lab_text::cluster::Deciding;
use ha_lab_text::{tale, text, unbroken};
use ha_lab_view::{Quorum, corner, tale_of, whole};
use yew::{Html, html};

use super::app::{Ask, Msg};
use super::chosen::{Wish, door};
use super::icons::Icon;
use super::lab::{Dialog, Lab};
use super::parts::Button;

/// What happened so far in this run. Until something does, how the scenario's own story begins; a button leads to all of that.
#[inline(never)]
pub fn story(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let introduction = super::parts::text(lab.lang, &lab.player.scenario().story);
    let told = tale_of(&lab.player).map(|told| tale(lab.lang, &told, &lab.names));
    let text = unbroken(told.as_deref().unwrap_or(introduction));
    if text.is_empty() {
        return html! {};
    }
    let room = if lab.is_small() { corner::corner(&lab.plan) } else { corner::corners(&lab.plan).0 };
    let (text, lines, is_whole) = if lab.narrow { (&*text, 3, false) } else { corner::beginning(&text, room) };
    let width = (!lab.narrow && lines > 0).then(|| format!("width:{}px", whole(room.w)));
    let label = if lines > 0 && told.is_none() { t.read_on } else { t.read_story };
    let title = format!("{label}: {}", t.story);
    let button = Button { test: "story".into(), class: "quiet", text: label, title: &title, ..Button::default() };
    let has_more = !introduction.is_empty() && (told.is_some() || !is_whole);
    html! {
        <aside class="story" style={width} aria-label={t.story} data-told={told.is_some().to_string()}>
            if lines > 0 { <p style={format!("-webkit-line-clamp:{lines}")}>{ super::guide::terms(lab, text) }</p> }
            if has_more { { button.html(ask, Msg::Open(Dialog::Story)) } }
        </aside>
    }
}

/// Two masters at once, and worse.
pub fn alarm(lab: &Lab, ask: &Ask) -> Html {
    if !lab.player.world().config().shape().has_roles() {
        return super::pool::alarm(lab);
    }
    let ledger = lab.player.ledger();
    let (class, text) = if ledger.split_brains().last().is_some_and(|split| split.until.is_none()) {
        ("alarm split", text!(lab.lang, split_brain_now))
    } else if ledger.dual_master() {
        ("alarm", text!(lab.lang, dual_master))
    } else if lab.whole {
        return no_majority(lab);
    } else {
        return html! {};
    };
    let text = if lab.whole {
        super::guide::terms(lab, text)
    } else {
        html! { { text } }
    };
    let has_door = lab.whole && ledger.split_brain_now().is_some();
    html! {
        <p {class} role="status">
            { Icon::Alert.html() }{ text }
            if has_door { { door(lab, ask, "why-split", Wish::SplitBrain) } }
        </p>
    }
}

/// Why nothing goes on although machines are up.
#[inline(never)]
fn no_majority(lab: &Lab) -> Html {
    let world = lab.player.world();
    let Some(quorum) = Quorum::of(world).filter(|quorum| quorum.is_lost()) else { return html! {} };
    let of = match world.config().shape().decider {
        Decider::Members => Deciding::Everything,
        Decider::Manager => Deciding::Owners,
        _ => Deciding::Promotions,
    };
    let text = ha_lab_text::cluster::no_majority(lab.lang, of, quorum.up, quorum.voters);
    // Beside the last client, where the stage has room.
    let clients = lab.plan.places.iter().filter(|place| matches!(place.part, Part::Client(_)));
    let room = lab.plan.width - clients.map(|place| place.rect.right()).fold(0.0, f64::max) - 32.0;
    let style = (!lab.narrow).then(|| format!("max-width:{}px", whole(room.clamp(130.0, 300.0))));
    html! { <p class="alarm pressure" {style} role="status" data-testid="no-majority">{ Icon::Alert.html() }{ text }</p> }
}

/// The only hint of the first visit: at the master's kill button.
pub fn hint(lab: &Lab) -> Html {
    let Some(master) = lab.master().filter(|_| lab.hint) else { return html! {} };
    let rect = lab.plan.rect(master);
    html! {
        <p class="hint" role="note" style={format!("left:{}px;top:{}px", whole(rect.x + 22.0), whole(rect.bottom()))} key="hint">
            { text!(lab.lang, hint_kill) }
        </p>
    }
}

/// A short message to the visitor.
pub fn notice(lab: &Lab, ask: &Ask) -> Html {
    match &lab.notice {
        Some(notice) => html! {
            <div class="notice" role="status" key="notice">
                <span>{ notice.clone() }</span>
                { Button { text: text!(lab.lang, dismiss), ..Button::default() }.html(ask, Msg::Dismiss) }
            </div>
        },
        None => html! {},
    }
}

/// A newer version of the page is at hand: `assets/start.js` has seen it.
pub fn renewal(lab: &Lab, ask: &Ask) -> Html {
    if lab.renewal {
        newer(lab, ask)
    } else {
        html! {}
    }
}

#[inline(never)]
fn newer(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    html! {
        <div class="notice renewal" role="status" data-testid="renewal">
            <span>{ t.new_version }</span>
            { Button { test: "renew".into(), text: t.renew, title: t.renew_explain, ..Button::default() }.html(ask, Msg::Renew) }
            { Button { text: t.later, ..Button::default() }.html(ask, Msg::Renewal(false)) }
        </div>
    }
}
