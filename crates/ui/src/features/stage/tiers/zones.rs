//! The zones of a service, and the buttons that fail them, cut their links and move traffic.

use ha_lab_engine::scenario::Action;
use ha_lab_view::families::service::stage::{Tiers, Zone, ZoneLink};
use yew::{Callback, Html, html};

use super::{label, opener};
use crate::core::{Effect, Lab, Menu};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{class_list, position_style};

fn state(zone: &Zone) -> &'static str {
    match zone.has_majority {
        _ if zone.is_down => "down",
        Some(true) => "majority",
        Some(false) => "minority",
        None => "up",
    }
}

/// Renders the zones' boxes, and a line in each gap whose link is cut.
pub fn boxes(picture: &Tiers) -> Html {
    let zones = picture.zones.iter().map(|zone| {
        let test_id = format!("zone-{}", zone.index);
        html! { <div class="s-zone" style={position_style(zone.rect)} data-testid={test_id} data-state={state(zone)}></div> }
    });
    let cuts = picture.zone_links.iter().filter(|link| link.is_cut).filter_map(|link| link.place.gap);
    zones.chain(cuts.map(|gap| html! { <div class="s-cut" style={position_style(gap)}></div> })).collect()
}

/// Renders each zone's name and buttons, and the button of each link.
pub fn controls(lab: &Lab, picture: &Tiers, effects: &Callback<Effect>) -> Html {
    let zones = picture.zones.iter().map(|each| zone(lab, each, effects));
    zones.chain(picture.zone_links.iter().map(|each| link(lab, each, effects))).collect()
}

fn zone(lab: &Lab, zone: &Zone, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().service_stage();
    let toggle = zone.toggle.as_ref().map(|(action, title)| {
        let (class, text) = if zone.is_down { ("go", t.restore) } else { ("kill", t.fail) };
        let icon = zone.is_dense().then_some(if zone.is_down { Icon::Refresh } else { Icon::Power });
        let text = if icon.is_some() { "" } else { text };
        Button { test_id: format!("zone-down-{}", zone.index), class, icon, text, title, ..Button::default() }
            .html(effects, Effect::Act(action.clone()))
    });
    let traffic = zone.traffic.as_ref().map(|(action, title)| {
        let (test_id, pressed) =
            (format!("zone-traffic-{}", zone.index), Some(*action == Action::MoveTraffic { zone: None }));
        Button { test_id, icon: Some(Icon::Route), title, pressed, ..Button::default() }
            .html(effects, Effect::Act(action.clone()))
    });
    let name = html! { <span data-verbatim="">{ label("s-title", &zone.name) }</span> };
    let machines =
        lab.plan().service.iter().flat_map(|service| &service.zones).filter(|place| place.zone == zone.index);
    html! {
        <div class={class_list(&[("s-zone-label", true), ("in-row", zone.is_row()), ("dense", zone.is_dense())])}
            style={position_style(zone.label)} data-state={state(zone)} data-testid={format!("zone-label-{}", zone.index)}>
            { opener(lab, (Menu::Zone(zone.index), format!("zone-open-{}", zone.index)), name, effects) }
            { label("s-note", &zone.note) }
            <span class="sr">{ lab.names().list(lab.lang(), machines.flat_map(|place| place.machines.iter().copied())) }</span>
            if lab.has_controls() { <div>{ traffic }{ toggle }</div> }
        </div>
    }
}

fn link(lab: &Lab, link: &ZoneLink, effects: &Callback<Effect>) -> Html {
    let ((a, b), toggle) = (link.place.between, link.toggle.as_ref().filter(|_| lab.has_controls()));
    html! {
        <button type="button" class={class_list(&[("s-zone-link", true), ("cut", link.is_cut)])} style={position_style(link.place.button)}
            data-testid={format!("zone-link-{a}-{b}")} data-state={if link.is_cut { "cut" } else { "up" }} disabled={toggle.is_none()}
            title={toggle.map(|(_, title)| title.clone())} aria-label={toggle.map(|(_, title)| format!("{title}: {}", link.label.text))}
            onclick={toggle.map(|(action, _)| on(effects, Effect::Act(action.clone())))}>
            if toggle.is_some() { { if link.is_cut { Icon::Chain } else { Icon::Scissors }.sized(13) } }
            { label("", &link.label) }
        </button>
    }
}
