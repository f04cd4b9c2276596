//! `halab theory`: what the books say to questions in JSON.

use std::io::Write;

use ha_lab_theory::{self as theory, limits};

use super::{Failure, input};

/// Answers the questions of a file, or of standard input.
pub fn theory(from: &str, out: &mut impl Write) -> Result<(), Failure> {
    let (text, name) = input::read(from, limits::REQUEST_BYTES)?;
    for parameter in theory::beside_params(&text) {
        eprintln!("halab: {name}: {parameter} stands beside params, where it is ignored");
    }
    let answer = theory::answer(&text).map_err(|problems| {
        let problems: Vec<_> = problems.iter().map(|problem| format!("  {problem}")).collect();
        Failure::Theory { name, problems: problems.join("\n") }
    })?;
    writeln!(out, "{answer}")?;
    out.flush()?;
    Ok(())
}
