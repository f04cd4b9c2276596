//! The output of `--json`.

use std::io::{self, Write};

use serde::Serialize;

/// Writes indented JSON and a final newline.
pub fn write_json(out: &mut impl Write, value: &impl Serialize) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, value)?;
    writeln!(out)
}
