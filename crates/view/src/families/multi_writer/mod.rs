//! Several masters, and a leaderless store.

mod buttons;
mod cards;
mod facts;
pub(super) mod form;
pub(super) mod quorums;

use ha_lab_engine::causes::Harm;
use ha_lab_engine::explain::Situation;
use ha_lab_engine::player::Player;
use ha_lab_sim::{Event, MachineId, Micros, SimTime};
use ha_lab_systems::ha::multi_writer::Note;
use ha_lab_systems::ha::note;
use ha_lab_text::families::multi_writer::explain::Fact;
use ha_lab_text::{Lang, Names};

use super::{DataButton, Stage};
use crate::stage::View;
use crate::stage::card::{Card, Tag};

/// How long a card and the caption report what has just happened.
const RECENT_US: Micros = 8_000_000;

/// The ends of the pointers of the options that the stage offers, the most important first.
pub(super) const QUICK_SETTINGS: &[&str] =
    &["/leaderless/w", "/leaderless/r", "/conflicts", "/binlog_format", "/replica_exec_mode", "/multi_master/nodes"];

pub(super) struct Writers;

impl Stage for Writers {
    fn data_cards(&self, view: View) -> Option<Vec<Card>> {
        Some(view.player.run().layout().data.iter().filter_map(|node| cards::card(view, *node)).collect())
    }

    fn value(&self, view: View, machine: MachineId) -> Option<Tag> {
        cards::value(view, machine)
    }

    fn data_buttons(&self, player: &Player, value: &str, names: &Names, lang: Lang) -> Option<Vec<Vec<DataButton>>> {
        Some(buttons::buttons(player, value, names, lang))
    }

    fn caption(&self, player: &Player, situation: &Situation) -> Option<[[String; 2]; 2]> {
        let (names, mut data) = (Names::of_player(player), facts::of_data(player));
        // Beside a fault, there is room for one sentence.
        if !matches!(situation, Situation::Running) {
            data.truncate(1);
        }
        let system = facts::of_system(player).filter(|_| matches!(situation, Situation::Running));
        // What has become of the data matters more than that all is well.
        let is_plain = matches!(system, Some(Fact::Masters(_) | Fact::Quorums(_)));
        Some([Lang::En, Lang::Zh].map(|lang| match (&system, sentences(&data, lang, &names)) {
            (_, data) if is_plain && !data.is_empty() => [data, String::new()],
            (system, data) => [system.as_ref().map_or_default(|fact| fact.text(lang, &names)), data],
        }))
    }

    fn account(&self, player: &Player, harm: &Harm, lang: Lang) -> Option<String> {
        let facts = match harm {
            Harm::LostWrites(..) => {
                let own = harm.own_write(player).map(|write| facts::of_lost_write(player, write));
                vec![own.unwrap_or_else(|| facts::of_lost_writes(player, player.metrics_recorder().lost()))]
            }
            Harm::CopiesDiffer(..) => facts::of_difference(player),
            Harm::StaleRead(read) => facts::of_stale_read(player, read),
            _ => return None,
        };
        Some(sentences(&facts, lang, &Names::of_player(player)))
    }
}

fn sentences(facts: &[Fact], lang: Lang, names: &Names) -> String {
    facts.iter().map(|fact| fact.text(lang, names)).collect::<Vec<_>>().join(if lang == Lang::En { " " } else { "" })
}

/// Returns the nodes' key notes, each with its time and its node, the latest first.
fn notes(player: &Player) -> impl Iterator<Item = (SimTime, MachineId, Note)> {
    player.key_events().iter().rev().filter_map(|record| match record.event {
        Event::Note { machine, note: note::Note::MultiWriter(note), .. } => Some((record.at, machine, note)),
        _ => None,
    })
}
