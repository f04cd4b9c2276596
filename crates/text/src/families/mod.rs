//! The list of the families of systems, with their sentences for the log.

pub mod cluster;
pub mod kubernetes;
pub mod multi_writer;
pub mod paper_raft;
pub mod service;

use ha_lab_engine::families::FamilyRule;
use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Config;
use ha_lab_systems::ha::message::{Message, Timer};
use ha_lab_systems::ha::note::Note;

use self::cluster::{ensemble, registry};
pub use self::later::install;
pub(crate) use self::later::{member_activity, member_message};
pub(crate) use self::multi_writer::labels::WriterOptions;
pub(crate) use self::paper_raft::step_error;
use crate::stage::tiers;
use crate::{Lang, Names};

/// Returns the log message for a note that has a family's own type.
pub(crate) fn note(lang: Lang, machine: MachineId, note: &Note, names: &Names) -> String {
    let actor = &names.name(lang, machine);
    match *note {
        Note::Raft(_) | Note::Zab(_) => ensemble::own_note(lang, machine, note, names),
        Note::Registry(note) => registry::note(lang, actor, &note, names),
        Note::Service(note) => tiers::note(lang, actor, note, names),
        Note::Kubernetes(note) => kubernetes::note(lang, actor, note, names),
        Note::PaperRaft(note) => paper_raft::note(lang, actor, note, names),
        Note::MultiWriter(note) => multi_writer::note(lang, actor, note, names),
        _ => unreachable!("it isn't a family's own"),
    }
}

/// Names such a timer.
pub(crate) fn timer(lang: Lang, timer: Timer) -> &'static str {
    let Timer::MultiWriter(timer) = timer else { unreachable!("it isn't a family's own") };
    multi_writer::timer(lang, timer)
}

/// Returns what a family's rule expects.
pub(crate) fn rule(lang: Lang, rule: FamilyRule) -> String {
    match rule {
        FamilyRule::PaperRaft(rule) => paper_raft::rule(lang, rule),
        FamilyRule::MultiWriter(rule) => multi_writer::rule(lang, rule),
    }
}

/// Returns the label of such a note in a sequence figure, if it has one.
pub(crate) fn figure_note(lang: Lang, note: Note, names: &Names) -> Option<String> {
    if let Note::MultiWriter(note) = note { multi_writer::figure_note(lang, note, names) } else { None }
}

/// Returns the label of the user's request or of its answer in a sequence figure, if a family has one of its own.
pub(crate) fn figure_request(lang: Lang, message: &Message, player: &Player, names: &Names) -> Option<String> {
    player.world().config().multi_writer().and_then(|_| multi_writer::figure_request(lang, message, player, names))
}

/// Returns the label of a message that has a family's own type in a sequence figure, if it has one.
pub(crate) fn figure_arrow(lang: Lang, message: &Message, config: &Config, names: &Names) -> Option<String> {
    let Message::MultiWriter(message) = message else { return None };
    multi_writer::figure_arrow(lang, message, config.multi_writer()?.conflicts(), names)
}

/// The fixed texts of the families, for the tests that check all of them.
#[cfg(test)]
pub(crate) use self::paper_raft::board::BoardTexts;

mod later {
    use ha_lab_systems::ha::message::Brief;

    use super::ensemble::{self, MemberActivity};
    use crate::{Lang, Names};

    ha_lab_systems::on_demand! {
        pub(crate) fn member_activity(lang: Lang, activity: MemberActivity, names: &Names, brief: bool) -> String = ensemble::membership;
        pub(crate) fn member_message(lang: Lang, brief: &Brief, names: &Names) -> Option<String> = ensemble::message;
    }
}
