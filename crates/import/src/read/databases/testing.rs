//! Helpers for the tests of the databases' readers.

use super::DatabaseNote;
use crate::inventory::{Inventory, Remarks};
use crate::part::Part;
use crate::report::Note;
use crate::{File, Options, read};

/// Recognizes and reads the files of one product.
pub(super) fn part(texts: &[&str]) -> Part {
    let files: Vec<_> = texts.iter().enumerate().map(|(at, text)| File::new(at.to_string(), *text)).collect();
    let inventory = Inventory::of(&files, &[]).unwrap();
    assert_eq!(inventory.sources.len(), files.len(), "every file is recognized");
    let mut parts = read::parts(&inventory, &Options::default(), &mut Remarks::default()).unwrap();
    assert_eq!(parts.len(), 1);
    parts.remove(0)
}

/// Returns the settings as `name=value@line`, with `?` for a missing value.
pub(super) fn settings(part: &Part) -> String {
    let settings = part
        .given
        .iter()
        .map(|given| format!("{}={}@{}", given.name, given.value.text().unwrap_or("?"), given.place.line));
    settings.collect::<Vec<_>>().join(" ")
}

pub(super) fn names(part: &Part) -> String {
    part.nodes.names.iter().flatten().cloned().collect::<Vec<_>>().join(" ")
}

pub(super) fn remarks(part: &Part) -> Vec<DatabaseNote> {
    part.notes
        .iter()
        .filter_map(|note| if let Note::Database(note) = note { Some(note.clone()) } else { None })
        .collect()
}
