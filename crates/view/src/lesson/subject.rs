//! What the stage says about a machine, so that `halab check` can verify a step's subject.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::{Lang, Names};

use crate::database_stage::{self, Logs};
use crate::{CardFormatter, RouterKind, StageOptions, Zoom, fit_stage, service_stage};

/// The space for the stage on a lesson's page: in a window of 1366×768, and on a phone.
pub const STAGE_SIZES: [(f64, f64); 2] = [(900.0, 500.0), (375.0, 280.0)];

/// Returns the English texts on the cards of a step's subject, for a stage of this size. A machine without a card has none.
pub fn card_texts(player: &Player, subject: &[MachineId], size: (f64, f64)) -> Vec<Vec<String>> {
    let (world, lang) = (player.world(), Lang::En);
    let config = world.config();
    let names = Names::in_scenario(player.scenario(), config);
    let options = StageOptions::of(player, &names, true).with_open(subject).read_only();
    let zoom = if config.is_service() { Zoom::ENLARGE } else { Zoom::WHOLE };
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
        let picture = database_stage::Picture::of(player, &stage, formatter, false);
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
