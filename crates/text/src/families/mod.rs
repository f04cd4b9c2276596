//! The list of the families of systems, with their sentences for the log.

pub mod cluster;
pub mod kubernetes;
pub mod paper_raft;
pub mod service;

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::note::Note;

use self::cluster::{ensemble, registry};
pub(crate) use self::paper_raft::{rule as raft_rule, step_error};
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
        _ => unreachable!("it isn't a family's own"),
    }
}

/// The fixed texts of the families, for the tests that check all of them.
#[cfg(test)]
pub(crate) use self::paper_raft::board::BoardTexts;
