//! Draws a node on the stage: name, role, log and buttons.

use ha_lab_engine::scenario::{Action, Target};
use ha_lab_text::{Doing, text, unbroken};
use ha_lab_view as view;
use ha_lab_view::{CardText, Cell, Density, Health, NodeView};
use yew::{Callback, Html, html};

use super::picture::{badge, flags, is_selected};
use crate::core::{Dialog, Effect, Lab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

/// The newest entries of its log, beside those of the others.
fn bar(node: &NodeView, window: &[u32]) -> Html {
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

/// What can be done to a node besides killing it.
fn other_acts(lab: &Lab, node: &NodeView, effects: &Callback<Effect>) -> Html {
    let machine = node.machine;
    let name = lab.names.heading(lab.lang, machine);
    let on_it = Target::of(&lab.player.world().config().layout, machine);
    let button = |word: &'static str, class: &'static str, action: Action| {
        Button { text: word, class, title: &format!("{word}: {name}"), ..Button::default() }
            .html(effects, Effect::Act(action))
    };
    let more = format!("{}: {name}", text!(lab.lang, more_about));
    html! {
        <>
            if lab.plan.density != Density::Chip {
                { match node.health {
                    Health::Down | Health::Starting => html! {},
                    Health::Frozen => button(text!(lab.lang, thaw), "go", Action::Thaw { on: on_it }),
                    Health::Up => button(text!(lab.lang, freeze), "", Action::Freeze { on: on_it }),
                } }
            }
            { Button { class: "menu", icon: Some(Icon::More), title: &more, ..Button::default() }
                .html(effects, Effect::Open(Dialog::Faults(machine))) }
        </>
    }
}

pub(super) fn card(lab: &Lab, node: &NodeView, window: &[u32], effects: &Callback<Effect>) -> Html {
    let machine = node.machine;
    let number = machine.number();
    let name = lab.names.heading(lab.lang, machine);
    let CardText { badge: is, line, ends: [log, right], flags: odd } = lab.speaker().node(node);
    let uneasy = matches!(node.doing, Doing::Follows { silent_us, limit_us, .. } if silent_us * 100 > limit_us * 55);
    let dense = lab.plan.density;
    let selected = is_selected(lab, machine);
    let classes = class_list(&[
        ("box node", true),
        (is.tone.word(), true),
        ("uneasy", uneasy),
        ("selected", selected),
        ("compact", dense == Density::Compact),
        ("chipped", dense == Density::Chip),
    ]);
    let layout = &lab.player.world().config().layout;
    let on_it = Target::of(layout, machine);
    let kill = if node.health == Health::Down {
        Button {
            test_id: format!("restart-{number}"),
            class: "go",
            text: text!(lab.lang, restart_node),
            title: &format!("{}: {name}", text!(lab.lang, restart_node)),
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::Restart { on: on_it }))
    } else {
        Button {
            test_id: format!("kill-{number}"),
            class: "kill",
            text: text!(lab.lang, kill),
            title: &format!("{}: {name}", text!(lab.lang, kill)),
            ..Button::default()
        }
        .html(effects, Effect::Act(Action::MachineCrash { on: on_it }))
    };
    html! {
        <article class={classes} style={position_style(lab.plan.rect(machine))} key={format!("m{machine:?}")}
            data-testid={format!("node-{number}")} data-role={node.role_word()} data-state={node.health.word()}
            aria-label={format!("{name}: {}", is.word)} onclick={on(effects, Effect::Select(machine))}>
            <div class="top">
                <button type="button" class="name" tabindex={lab.tab_index()} aria-pressed={selected.to_string()}
                    title={format!("{}: {name}", text!(lab.lang, node))}
                    onclick={on(effects, Effect::Select(machine))}>
                    <svg class="ring" width="19" height="19" viewBox="-9.5 -9.5 19 19" aria-hidden="true">
                        <circle r="7" /><circle class="run" r="7" id={lab.id(&format!("ring-{number}"))} />
                    </svg>
                    <span>{ name.clone() }</span>
                </button>
                { badge(is, 12) }
            </div>
            <p class="line">{ unbroken(&line) }</p>
            <div class="bar" aria-hidden="true">if lab.env.loaded { { bar(node, window) } }</div>
            <div class="ends"><span>{ log }</span><span>{ right }</span></div>
            <div class="acts">
                { kill }
                if lab.env.loaded { { other_acts(lab, node, effects) } }
            </div>
            { flags(odd) }
        </article>
    }
}
