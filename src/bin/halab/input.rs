//! Reads files, built-in scenarios and standard input, and detects their text encoding as the page does.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use ha_lab_engine::scenario;
use ha_lab_text::{Lang, guessed_encoding, no_text};
use ha_lab_typed::{Found, NoText, max_file_bytes, text_within};
use ha_lab_view::text::evaluate::no_table;

use crate::error::Error;
use crate::language::{lang, pick, tr};

/// Returns the text of a file, or of standard input for `-`, and its name for messages.
///
/// A text of more than `limit` bytes is refused before any parser sees it, and the rest of its file isn't read.
pub fn read(path: &str, limit: usize) -> Result<(String, String), Error> {
    let (bytes, name) = read_bytes(path, max_file_bytes(limit) + 1)?;
    let text = decode(&bytes, &name, limit, no_text)?;
    Ok((text, name))
}

/// Returns the first `limit` bytes of a file, or of standard input for `-`, and its name for messages.
pub fn read_bytes(path: &str, limit: usize) -> Result<(Vec<u8>, String), Error> {
    let mut bytes = Vec::new();
    let (result, name) = match path {
        "-" => (io::stdin().lock().take(limit as u64).read_to_end(&mut bytes), pick("standard input", "标准输入")),
        file => (File::open(file).and_then(|file| file.take(limit as u64).read_to_end(&mut bytes)), file),
    };
    result.map_err(|error| Error::File(name.to_owned(), error))?;
    Ok((bytes, name.to_owned()))
}

/// Decodes a table. An error names the formats that a table can have.
pub fn table_text(bytes: &[u8], name: &str, limit: usize) -> Result<String, Error> {
    decode(bytes, name, limit, no_table)
}

/// Like [`read`], but also accepts the name of a built-in scenario. A file with that name takes precedence.
pub fn read_or_built_in(path: &str, limit: usize) -> Result<(String, String), Error> {
    match scenario::preset(path) {
        Some(built_in) if !Path::new(path).exists() => Ok((built_in.json.to_owned(), path.to_owned())),
        _ => read(path, limit).map_err(|error| match error {
            Error::File(name, error) if error.kind() == io::ErrorKind::NotFound => Error::Usage(tr!(
                "{name}: there is no such file, and 'halab list' knows no scenario of that name.",
                "{name}：没有这个文件，halab list 中也没有同名的场景。"
            )),
            Error::File(name, _) if Path::new(path).is_dir() => Error::Usage(tr!(
                "{name} is a folder, but this command needs a file. To turn a folder of configuration files into a scenario, \
                 use 'halab import'.",
                "{name} 是文件夹，而这个命令需要一个文件。如需把文件夹中的配置文件转换成场景，请使用 halab import。"
            )),
            other => other,
        }),
    }
}

fn decode(bytes: &[u8], name: &str, limit: usize, explain: fn(Lang, NoText) -> String) -> Result<String, Error> {
    let invalid =
        |message: String| io::Error::new(io::ErrorKind::InvalidData, message.trim_end_matches('.').to_owned());
    let decoded =
        text_within(bytes, limit).map_err(|why| Error::File(name.to_owned(), invalid(explain(lang(), why))))?;
    Ok(report_encoding(name, decoded))
}

/// Returns a file's text, and says on standard error if its encoding was guessed.
pub fn report_encoding(name: &str, found: Found) -> String {
    if let Some(encoding) = found.guessed {
        eprintln!("halab: {}", guessed_encoding(lang(), &name.replace(char::is_control, " "), encoding));
    }
    found.text
}
