//! Draws a node on the stage: name, role, log and buttons.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_text::{NodeActivity, text, unbroken};
use ha_lab_view as view;
use ha_lab_view::{CardText, Cell, Density, Health, NodeView};
use yew::{Callback, Html, html};

use super::picture::{badge, flags};
use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// Renders the newest entries of a node's log, aligned with those of the other nodes.
fn log_bar(node: &NodeView, window: &[u32]) -> Html {
    let cells = view::cells(window, node.log).map(|cell| {
        html! { <i class={match cell {
            Cell::Committed => "",
            Cell::Pending => "pending",
            Cell::Diverged => "diverged",
            Cell::Missing => "missing",
            Cell::Empty => "empty",
        }}></i> }
    });
    html! { <>{ for cells }</> }
}

/// Renders the buttons other than kill and restart.
fn other_buttons(lab: &Lab, node: &NodeView, effects: &Callback<Effect>) -> Html {
    let machine = node.machine;
    let name = lab.names.heading(lab.lang, machine);
    let target = Target::of(&lab.player.world().config().layout, machine);
    let button = |label: &'static str, class: &'static str, action: Action| {
        Button { text: label, class, title: &format!("{label}: {name}"), ..Button::default() }
            .html(effects, Effect::Act(action))
    };
    let more = format!("{}: {name}", text!(lab.lang, more_about));
    html! {
        <>
            if lab.plan.density != Density::Chip {
                { match node.health {
                    Health::Down | Health::Starting => html! {},
                    Health::Frozen => button(text!(lab.lang, thaw), "go", Action::Thaw { on: target }),
                    Health::Up => button(text!(lab.lang, freeze), "", Action::Freeze { on: target }),
                } }
            }
            { Button { class: "menu", icon: Some(Icon::More), title: &more, ..Button::default() }
                .html(effects, Effect::Open(Dialog::Faults(machine))) }
        </>
    }
}

pub fn card(lab: &Lab, node: &NodeView, window: &[u32], effects: &Callback<Effect>) -> Html {
    let machine = node.machine;
    let number = machine.number();
    let name = lab.names.heading(lab.lang, machine);
    let CardText { badge: role_badge, line, ends: [log, right], flags: card_flags } = lab.card_formatter().node(node);
    let is_near_timeout =
        matches!(node.doing, NodeActivity::Follows { silent_us, limit_us, .. } if silent_us * 100 > limit_us * 55);
    let density = lab.plan.density;
    let selected = lab.selected == machine;
    let classes = class_list(&[
        ("box node", true),
        (role_badge.tone.word(), true),
        ("uneasy", is_near_timeout),
        ("selected", selected),
        ("compact", density == Density::Compact),
        ("chipped", density == Density::Chip),
    ]);
    let layout = &lab.player.world().config().layout;
    let target = Target::of(layout, machine);
    let kill = if node.health == Health::Down {
        Button {
            test_id: format!("restart-{number}"),
            class: "go",
            text: text!(lab.lang, restart_node),
            title: &format!("{}: {name}", text!(lab.lang, restart_node)),
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::Restart { on: target }))
    } else {
        Button {
            test_id: format!("kill-{number}"),
            class: "kill",
            text: text!(lab.lang, kill),
            title: &format!("{}: {name}", text!(lab.lang, kill)),
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::MachineCrash { on: target }))
    };
    html! {
        <article class={classes} style={position_style(lab.plan.rect(machine))} key={format!("m{machine:?}")}
            data-testid={format!("node-{number}")} data-role={node.role_word()} data-state={node.health.word()}
            aria-label={format!("{name}: {}", role_badge.word)} onclick={on(effects, Effect::Select(machine))}>
            <div class="top">
                <button type="button" class="name" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                    title={format!("{}: {name}", text!(lab.lang, node))}
                    onclick={on(effects, Effect::Select(machine))}>
                    <svg class="ring" width="19" height="19" viewBox="-9.5 -9.5 19 19" aria-hidden="true">
                        <circle r="7" /><circle class="run" r="7" id={lab.id(&format!("ring-{number}"))} />
                    </svg>
                    <span>{ name.clone() }</span>
                </button>
                { badge(role_badge, 12) }
            </div>
            <p class="line">{ unbroken(&line) }</p>
            <div class="bar" aria-hidden="true">if lab.env.loaded { { log_bar(node, window) } }</div>
            <div class="ends"><span>{ log }</span><span>{ right }</span></div>
            <div class="acts">
                { kill }
                if lab.env.loaded { { other_buttons(lab, node, effects) } }
            </div>
            { flags(card_flags) }
        </article>
    }
}
