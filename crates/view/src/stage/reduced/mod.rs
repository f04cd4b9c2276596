//! The stage with minimal cards, or with only a part of a Kubernetes cluster.
//!
//! It has a row for each tier that is left. Its cards are those of the whole stage, moved and cut down.

mod layout;
mod links;
mod plan;
#[cfg(test)]
mod tests;

use ha_lab_engine::scenario::Term;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Node;
use ha_lab_systems::ha::inspect::Role;
use ha_lab_text::data::Labels;
use ha_lab_text::export::embed;
use ha_lab_text::text;

pub(crate) use self::plan::Plan;
use super::{Card, Form, Gauge, Picture, View, database};
use crate::families::cluster::lock::Lock;
use crate::stage::card::checks::holds_vip;
use crate::stage::card::node::Health;
use crate::stage::card::text::{Badge, Icon, Tone};
use crate::stage::layout::{Placement, StageLayout};
use crate::stage::waiting::Waiting;

/// What a reduced stage has besides its machines and links.
#[derive(Clone, Debug, PartialEq)]
pub struct Reduced {
    /// The layout of all machines, which the cards are made for.
    whole: StageLayout,
}

/// The entry points, which the page fetches on demand: only lessons and embedded labs have this stage.
pub mod later {
    use ha_lab_engine::player::Player;
    use ha_lab_systems::ha::Layout;
    use ha_lab_text::Names;

    use super::{MachineId, Picture, Plan, Reduced, StageLayout, View, Waiting};
    use crate::stage::Subset;
    use crate::stage::layout::StageOptions;

    ha_lab_systems::on_demand! {
        pub(crate) fn plan(player: &Player, names: &Names, subset: &Subset) -> Plan = Plan::of;
        pub(crate) fn fit(
            layout: &Layout,
            plan: &Plan,
            options: &StageOptions,
            areas: [&[Vec<MachineId>]; 2],
            size: (f64, f64),
        ) -> (StageLayout, f64) = super::layout::fit;
        pub(crate) fn picture(view: View, reduced: &Reduced, waiting: Option<&Waiting>) -> Picture = super::picture;
    }
}

fn picture(view: View, reduced: &Reduced, waiting: Option<&Waiting>) -> Picture {
    let whole = View { stage: &reduced.whole, ..view }.bare_picture(waiting).cards;
    let card = |place: &Placement| {
        let full = whole
            .iter()
            .find(|card| card.machine == place.machine)
            .cloned()
            .unwrap_or_else(|| view.card(place.machine));
        if view.stage.is_minimal() {
            return minimal(view, &full);
        }
        let gauge = if matches!(full.gauge, Gauge::Shards(_)) { Gauge::None } else { full.gauge.clone() };
        Card { rect: place.rect, form: Form::Compact, gauge, control: None, header: None, insets: Vec::new(), ..full }
    };
    let cards = view.stage.places.iter().map(card).collect();
    Picture { cards, wires: database::wires(view, waiting), failures: Vec::new(), hubs: Vec::new(), tiers: None }
}

/// Returns a card with only the name and the role. Each of its words is a `Term`, which the author can replace.
fn minimal(view: View, full: &Card) -> Card {
    let (lang, &Card { machine, health, tone, role, .. }) = (view.lang, full);
    let of_member = |role| ha_lab_text::role(lang, role);
    let is_member = view.player.world().machine(machine).process().and_then(Node::member).is_some();
    let has_vip = holds_vip(view.player.world(), machine);
    let badge = match (health, role) {
        (Health::Down, _) => Some((Icon::Cross, text!(lang, down_word))),
        (Health::Frozen, _) => Some((Icon::Snow, text!(lang, frozen_word))),
        (Health::Starting, _) => Some((Icon::Turn, embed::starting(lang))),
        (_, "candidate" | "pre-candidate" | "looking" | "elected" | "fencing" | "promoting") => {
            Some((Icon::Ballot, text!(lang, candidate)))
        }
        (_, "leader" | "stepping-down") if is_member => Some((Icon::Crown, of_member(Role::Leader))),
        (_, "follower" | "joining" | "member") => Some((Icon::Shield, of_member(Role::Follower))),
        (_, "master" | "stepping-down") => Some((Icon::Crown, text!(lang, master))),
        (_, "standby" | "rejoining") => Some((Icon::Shield, text!(lang, standby))),
        _ if has_vip == Some(true) => Some((Icon::Crown, text!(lang, master))),
        _ => has_vip.map(|_| (Icon::Shield, text!(lang, standby))),
    };
    let card = view.card(machine);
    // Without a word for it, an icon marks a warning.
    let icon = if tone == Tone::Warn { Icon::Alert } else { card.icon };
    let (badge, tag) = (badge.map(|(sign, word)| Badge { sign, word, tone }), view.check_tag(machine));
    let vip = || Labels::of(view.player.scenario(), lang).word(Term::Vip);
    let line = if has_vip == Some(true) && health == Health::Up { vip() } else { String::new() };
    // A picture with labels has no legend for a bar that never runs out.
    let gauge = lease_share(view, machine)
        .filter(|_| health != Health::Up || !view.stage.subset.has_labels)
        .map_or(Gauge::None, |share| if health == Health::Up { Gauge::Timer(share) } else { Gauge::Waiting(share) });
    Card { icon, badge, tone, health, role, tag, line, gauge, has_kill_button: false, ..card }
}

/// Returns what is left of a machine's lease, if it holds a lock and the manager's box doesn't show that.
fn lease_share(view: View, machine: MachineId) -> Option<f64> {
    let lock = Lock::of(view.player).filter(|lock| view.stage.manager.is_none() && !lock.has_queue)?;
    lock.holder().filter(|holder| holder.machine == machine)?.lease.map(|lease| lease.share)
}
