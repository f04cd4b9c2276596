//! What the commands read: a file, a ready scenario, or standard input; text in the encodings that people save.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use ha_lab_engine::scenario;
use ha_lab_text::evaluate::no_table;
use ha_lab_text::{Lang, no_text};
use ha_lab_typed::{Found, table_text_of, text_of};

use super::Failure;

/// The text of a file, or with `-` of standard input, and what to call it. No more than `largest` bytes and a bit, so that a
/// wrong file does not fill the memory: whoever reads the text refuses what is longer.
pub fn read(from: &str, largest: usize) -> Result<(String, String), Failure> {
    let (bytes, name) = read_bytes(from, 2 * largest + 1)?;
    Ok((text(&bytes, &name, largest, |bytes| text_of(bytes, gb18030).map_err(|why| no_text(Lang::En, why)))?, name))
}

/// The first `most` bytes of a file, or with `-` of standard input, and what to call it.
pub fn read_bytes(from: &str, most: usize) -> Result<(Vec<u8>, String), Failure> {
    let mut bytes = Vec::new();
    let (read, name) = match from {
        "-" => (io::stdin().lock().take(most as u64).read_to_end(&mut bytes), "standard input"),
        file => (File::open(file).and_then(|file| file.take(most as u64).read_to_end(&mut bytes)), file),
    };
    read.map_err(|error| Failure::File(name.to_owned(), error))?;
    Ok((bytes, name.to_owned()))
}

/// The text of a table, in the encodings that spreadsheets save.
pub fn table_text(bytes: &[u8], name: &str, largest: usize) -> Result<String, Failure> {
    text(bytes, name, largest, |bytes| table_text_of(bytes, gb18030).map_err(|why| no_table(Lang::En, why)))
}

/// Like [`read`], where the name of a built-in scenario will do too. A file of that name comes first.
pub fn read_or_preset(from: &str, largest: usize) -> Result<(String, String), Failure> {
    match scenario::preset(from) {
        Some(preset) if !Path::new(from).exists() => Ok((preset.json.to_owned(), from.to_owned())),
        _ => read(from, largest).map_err(|failure| match failure {
            Failure::File(name, error) if error.kind() == io::ErrorKind::NotFound => Failure::Usage(format!(
                "{name}: there is no such file, and 'halab list' knows no scenario of that name."
            )),
            other => other,
        }),
    }
}

/// What was read, decoded as the page does it.
fn text(
    bytes: &[u8],
    name: &str,
    largest: usize,
    decode: impl Fn(&[u8]) -> Result<Found, String>,
) -> Result<String, Failure> {
    // In UTF-16 a letter has two bytes.
    if bytes.len() > 2 * largest {
        // It is refused for its length; what is cut may end in half a letter.
        return Ok(String::from_utf8_lossy(bytes).into_owned());
    }
    let invalid = |said: String| io::Error::new(io::ErrorKind::InvalidData, said.trim_end_matches('.').to_owned());
    let found = decode(bytes).map_err(|said| Failure::File(name.to_owned(), invalid(said)))?;
    if found.is_guessed {
        eprintln!("halab: {name} is no Unicode text; it was read as GB 18030");
    }
    Ok(found.text)
}

#[cfg(not(target_arch = "wasm32"))]
fn gb18030(bytes: &[u8]) -> Option<String> {
    let text = encoding_rs::GB18030.decode_without_bom_handling_and_without_replacement(bytes);
    text.map(std::borrow::Cow::into_owned)
}

/// Cargo builds the program with the tests for the browser; nobody runs it there.
#[cfg(target_arch = "wasm32")]
fn gb18030(_: &[u8]) -> Option<String> {
    None
}
