//! Looks up the source code of the function that took a node's last step.
//!
//! The simulator records where the step's note was emitted ([`Machine::turned_at`](ha_lab_sim::Machine::turned_at)),
//! and the build script embeds every function that can emit one.

use ha_lab_sim::SourceLocation;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

/// The compressed functions, each preceded by a header with its file and line number.
static COMPRESSED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/code"));
/// The maximum decompressed size in bytes.
const MAX_BYTES: usize = 2 << 20;
/// The prefix of a header line.
const HEADER_PREFIX: &str = "=== ";

/// The source code of a function.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Code {
    /// The file's path, starting with its crate's directory.
    pub file: String,
    /// The line number at which the function starts.
    pub first_line: u32,
    /// The function's lines, with common indentation removed.
    pub lines: Vec<String>,
    /// The index of the line that emitted the note.
    pub told_at: usize,
}

/// Returns the function that contains `location`, or `None` if the crate was built without those sources.
pub fn code_at(location: SourceLocation) -> Option<Code> {
    let source = String::from_utf8(decompress_to_vec_with_limit(COMPRESSED, MAX_BYTES).ok()?).ok()?;
    let path = location.file().replace('\\', "/");
    source.split(HEADER_PREFIX).find_map(|text| function(text, &path, location.line()))
}

fn function(text: &str, path: &str, line: u32) -> Option<Code> {
    let (head, text) = text.split_once('\n')?;
    let (file, first_line) = head.split_once(':')?;
    let first_line: u32 = first_line.parse().ok()?;
    let note_line = line.checked_sub(first_line)? as usize;
    let lines: Vec<&str> = text.lines().collect();
    if !path.ends_with(file) || note_line >= lines.len() {
        return None;
    }
    let indent = lines[0].len() - lines[0].trim_start().len();
    let lines = lines.into_iter().map(|line| line.get(indent..).unwrap_or_default().to_owned()).collect();
    Some(Code { file: file.to_owned(), first_line, lines, told_at: note_line })
}
