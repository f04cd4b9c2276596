//! Checks that `docs/commands.md` is what clap's definition of the command line gives, or rewrites it.

use std::fs;

use clap::{Arg, Command};
use ha_lab_test_support::is_updating;

const UPDATE: &str = "HALAB_UPDATE=1 cargo test --bin halab manual";

/// An argument with the same help in this many commands is described only once.
const SHARED_BY: usize = 4;

#[test]
fn the_command_reference_is_current() {
    let (file, expected) = (concat!(env!("CARGO_MANIFEST_DIR"), "/docs/commands.md"), reference());
    if is_updating() {
        fs::write(file, &expected).unwrap();
    }
    assert!(fs::read_to_string(file).unwrap() == expected, "docs/commands.md is outdated. Run: {UPDATE}");
}

fn reference() -> String {
    let mut halab = super::definition().disable_help_subcommand(true);
    halab.build();
    let rows: Vec<_> = halab.get_subcommands().flat_map(arguments).map(row).collect();
    let mut shared: Vec<_> =
        rows.iter().filter(|row| rows.iter().filter(|other| other == row).count() >= SHARED_BY).cloned().collect();
    shared.sort();
    shared.dedup();
    let after_help = halab.get_after_help().unwrap().to_string();
    let (_, statuses) = after_help.split_once("Exit status:\n").unwrap();
    let mut blocks = vec![
        format!("# Commands\n\n<!-- Generated from the help of halab: {UPDATE} -->"),
        "[Install `halab`](installing.md) first. `halab help COMMAND` says more about each command.".to_owned(),
    ];
    blocks.extend(halab.get_subcommands().flat_map(|command| section(command, &shared)));
    blocks.push(format!("## Shared arguments\n\n{}", table(&shared)));
    blocks.push(format!("## Exit status\n\n```text\n{statuses}\n```\n"));
    blocks.join("\n\n")
}

fn section(command: &Command, shared: &[String]) -> Vec<String> {
    let usage = command.clone().render_usage().to_string();
    let usage: Vec<_> = usage.trim_start_matches("Usage:").lines().map(str::trim).collect();
    let mut blocks = vec![
        format!("## halab {}", command.get_name()),
        format!("{}.", escape(&command.get_about().unwrap().to_string())),
        format!("```text\n{}\n```", usage.join("\n")),
    ];
    let (common, own): (Vec<_>, Vec<_>) = arguments(command).partition(|arg| shared.contains(&row(arg)));
    if !own.is_empty() {
        blocks.push(table(&own.into_iter().map(row).collect::<Vec<_>>()));
    }
    let names: Vec<_> = common.into_iter().filter_map(Arg::get_long).map(|name| format!("`--{name}`")).collect();
    if !names.is_empty() {
        blocks.push(format!("[Shared](#shared-arguments): {}.", names.join(", ")));
    }
    blocks
}

fn arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    command.get_arguments().filter(|arg| !arg.is_hide_set() && arg.get_id() != "help")
}

fn table(rows: &[String]) -> String {
    format!("| argument | meaning |\n| --- | --- |\n{}", rows.join("\n"))
}

fn row(arg: &Arg) -> String {
    let mut help = vec![escape(&arg.get_help().map_or_default(ToString::to_string))];
    if arg.get_action().takes_values() {
        let values = arg.get_possible_values().into_iter().filter(|value| !value.is_hide_set());
        let values: Vec<_> = values.map(|value| format!("`{}`", value.get_name())).collect();
        if !values.is_empty() && !arg.is_hide_possible_values_set() {
            help.push(format!("({})", values.join(", ")));
        }
        help.extend(arg.get_default_values().iter().map(|value| format!("[default: {}]", value.display())));
    }
    let short = arg.get_short().map_or_default(|short| format!("`-{short}`, "));
    format!("| {short}`{}` | {} |", arg.to_string().replace('|', "\\|"), help.join(" "))
}

fn escape(text: &str) -> String {
    text.replace('<', "&lt;").replace('|', "\\|").replace('*', "\\*").replace('\n', " ")
}
