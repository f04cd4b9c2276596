//! What surrounds the cards of a service or a pool: headings, zones and the load slider.

mod slider;
mod zones;

use ha_lab_engine::scenario::Action;
use ha_lab_text::families::service::stage::metrics_tip;
use ha_lab_view::drawing::fixed::tenths;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::families::service::stage::{Heading, Label, ServiceStage, Tiers};
use yew::{Callback, Html, html};

use self::slider::LoadSlider;
use crate::core::{Effect, Lab, Menu};
use crate::widgets::button::on;
use crate::widgets::styles::{Styles, class_list, position_style};

const STYLES: &str = include_str!("../../../../../../assets/styles/service-stage.css");

fn boxes(class: &'static str, rects: &[Rect]) -> Html {
    rects.iter().map(|rect| html! { <div {class} style={position_style(*rect)}></div> }).collect()
}

/// Renders what lies below the wires.
pub fn ground(service: &ServiceStage, tiers: &Tiers) -> Html {
    html! { <><Styles css={STYLES} />{ boxes("s-region", &service.regions) }{ zones::boxes(tiers) }</> }
}

/// Renders what lies between the wires and the cards.
pub fn labels(lab: &Lab, service: &ServiceStage, tiers: &Tiers, effects: &Callback<Effect>) -> Html {
    html! { <>
        { boxes("s-bundle", &service.bundles) }
        <>{ for tiers.headings.iter().map(|each| heading(lab, each, effects)) }</>
        <LoadSlider load={tiers.load.clone()} name={lab.lang().service_stage().load} enabled={lab.has_controls()}
            effects={effects.clone()} />
        { zones::controls(lab, tiers, effects) }
        if let Some(rect) = tiers.heal.filter(|_| lab.has_controls()) {
            <button type="button" class="s-heal go" style={position_style(rect)} data-testid="heal" title={lab.lang().partition().heal_tip}
                onclick={on(effects, Effect::Act(Action::Heal))}>{ lab.lang().partition().heal }</button>
        }
    </> }
}

/// Renders a text at the size at which it fits.
fn label(class: &'static str, label: &Label) -> Html {
    html! { <span {class} style={format!("font-size:{}px", tenths(label.size))}>{ label.text.clone() }</span> }
}

/// Renders a name on the stage. While you build, it is a button that opens this menu.
fn opener(lab: &Lab, (menu, test_id): (Menu, String), content: Html, effects: &Callback<Effect>) -> Html {
    if !lab.is_building() {
        return html! { <p>{ content }</p> };
    }
    // The database has two headings, and its menu opens at the first.
    let id = (!test_id.ends_with("failover")).then(|| menu.opener());
    html! {
        <button type="button" class="s-open" {id} data-testid={test_id} title={lab.lang().build().configure}
            aria-expanded={(lab.menu() == Some(menu)).to_string()} onclick={on(effects, Effect::ToggleMenu(menu))}>{ content }</button>
    }
}

fn heading(lab: &Lab, heading: &Heading, effects: &Callback<Effect>) -> Html {
    let name = html! { <>{ label("s-title", &heading.title) }{ label("s-subtitle", &heading.subtitle) }</> };
    html! {
        <div class={class_list(&[("s-tier", true), ("in-row", heading.is_row()), ("failing", heading.is_failing)])}
            style={position_style(heading.rect)}
            key={heading.id} data-testid={format!("tier-{}", heading.id)}>
            { opener(lab, (Menu::Tier(heading.tier), format!("tier-open-{}", heading.id)), name, effects) }
            <p title={metrics_tip(lab.lang())}>{ label("s-metrics", &heading.metrics) }</p>
        </div>
    }
}
