//! A step's subject on the stage: what its cards say, which `halab check` verifies, and how to bring it into view.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::{Lang, Names};

use crate::stage::database::{self, Logs};
use crate::{CardFormatter, Health, RouterKind, StageLayout, StageOptions, Zoom, fit_stage, service_stage};

/// The space for the stage on a lesson's page: in a window of 1366×768, and on a phone.
pub const STAGE_SIZES: [(f64, f64); 2] = [(900.0, 500.0), (375.0, 280.0)];

/// Returns the English texts on the cards of a step's subject, for a stage of this size. A machine without a card has none.
pub fn card_texts(player: &Player, subject: &[MachineId], size: (f64, f64)) -> Vec<Vec<String>> {
    let (world, lang) = (player.world(), Lang::En);
    let config = world.config();
    let names = Names::in_scenario(player.scenario(), config);
    let options = StageOptions::of(player, &names, true).with_open(subject).read_only();
    let zoom = if config.is_service() { Zoom::ENLARGE } else { Zoom::NONE };
    let (stage, _) = fit_stage(&config.layout, RouterKind::from(&config.router), size, &options, zoom);
    let mut texts: Vec<(MachineId, String)> = Vec::new();
    if let Some(picture) = service_stage::Picture::of(player, &stage, (&names, lang), 1_000) {
        for card in picture.cards {
            let meters = card.meters.into_iter().map(|meter| meter.label.text);
            let own = [card.name.text, card.line.text].into_iter().chain(meters).chain(card.tag);
            texts.extend(own.map(|text| (card.machine, text)));
        }
    } else {
        let formatter = CardFormatter { world, names: &names, lang, density: stage.density };
        let picture = database::Picture::of(player, &stage, formatter, false);
        for card in picture.cards(Logs::Hidden) {
            let flags = card.text.flags.into_iter().flatten().map(|flag| flag.word.to_owned());
            let own = [card.name, card.text.badge.word.to_owned(), card.text.line].into_iter().chain(flags);
            texts.extend(own.map(|text| (card.machine, text)));
        }
        for card in stage.places.iter().filter_map(|place| picture.small_card(place)) {
            texts.extend([card.name, card.line].map(|text| (card.place.machine, text)));
        }
    }
    let of = |machine: &MachineId| {
        let own = texts.iter().filter(|(on, text)| on == machine && !text.is_empty());
        own.map(|(_, text)| names.reword(lang, text).into_owned()).collect()
    };
    subject.iter().map(of).collect()
}

/// Returns the y coordinate on which a stage that scrolls centers a window of this height.
///
/// The window takes in each machine that still fits: the subject, then those that don't run, and then the others of a
/// database, starting with its data nodes.
#[doc(hidden)]
pub fn scroll_target(player: &Player, stage: &StageLayout, subject: &[MachineId], height: f64) -> Option<f64> {
    // A card has labels on its upper and lower edge.
    const MARGINS: (f64, f64) = (14.0, 6.0);
    let (world, all) = (player.world(), stage.places.iter().rev().map(|place| place.machine));
    let stopped = all.clone().filter(|machine| Health::of(world.machine(*machine).status()) != Health::Up);
    let others = world.config().layout.data.iter().copied().chain(all).filter(|_| stage.service.is_none());
    let cards = subject.iter().copied().chain(stopped).chain(others).map(|machine| stage.rect(machine));
    let (top, bottom) = cards.map(|card| (card.y - MARGINS.0, card.bottom() + MARGINS.1)).reduce(|shown, card| {
        let both = (shown.0.min(card.0), shown.1.max(card.1));
        if both.1 - both.0 <= height { both } else { shown }
    })?;
    Some(f64::midpoint(top, bottom))
}
