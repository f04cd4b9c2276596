//! The report of `--timings`: what the preset replaced in the scenario, and what it doesn't model.

use std::io::{self, Write};

use ha_lab_engine::scenario::Change;
use ha_lab_engine::scenario::timings::Timing;
use ha_lab_view::forms::settings::variant;
use serde_json::{Value as Json, json};

use crate::language::{localized, pick, tr};

/// What a preset replaced. Without `--timings` it is empty, and prints nothing.
#[derive(Debug, Default)]
pub struct PresetReport {
    preset: Option<&'static Timing>,
    changes: Vec<Change>,
}

impl PresetReport {
    pub fn new(preset: &'static Timing, mut changes: Vec<Change>) -> Self {
        // The most surprising first: the kind of system, then what the user wrote.
        changes.sort_by_key(|change| (!is_system(change), !change.was_written));
        Self { preset: Some(preset), changes }
    }

    pub fn json(&self) -> Option<Json> {
        let preset = self.preset?;
        let system = self.changes.iter().find(|change| is_system(change));
        Some(json!({
            "name": preset.name,
            "product": preset.of,
            "complete": preset.complete,
            "replaced_system": system.map(|change| json!({ "from": variant(&change.from), "to": variant(&change.to) })),
            "replaced": self.changes.iter().map(|change| json!({
                "path": change.path, "from": change.from, "to": change.to, "was_written": change.was_written,
            })).collect::<Vec<_>>(),
            "not_modelled": preset.leaves_out.en,
        }))
    }

    /// Adds the report to a command's JSON output.
    pub fn add_to(&self, output: &mut Json) {
        if let Some(report) = self.json() {
            output["timings"] = report;
        }
    }

    /// Prints the report below a command's text output.
    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        self.print_for(pick("the scenario", "场景"), out)
    }

    /// Prints the report of one of several scenarios.
    pub fn print_for(&self, scenario: &str, out: &mut impl Write) -> io::Result<()> {
        let Some(preset) = self.preset else { return Ok(()) };
        let count = match self.changes.len() {
            0 => tr!("nothing", "0 个值"),
            1 => tr!("1 value", "1 个值"),
            number => tr!("{number} values", "{number} 个值"),
        };
        writeln!(
            out,
            "\n--timings {} {}",
            preset.name,
            tr!("replaced {count} in {scenario}", "替换了 {count}（{scenario}）")
        )?;
        for change in &self.changes {
            let field = if is_system(change) {
                pick("system (the kind of system)", "system（系统类型）")
            } else {
                &change.path
            };
            // Options that the user wrote for a choice are lost with it, so they are shown.
            let from = format_value(&change.from, change.is_choice && !change.was_written);
            let default = if change.was_written { "" } else { pick(" (default)", "（默认值）") };
            writeln!(out, "  {field}: {from}{default} -> {}", format_value(&change.to, change.is_choice))?;
        }
        writeln!(out, "{}", tr!("Not modelled: {}", "未模拟：{}", localized(&preset.leaves_out)))
    }

    /// Prints the report to standard error, for commands whose standard output is read by programs.
    pub fn print_to_stderr(&self) -> io::Result<()> {
        self.print(&mut crate::terminal::stderr())
    }
}

fn is_system(change: &Change) -> bool {
    change.path == "system"
}

fn format_value(value: &Json, name_only: bool) -> String {
    let text = match value {
        Json::Null => tr!("off", "关闭"),
        _ if name_only || value.is_string() => variant(value).to_owned(),
        _ => value.to_string(),
    };
    // A file must not be able to send escape sequences to the terminal.
    text.replace(char::is_control, " ")
}
