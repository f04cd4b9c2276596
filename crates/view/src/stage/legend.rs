//! The legend of the colors and bars on the stage's cards. The page, figures and clips all draw it.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Cards;
use ha_lab_sim::{MachineId, Micros, World};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_systems::ha::{Ha, Node};
use ha_lab_text::Lang;
use ha_lab_text::stage::legend as say;

use crate::stage::layout::StageLayout;
use crate::stage::marks::Tint;

/// The color of a queued request, and of the workers of an overloaded server.
pub(crate) const SATURATED: &str = "--warn-line";
/// The color of a busy worker.
pub(crate) const BUSY: &str = "--up";
/// The color of a queued request whose caller no longer waits.
pub(crate) const ABANDONED: &str = "--edge";

// The symbols, as path data around the origin.
const SLOTS: &str = "M-7 -4h6v8h-6zM1 -4h6v8h-6z";
const DOT: &str = "M-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0z";
const BAR: &str = "M-7 -2.5h14v5h-14z";

/// An entry of the legend.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Key {
    /// The symbol, as path data in a square of 14 around the origin.
    pub d: &'static str,
    /// Its fill, as a CSS custom property.
    pub fill: &'static str,
    /// Its outline, which may be empty.
    pub stroke: &'static str,
    /// What it means.
    pub text: String,
    /// Whether the stage shows it now. An unused key keeps its space, so that the stage doesn't change its size.
    pub is_used: bool,
}

fn key(d: &'static str, fill: &'static str, text: impl Into<String>, is_used: bool) -> Key {
    Key { d, fill, stroke: "", text: text.into(), is_used }
}

/// Returns the color of each of a server's queued requests, the oldest first.
pub(crate) fn queue_colours(world: &World<Ha>, machine: MachineId) -> Vec<&'static str> {
    let (config, machine) = (world.config(), world.machine(machine));
    let timeout_us =
        config.load_balancers().map_or(Micros::MAX, |options| options.timeout_us).min(config.clients.timeout_us);
    let Some(worker) = machine.process().and_then(Node::worker) else { return Vec::new() };
    let abandoned = worker.queued_for(machine.local(world.now()), timeout_us);
    let colour = |(index, is_retry)| match is_retry {
        _ if index < abandoned => ABANDONED,
        true => Tint::Retry.property(),
        false => SATURATED,
    };
    worker.queued_retries().enumerate().map(colour).collect()
}

/// Returns the keys of the cards in tiers, or of a database's cards, and of retries.
pub fn of_cards(player: &Player, stage: &StageLayout, lang: Lang) -> Vec<Key> {
    let (world, t) = (player.world(), say::texts(lang));
    let timer = timer(world, lang).filter(|_| stage.subset.cards != Cards::Lock);
    let mut keys: Vec<Key> = timer.map(|text| key(BAR, "--up", text, true)).into_iter().collect();
    let servers = stage.service.as_deref().map_or_default(crate::families::service::stage::ServiceStage::with_workers);
    let queued: Vec<_> = servers.iter().flat_map(|server| queue_colours(world, *server)).collect();
    // A pod shows its workers only with a label, or with a queue.
    keys.extend(
        (!servers.is_empty())
            .then(|| key(SLOTS, BUSY, t.busy, !world.config().layout.is_on_kubernetes() || !queued.is_empty())),
    );
    let has_clients = world.config().layout.clients.iter().any(|client| stage.subset.has(*client));
    if world.config().clients.attempts > 1 && has_clients && stage.subset.queue.is_none() {
        let mut clients = world.machines().filter_map(|(_, machine)| machine.process()?.client());
        let is_used = clients.any(|client| client.pending().any(|request| request.attempt > 0));
        keys.push(key(DOT, Tint::Retry.property(), t.retry, is_used || crate::stage::rates::retries(player).is_some()));
    }
    if !servers.is_empty() {
        keys.push(key(DOT, SATURATED, t.queued, queued.len() > servers.len()));
        keys.push(key(DOT, ABANDONED, t.abandoned, queued.contains(&ABANDONED)));
    }
    keys
}

/// Returns the name of the timer that a system's cards show as a bar.
fn timer(world: &World<Ha>, lang: Lang) -> Option<&'static str> {
    let config = world.config();
    match config.shape().decider {
        _ if config.layout.is_on_kubernetes() && config.layout.data.len() < 2 => Some(lang.kubernetes().grace_left),
        _ if config.layout.data.len() < 2 || config.shards() > 1 || !config.shape().has_roles() => None,
        Decider::Standby | Decider::Majority | Decider::Operator => Some(lang.edit().failure_timeout),
        Decider::Members => Some(say::texts(lang).election_timeout),
        Decider::Manager => Some(say::texts(lang).lease),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, preset};
    use ha_lab_sim::SimTime;

    use super::*;
    use crate::stage::layout::{RouterKind, StageOptions};

    fn at(name: &str, seconds: u64) -> Player {
        let mut player = Player::new(parse(preset(name).unwrap().json).unwrap());
        player.seek(SimTime::from_us(seconds * 1_000_000));
        player
    }

    fn used(keys: Vec<Key>) -> Vec<String> {
        keys.into_iter().filter(|key| key.is_used).map(|key| key.text).collect()
    }

    fn cards(player: &Player) -> Vec<String> {
        let config = player.world().config();
        let names = ha_lab_text::Names::of(config);
        let options = StageOptions::of(player, &names);
        let stage =
            StageLayout::with_options(&config.layout, RouterKind::from(&config.router), (1366.0, 500.0), &options);
        used(of_cards(player, &stage, Lang::En))
    }

    #[test]
    fn the_legend_names_only_what_the_cards_show() {
        assert_eq!(cards(&at("traffic-spike", 5)), ["Busy worker"]);
        assert_eq!(cards(&at("traffic-spike", 20))[1..], ["Queued", "Queued, client gave up"]);
        assert_eq!(cards(&at("retry-storm", 20))[2], "Retry");
        assert_eq!(cards(&at("crash", 5)), ["Failure timeout"]);
        assert_eq!(cards(&at("leader-crash", 5)), ["Election timeout"]);
        assert!(cards(&at("single-node", 5)).is_empty());
    }
}
