//! A machine's card, in each of its forms.

use ha_lab_systems::ha::Part;
use ha_lab_text::families::kubernetes;
use ha_lab_text::unbroken;
use ha_lab_view::drawing::fixed::tenths;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::export::figure::TextStyle;
use ha_lab_view::stage::card::Inset;
use ha_lab_view::stage::card::simple::name_width;
use ha_lab_view::stage::card::text::{Badge, Flag};
use ha_lab_view::stage::layout::Density;
use ha_lab_view::stage::{Card, Form, Gauge, TextBox};
use yew::{Callback, Html, html};

use super::card_buttons::{click, control_button, faults_button, kill_button, name_button};
use super::gauge;
use crate::core::{Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// The width that a card's first row needs besides the name: its padding, an icon and the badge.
const BESIDE_NAME: f64 = 122.0;
/// The width of a column that has a client's icon in its middle, and a label beside it.
const CLIENT_WITH_LABEL: f64 = 210.0;

pub fn view(lab: &Lab, card: &Card, effects: &Callback<Effect>) -> Html {
    let (is_large, width, density) = (card.form == Form::Large, name_width(&card.name), lab.plan().density);
    let has_shards = matches!(card.gauge, Gauge::Shards(_));
    let (form, content) = match card.form {
        Form::Large => ("box node card", large(lab, card, effects)),
        Form::Compact => ("box node placed", compact(lab, card, effects)),
        Form::Collapsed => ("box node placed collapsed", compact(lab, card, effects)),
        Form::Bare => ("box site", name(lab, card, Some(Icon::from(card.icon).sized(24)), effects)),
    };
    let class = class_list(&[
        (form, true),
        (card.tone.word(), true),
        ("worker", has_shards),
        ("uneasy", card.is_overdue),
        ("crowded", card.form == Form::Bare && are_clients_crowded(lab)),
        ("host", matches!(lab.part(card.machine), Part::KubernetesNode(_))),
        ("selected", lab.is_inspected(card.machine)),
        ("compact", is_large && (density == Density::Compact || density == Density::Full && has_shards)),
        ("chipped", is_large && density == Density::Chip),
        ("long", is_large && width > 2.0 && width * 15.0 + BESIDE_NAME > card.rect.w),
    ]);
    let label = match card.badge.map_or(card.line.as_str(), |badge| badge.word) {
        "" => card.name.clone(),
        state => format!("{}: {state}", card.name),
    };
    // While Details is open, a click beside the name goes to the machine's tab.
    let click = if lab.details() {
        Some(Effect::Select(card.machine))
    } else {
        is_clickable(lab, card).then(|| click(lab, card))
    };
    html! {
        <article {class} style={format!("{};--name:{}", position_style(card.rect), tenths(width))} key={card.machine.number()}
            data-testid={format!("node-{}", card.machine.number())} data-role={card.role} data-state={card.health.word()}
            data-standing={card.standing} aria-label={label} title={(!card.detail.is_empty()).then(|| card.detail.clone())}
            onclick={click.map(|effect| on(effects, effect))}>
            { content }
            { flags(card.flags) }
            if let Some(tag) = &card.tag {
                <span class="edge-tag" style={format!("color:var({})", tag.ink)}>{ unbroken(&tag.text) }</span>
            }
        </article>
    }
}

/// Whether the clients have no room for a label beside their icon, so that it takes the icon's place.
fn are_clients_crowded(lab: &Lab) -> bool {
    let columns = lab.player().run().layout().clients.len() + lab.plan().gaps().count();
    lab.plan().width < CLIENT_WITH_LABEL * columns as f64
}

/// Whether a card's name is a button. That of clients is one only while you build.
fn is_clickable(lab: &Lab, card: &Card) -> bool {
    !matches!(lab.part(card.machine), Part::Client(_)) || lab.is_building() && card.form != Form::Bare
}

fn name(lab: &Lab, card: &Card, icon: Option<Html>, effects: &Callback<Effect>) -> Html {
    let content = html! { <>{ icon }<span>{ card.name.clone() }</span></> };
    if is_clickable(lab, card) {
        name_button(lab, card, effects, content)
    } else {
        html! { <p class="name">{ content }</p> }
    }
}

fn large(lab: &Lab, card: &Card, effects: &Callback<Effect>) -> Html {
    let &Card { machine, health, .. } = card;
    let has_room = name_width(&card.name) * 19.0 + BESIDE_NAME + 56.0 < card.rect.w;
    let icon = has_room.then(|| Icon::from(card.icon).sized(16));
    html! { <>
        <div class="top">
            { name(lab, card, icon, effects) }
            { card.badge.map(badge) }
        </div>
        <p class="line">
            if let Some(value) = &card.value { <b class="value" style={format!("color:var({})", value.ink)}>{ value.text.clone() }</b> }
            { unbroken(&card.line) }
        </p>
        { gauge::view(lab, machine, &card.gauge, card.rect) }
        if card.election_timer.is_some() { { gauge::timer_bar(lab, machine) } }
        <div class="acts">
            { kill_button(lab, machine, health, true, effects) }
            { card.control.map(|control| control_button(lab, machine, health, control, effects)) }
        </div>
    </> }
}

fn compact(lab: &Lab, card: &Card, effects: &Callback<Effect>) -> Html {
    let (&Card { machine, health, .. }, parts) = (card, card.parts(lab.names(), lab.lang()));
    let place = |class: &'static str, rect: Rect, content: Html| html! { <div {class} style={position_style(rect)}>{ content }</div> };
    let text = |class: &'static str, TextBox { rect, size, wraps }, ink: &str, content: Html| {
        let style = format!("{};font-size:{}px;color:var({ink})", position_style(rect), tenths(size));
        html! { <div class={class_list(&[(class, true), ("wraps", wraps)])} {style}>{ content }</div> }
    };
    let button = |rect: Rect| {
        if card.has_kill_button {
            kill_button(lab, machine, health, rect.w > rect.h, effects)
        } else {
            faults_button(lab, machine, effects)
        }
    };
    let control = |(rect, control)| place("card-button", rect, control_button(lab, machine, health, control, effects));
    let (line_class, line_ink) =
        card.value.as_ref().map_or(("card-state", "--state"), |value| ("card-state value", value.ink));
    let ink = if let Gauge::Meter(meter) = &card.gauge { meter.ink } else { "--muted" };
    html! { <>
        { parts.icon.map(|icon| Icon::from(icon).html()) }
        { text("heading", parts.name, "--ink", name(lab, card, None, effects)) }
        { parts.badge.zip(card.badge).map(|(rect, badge)| place("badge", rect, badge.word.into())) }
        { parts.line.map(|at| text(line_class, at, line_ink, card.line.clone().into())) }
        { parts.reading.map(|at| text("card-state reading", at, ink, card.reading().to_owned().into())) }
        { parts.gauge.map(|rect| place("gauge", rect, gauge::view(lab, machine, &card.gauge, rect))) }
        { parts.control.zip(card.control).map(control) }
        { parts.button.map(|rect| place("card-button", rect, button(rect))) }
            <>{ for card.insets.iter().map(|(rect, each)| inset(lab, *rect, each, effects)) }</>
    </> }
}

/// Renders a card's badge: an icon and a label.
fn badge(badge: Badge) -> Html {
    html! { <span class="badge">{ Icon::from(badge.sign).sized(12) }<span>{ badge.word }</span></span> }
}

/// Renders a card's notes and warnings.
fn flags(flags: [Option<Flag>; 2]) -> Html {
    let flag = |Flag { word, is_bad }: Flag| {
        if is_bad {
            html! { <span class="flag bad">{ Icon::Alert.sized(11) }{ word }</span> }
        } else {
            html! { <span class="flag">{ word }</span> }
        }
    };
    html! { <>{ for flags.into_iter().flatten().map(flag) }</> }
}

pub fn inset(lab: &Lab, rect: Rect, inset: &Inset, effects: &Callback<Effect>) -> Html {
    let (class, colours, content) = match inset {
        Inset::Chip(text, ink, fill) => {
            ("badge", format!(";color:var({ink});background:var({fill})"), text.clone().into())
        }
        Inset::Row(name, value, ink) => {
            ("card-row", format!(";color:var({ink})"), html! { <><b>{ name.clone() }</b>{ value.clone() }</> })
        }
        Inset::Text(text, TextStyle { size, colour, bold, anchor }) => {
            let (size, weight) = (tenths(*size), if *bold { 650 } else { 400 });
            let style = format!(";color:var({colour});--size:{size}px;font-weight:{weight};justify-content:{anchor}");
            ("inset-text", style, text.clone().into())
        }
        Inset::Marks(marks) => ("gauge", String::new(), gauge::marks(marks, rect)),
        Inset::Button(id, text, action) => {
            let mut button = Button { test_id: (*id).to_owned(), text, ..Button::default() };
            // A sign alone doesn't say what the button does.
            let title = action.scales_to().map(|replicas| kubernetes::scale_to(lab.lang(), replicas));
            if let Some(title) = &title {
                let icon = if text == "+" { Icon::Plus } else { Icon::Minus };
                button =
                    Button { icon: Some(icon), text: "", title, disabled: action.scales_to() == Some(0), ..button };
            }
            ("card-button", String::new(), button.html(effects, Effect::Act(action.clone())))
        }
    };
    html! { <div {class} style={position_style(rect) + colours.as_str()}>{ content }</div> }
}
