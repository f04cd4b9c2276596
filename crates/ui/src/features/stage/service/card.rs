//! The compact card of a machine in a service.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_systems::ha::Part;
use ha_lab_view::service_stage::{Card, Gauge, Meter, Summary};
use ha_lab_view::{Health, whole};
use yew::{Callback, Html, html};

use super::super::card::{click, name_button};
use super::super::gauge::ballots;
use super::{has_controls, label};
use crate::core::{Effect, Lab, Menu};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Renders a card. If it has a `summary`, it stands for several machines, and a click opens it.
pub fn view(lab: &Lab, card: &Card, summary: Option<&Summary>, effects: &Callback<Effect>) -> Html {
    let (machine, number) = (card.machine, card.machine.number());
    let class = class_list(&[
        ("box node s-card", true),
        (card.tone.word(), true),
        ("collapsed", summary.is_some()),
        ("wraps", card.wraps()),
        ("long-name", card.has_long_name()),
        ("selected", lab.details() && lab.selected() == machine),
    ]);
    let gauge = match card.gauge {
        Gauge::None => html! {},
        Gauge::Bar(share, colour) => bar(String::new(), share, colour),
        Gauge::Votes(votes) => ballots(votes),
    };
    // Both are a button in the same place, so that the focus stays on it when the card opens.
    let (effect, name) = if summary.is_some() {
        let button = html! {
            <button type="button" class="s-who" id={lab.id(&Menu::Machine(machine).opener())} aria-expanded="false"
                onclick={on(effects, Effect::Select(machine))}>{ label("s-name", &card.name) }{ Icon::Down.sized(12) }</button>
        };
        (Effect::Select(machine), button)
    } else {
        (click(lab, machine), name_button(lab, machine, "s-who", effects, label("s-name", &card.name)))
    };
    html! {
        <article {class} style={position_style(card.rect)} key={number} data-testid={format!("node-{number}")} data-role={card.role}
            data-state={card.health.word()} aria-label={format!("{}: {}", card.name.text, card.line.text)}
            title={(!card.detail.is_empty()).then(|| card.detail.clone())} onclick={on(effects, effect)}>
            { name }
            { label("s-line", &card.line) }
            if let Some(summary) = summary {
                { for summary.bars.iter().map(|(rect, share, colour)| bar(position_style(*rect), *share, colour)) }
            } else if has_controls(lab) {
                { kill_button(lab, card, effects) }
            }
            { gauge }
            if !card.meters.is_empty() { { meters(&card.meters) } }
            if let Some(tag) = &card.tag { <span class="s-tag">{ tag.clone() }</span> }
            if let Some(failure) = &card.failure {
                <span class="s-failed" data-testid={format!("failed-{number}")}>{ failure.clone() }</span>
            }
        </article>
    }
}

fn bar(position: String, share: f64, colour: &str) -> Html {
    let style = format!("width:{}%;background:var({colour})", whole(100.0 * share.min(1.0)));
    html! { <div class="s-gauge" style={position} aria-hidden="true"><i {style}></i></div> }
}

fn meters(meters: &[Meter]) -> Html {
    let text = |meter: &Meter| {
        let style = format!("{};color:var({})", position_style(meter.rect), meter.ink);
        html! { <p {style}>{ label("s-reading", &meter.label) }</p> }
    };
    let areas = meters.iter().flat_map(|meter| &meter.areas);
    let areas = areas.map(|area| html! { <path d={area.d.clone()} fill={format!("var({})", area.colour)} /> });
    html! {
        <div class="s-meters">
            <svg aria-hidden="true">{ for areas }</svg>
            { for meters.iter().map(text) }
        </div>
    }
}

/// Renders Kill, or Restart if the machine is down. Clients that run have neither. An icon replaces a word that doesn't fit.
fn kill_button(lab: &Lab, card: &Card, effects: &Callback<Effect>) -> Html {
    let (t, on) = (lab.lang().texts(), Target::of(&lab.player().world().config().layout, card.machine));
    let (id, class, icon, verb, action) = match card.health {
        Health::Down => ("restart", "go", Icon::Refresh, t.restart_node, Action::Restart { on }),
        _ if matches!(lab.part(card.machine), Part::Client(_)) => return html! {},
        _ => ("kill", "kill", Icon::Power, t.kill, Action::MachineCrash { on }),
    };
    let (test_id, title) = (format!("{id}-{}", card.machine.number()), format!("{verb}: {}", card.name.text));
    let (icon, text) = if card.has_room_for(verb) { (None, verb) } else { (Some(icon), "") };
    Button { test_id, class, icon, text, title: &title, ..Button::default() }.html(effects, Effect::Act(action))
}
