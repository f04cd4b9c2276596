//! `halab list`: the built-in scenarios.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::scenario;
use serde_json::json;

use crate::error::Error;
use crate::language::localized;
use crate::output::write_json;

/// List the built-in scenarios, one per line: name and title
#[derive(clap::Args)]
pub struct Args {
    /// Print the names and titles as JSON
    #[arg(long)]
    json: bool,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let title = |json| scenario::parse(json).map(|scenario| scenario.title).unwrap_or_default();
    let rows = scenario::presets().iter().map(|built_in| (built_in.name, title(built_in.json)));
    if args.json {
        let rows: Vec<_> = rows.map(|(name, title)| json!({ "name": name, "title": title })).collect();
        write_json(out, &rows)?;
    } else {
        let width = scenario::presets().iter().map(|built_in| built_in.name.len()).max().unwrap_or(0);
        for (name, title) in rows {
            writeln!(out, "{name:width$}  {}", localized(&title))?;
        }
    }
    Ok(ExitCode::SUCCESS)
}
