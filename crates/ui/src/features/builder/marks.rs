//! The buttons on a service's stage that add a machine, a tier or a zone.

use ha_lab_engine::scenario::Target;
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::edit::build as text;
use ha_lab_text::stage::tiers;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::edit::build::{Step, machine_to_add, tiers_to_add};
use ha_lab_view::families::service::stage::{Cell, ServiceStage};
use yew::{Html, html};

use super::Msg;
use crate::core::{Effect, Lab, Link, Menu};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::position_style;

/// What can be added to a scenario.
pub struct Additions {
    machines: Vec<Addition>,
    lacks_tier: bool,
    /// Why no zone can be added.
    zone_refusal: Option<String>,
}

/// The machine that "+" adds to a column.
struct Addition {
    /// The column's tier, and whether it holds the machines of the database's failover.
    column: (Tier, bool),
    kind: Target,
    refusal: Option<String>,
}

impl Additions {
    pub fn of(lab: &Lab) -> Self {
        let (scenario, refusal) = (lab.player().scenario(), |step: Step| step.refusal(lab.player(), lab.lang()));
        let columns = lab.plan().service.iter().flat_map(|stage| &stage.columns);
        let machines = columns.filter_map(|column| {
            let kind = machine_to_add(scenario, column.tier, column.is_failover)?;
            Some(Addition {
                column: (column.tier, column.is_failover),
                kind,
                refusal: refusal(Step::AddMachine(kind, None)),
            })
        });
        Self {
            machines: machines.collect(),
            lacks_tier: !tiers_to_add(scenario, lab.lang()).is_empty(),
            zone_refusal: refusal(Step::AddZone),
        }
    }
}

/// Renders the buttons that add a machine.
pub fn view(lab: &Lab, stage: &ServiceStage, additions: &Additions, link: &Link<Msg>) -> Html {
    let add_machine = |cell: &Cell| {
        let addition = additions.machines.iter().find(|addition| addition.column == (cell.tier, cell.is_failover))?;
        let tier = if matches!(addition.kind, Target::KubernetesNode(_)) { Tier::Kubernetes } else { cell.tier };
        let what = if cell.is_failover { addition_name(lab, addition.kind) } else { tiers::tier(lab.lang(), tier) };
        let label =
            text::add_machine(lab.lang(), what, cell.zone.map(|zone| lab.names().zone(lab.lang(), zone)).as_deref());
        let column = if cell.is_failover { "failover".to_owned() } else { format!("{:?}", cell.tier).to_lowercase() };
        let test_id = cell.zone.map_or_else(|| format!("add-{column}"), |zone| format!("add-{column}-{zone}"));
        let button = Plus { test_id, rect: cell.add, label, text: "", refusal: addition.refusal.as_deref() };
        Some(button.html(Step::AddMachine(addition.kind, cell.zone), link))
    };
    html! { <div class="build-marks">{ for stage.cells.iter().filter_map(add_machine) }</div> }
}

/// Renders "+ Tier" and "+ Zone".
pub fn tools(lab: &Lab, stage: &ServiceStage, additions: &Additions, link: &Link<Msg>) -> Html {
    let t = lab.lang().build();
    let add_zone = Plus {
        test_id: "add-zone".to_owned(),
        rect: stage.add_zone,
        label: t.add_zone.to_owned(),
        text: t.zone,
        refusal: additions.zone_refusal.as_deref(),
    };
    html! {
        <div class="build-marks">
            if additions.lacks_tier {
                <button type="button" class="plus worded" id={Menu::AddTier.opener()} data-testid="add-tier" aria-label={t.add_tier}
                    style={position_style(stage.add_tier)} aria-expanded={(lab.menu() == Some(Menu::AddTier)).to_string()}
                    onclick={on(&link.effects, Effect::ToggleMenu(Menu::AddTier))}>{ Icon::Plus.sized(12) }{ t.tier }</button>
            }
            <>{ add_zone.html(Step::AddZone, link) }</>
        </div>
    }
}

fn addition_name(lab: &Lab, kind: Target) -> &'static str {
    let options = lab.lang().options();
    if matches!(kind, Target::Sentinel(_)) { options.by_sentinels.name } else { options.members.name }
}

/// A "+" button. If its step is refused, it stays focusable and says why.
struct Plus<'a> {
    test_id: String,
    rect: Rect,
    label: String,
    text: &'static str,
    refusal: Option<&'a str>,
}

impl Plus<'_> {
    fn html(self, step: Step, link: &Link<Msg>) -> Html {
        let title = self.refusal.map_or_else(|| self.label.clone(), str::to_owned);
        html! {
            <button type="button" class={if self.text.is_empty() { "plus" } else { "plus worded" }} key={self.test_id.clone()}
                data-testid={self.test_id} style={position_style(self.rect)} aria-label={self.label} {title}
                aria-disabled={self.refusal.map(|_| "true")} onclick={on(link, Msg::Take(step))}>
                { Icon::Plus.sized(12) }{ self.text }
            </button>
        }
    }
}
