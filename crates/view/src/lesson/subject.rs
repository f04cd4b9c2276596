//! A step's subject on the stage: what its cards say, which `halab check` verifies, and how to bring it into view.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Drawing, Text};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Config;
use ha_lab_text::{Lang, Names};

use crate::families::service::stage::GaugeChoice;
use crate::stage::card::node::Health;
use crate::stage::layout::scaling::{Zoom, fit_stage};
use crate::stage::layout::{RouterKind, StageLayout, StageOptions};
use crate::stage::{Card, View};

/// The space for the stage on a lesson's page: in a window of 1366×768, and on a phone.
pub const STAGE_SIZES: [(f64, f64); 2] = [(900.0, 500.0), (375.0, 280.0)];

/// Returns the English texts on the cards of a step's subject, for a stage of this size. A machine without a card has none.
///
/// Each machine comes with the words that its card has to show. They choose its mechanism.
pub fn texts_about(
    player: &Player,
    focus: &[(MachineId, String)],
    size: (f64, f64),
    drawing: &Drawing,
) -> Vec<Vec<String>> {
    let subject = &focus.iter().map(|(machine, _)| *machine).collect::<Vec<_>>();
    let (world, lang) = (player.world(), Lang::En);
    let config = world.config();
    let names = Names::in_scenario(player.scenario(), config);
    let options = StageOptions::of(player, &names).with_drawing(player, &names, drawing).with_open(subject).read_only();
    let (options, zoom) =
        if config.has_tiers() { (options, Zoom::ENLARGE) } else { (options.for_lesson(), Zoom::LESSON) };
    let (stage, _) = fit_stage(&config.layout, RouterKind::from(&config.router), size, &options, zoom);
    // A stored lesson may name a cluster's route as "1 → A", which the card draws as a chip.
    let names_route =
        |card: &&Card| focus.iter().any(|(machine, words)| *machine == card.machine && words.contains('→'));
    let focus = &focus.iter().map(|(machine, words)| (*machine, GaugeChoice::parse(words, &names))).collect::<Vec<_>>();
    let cards = View { focus, is_in_lesson: true, ..View::new(player, &stage, &names, lang) }.picture().cards;
    let of = |machine: &MachineId| {
        let own = cards.iter().filter(|card| card.machine == *machine);
        let routes =
            own.clone().filter(|card| !card.insets.is_empty()).filter(names_route).map(|card| card.line.clone());
        own.flat_map(|card| card.texts(&names, lang)).chain(routes).collect()
    };
    subject.iter().map(of).collect()
}

/// Returns the machines that a text names, and then a database's clients if it mentions them. A name counts only if every
/// translation has it, because "A" is also an English word.
pub fn named_machines(text: &Text, names: &Names, config: &Config) -> Vec<MachineId> {
    let is_in = |text: &str, name: &str| {
        let is_boundary =
            |letter: Option<char>| !letter.is_some_and(|letter| letter.is_ascii_alphanumeric() || letter == '-');
        text.match_indices(name).any(|(at, _)| {
            is_boundary(text[..at].chars().next_back()) && is_boundary(text[at + name.len()..].chars().next())
        })
    };
    let is_named = |machine: &MachineId| {
        let mut written =
            [(Lang::En, &text.en), (Lang::Zh, &text.zh)].into_iter().filter(|(_, text)| !text.is_empty()).peekable();
        written.peek().is_some() && written.all(|(lang, text)| is_in(text, &names.name(lang, *machine)))
    };
    let has_clients =
        !config.has_tiers() && (text.en.to_ascii_lowercase().contains("client") || text.zh.contains("客户端"));
    let clients = config.layout.clients.iter().copied().filter(|_| has_clients);
    names.machines().filter(is_named).chain(clients).collect()
}

/// Returns the y coordinate on which a stage that scrolls centers a window of this height.
///
/// The window takes in each machine that still fits: the subject, the manager's record, those that don't run, the data nodes,
/// and then the others from the bottom up.
pub fn scroll_target(player: &Player, stage: &StageLayout, subject: &[MachineId], height: f64) -> Option<f64> {
    // A card has labels on its upper and lower edge.
    const MARGINS: (f64, f64) = (14.0, 6.0);
    let mut places = stage.places.clone();
    ha_lab_systems::sort::by_key(&mut places, |place| place.rect.bottom() as u32);
    let (world, all) = (player.world(), places.iter().rev().map(|place| place.machine));
    let stopped = all.clone().filter(|machine| Health::of(world.machine(*machine).status()) != Health::Up);
    let others = world.config().layout.data.iter().copied().chain(all);
    let cards = subject.iter().copied().chain(stopped).chain(others).filter(|machine| stage.has(*machine));
    let cards = cards.map(|machine| stage.rect(machine));
    // The manager's record comes right after the first of them.
    let mut cards: Vec<_> = cards.collect();
    if let Some(frame) = &stage.manager {
        cards.insert(subject.len().max(1).min(cards.len()), frame.record);
    }
    let (top, bottom) = cards
        .into_iter()
        .map(|card| ((card.y - MARGINS.0).max(0.0), (card.bottom() + MARGINS.1).min(stage.height)))
        .reduce(|shown, card| {
            let both = (shown.0.min(card.0), shown.1.max(card.1));
            if both.1 - both.0 <= height { both } else { shown }
        })?;
    Some(f64::midpoint(top, bottom))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::read;

    use super::*;

    #[test]
    fn a_text_names_a_machine_only_with_a_whole_word_in_every_language() {
        let player = Player::new(read("database: 3").unwrap());
        let names = Names::in_scenario(player.scenario(), player.world().config());
        let named = |en: &str, zh: &str| {
            let machines =
                named_machines(&Text { en: en.to_owned(), zh: zh.to_owned() }, &names, player.world().config());
            machines.into_iter().map(|machine| names.name(Lang::En, machine)).collect::<Vec<_>>()
        };

        assert_eq!(named("A timeout promotes **B**. Can P1 tell?", "超时后提升B。P1 知道吗？"), ["B", "P1"]);
        assert_eq!(named("C's log, and P12", ""), ["C"]);
        assert_eq!(named("Which client can reach B?", "")[..2], ["B", "Clients 1"]);
        assert!(named("", "").is_empty());
    }
}
