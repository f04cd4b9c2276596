//! Passes the text of a file to a feature, so that a guessed encoding is never silent.

use ha_lab_typed::{Found, NoText};

use crate::core::{Effect, Link};

/// Sends the message for a file's text. Then it names a guessed encoding, which replaces the notice that the file was opened.
pub fn send<M: 'static>(
    link: &Link<M>,
    name: String,
    read: Result<Found, NoText>,
    to_msg: impl FnOnce(Result<String, NoText>) -> M,
) {
    let guessed = read.as_ref().ok().and_then(|found| found.guessed);
    link.emit(to_msg(read.map(|found| found.text)));
    if let Some(encoding) = guessed {
        link.effects.emit(Effect::ReportEncoding(name, encoding));
    }
}
