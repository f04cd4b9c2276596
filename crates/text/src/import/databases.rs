//! The notes on the files of a database.

use ha_lab_import::DatabaseNote;

use crate::Lang;

pub(super) fn note(_: Lang, note: &DatabaseNote) -> String {
    match *note {}
}
