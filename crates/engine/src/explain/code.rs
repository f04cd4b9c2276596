//! The code of a node's last step: the function that took it, from the file that was compiled.
//!
//! The program itself knows where it told of the step ([`Machine::turned_at`](crate::sim::Machine::turned_at)). `build.rs` has
//! packed the functions in which that can be.

use miniz_oxide::inflate::decompress_to_vec_with_limit;

use crate::sim::Source;

/// All functions that may be asked for, each behind a line with its file and its first line.
static PACKED: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/code"));
/// Most bytes that they unpack to.
const LONGEST: usize = 2 << 20;
/// How such a line begins.
const HEAD: &str = "=== ";

/// A function.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Code {
    /// Its file, from the folder of its crate on.
    pub file: String,
    /// The number of its first line in there.
    pub first_line: u32,
    /// Its lines, without the indentation that all of them have.
    pub lines: Vec<String>,
    /// The place in these lines where it told of the step.
    pub told_at: usize,
}

/// The function with this place in it; none in a program that was built without the sources around it.
pub fn code_at(place: Source) -> Option<Code> {
    let all = String::from_utf8(decompress_to_vec_with_limit(PACKED, LONGEST).ok()?).ok()?;
    let path = place.file().replace('\\', "/");
    all.split(HEAD).find_map(|text| function(text, &path, place.line()))
}

fn function(text: &str, path: &str, line: u32) -> Option<Code> {
    let (head, text) = text.split_once('\n')?;
    let (file, first_line) = head.split_once(':')?;
    let first_line: u32 = first_line.parse().ok()?;
    let told_at = line.checked_sub(first_line)? as usize;
    let lines: Vec<&str> = text.lines().collect();
    if !path.ends_with(file) || told_at >= lines.len() {
        return None;
    }
    let indent = lines[0].len() - lines[0].trim_start().len();
    let lines = lines.into_iter().map(|line| line.get(indent..).unwrap_or_default().to_owned()).collect();
    Some(Code { file: file.to_owned(), first_line, lines, told_at })
}
