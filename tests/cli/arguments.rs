//! Argument parsing, help, suggestions and shell completion.

use std::process::{Command, Output, Stdio};

use ha_lab_engine::scenario::timings::timings;
use ha_lab_test_support::cli::{prints, refuses};
use serde_json::Value;

const COMMANDS: [&str; 24] = [
    "run",
    "study",
    "compare",
    "judge",
    "drill",
    "failover",
    "faults",
    "theory",
    "predict",
    "evaluate",
    "advise",
    "years",
    "merge",
    "serve",
    "list",
    "show",
    "import",
    "check",
    "link",
    "figure",
    "clip",
    "diff",
    "mdbook",
    "completions",
];

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(arguments)).expect("JSON")
}

fn with_stdout(arguments: &[&str], stdout: impl Into<Stdio>) -> Output {
    Command::new(env!("CARGO_BIN_EXE_halab")).args(arguments).stdout(stdout).output().expect("halab runs")
}

#[test]
fn the_help_lists_every_command_and_the_exit_statuses() {
    let help = prints(&["--help"]);
    let section = help.split("\n\n").find(|section| section.starts_with("Commands:")).expect("a list of commands");
    // The continuation of a wrapped description is indented further.
    let entries = section.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let listed: Vec<_> = entries.filter(|name| !name.is_empty()).collect();
    assert_eq!(listed, [&COMMANDS[..], &["help"]].concat());
    assert!(help.contains("Exit status:") && help.contains("130"), "{help}");
    assert_eq!(prints(&["help"]), help);
    assert_eq!(prints(&["-h"]), help);
    assert_eq!(refuses(&[]), help, "without arguments, the help goes to standard error");
}

#[test]
fn the_manual_lists_every_command() {
    let manual = include_str!("../../docs/commands.md");
    for command in COMMANDS {
        assert!(manual.contains(&format!("## halab {command}\n")), "{command} is missing");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_command_has_help() {
    for command in COMMANDS {
        let help = prints(&["help", command]);
        assert!(help.contains(&format!("Usage: halab {command} ")), "{help}");
        assert_eq!(prints(&[command, "--help"]), help);
        assert!(prints(&[command, "-h"]).contains(&format!("Usage: halab {command} ")));
    }
    let help = prints(&["help", "run"]);
    for preset in timings() {
        assert!(help.contains(&preset.name), "{} is missing", preset.name);
    }
}

#[test]
fn the_version_is_the_crate_version_and_in_a_checkout_names_a_commit() {
    let version = prints(&["--version"]);
    assert_eq!(prints(&["-V"]), version);
    let suffix = version.strip_prefix(concat!("halab ", env!("CARGO_PKG_VERSION"))).expect(&version);
    // The program may be older than HEAD, because a commit alone doesn't recompile it.
    let commit = suffix.strip_prefix(" (").and_then(|rest| rest.strip_suffix(")\n"));
    if let Some(hash) = commit.map(|commit| commit.trim_end_matches("-dirty")) {
        assert!(hash.len() >= 8 && hash.chars().all(|digit| digit.is_ascii_hexdigit()), "{version}");
    } else {
        let head = std::process::Command::new("git").args(["--git-dir", ".git", "rev-parse", "HEAD"]).output();
        assert!(suffix == "\n" && !head.is_ok_and(|head| head.status.success()), "{version}");
    }
}

#[test]
fn a_typo_gets_a_suggestion() {
    for (arguments, suggestion) in [
        (&["stduy", "crash"][..], "'study'"),
        (&["run", "crash", "--sead", "1"], "'--seed'"),
        (&["run", "crash", "--timings", "patrony"], "'patroni'"),
        (&["figure", "crash", "--what", "anatomie"], "'anatomy'"),
    ] {
        let error = refuses(arguments);
        assert!(error.lines().any(|line| line.contains("similar") && line.contains(suggestion)), "{error}");
    }
}

#[test]
fn an_error_names_the_argument_and_the_expected_form() {
    for (arguments, expected) in [
        (&["fly"][..], "unrecognized subcommand 'fly'"),
        (&["run"], "not provided:\n  <SCENARIO>"),
        (&["run", "crash", "--seed"], "a value is required for '--seed <N>'"),
        (
            &["run", "crash", "--seed", "9007199254740992"],
            "'9007199254740992' for '--seed <N>': expected a whole number",
        ),
        (&["run", "no-such"], "no-such: there is no such file, and 'halab list' knows no scenario of that name."),
        (&["diff", "a"], "not provided:\n  <B>"),
        (&["judge", "3"], "not provided:\n  <SOLUTION>"),
        (&["list", "--set", "seed=1"], "unexpected argument '--set'"),
        (&["completions", "cmd"], "possible values: bash, "),
    ] {
        let error = refuses(arguments);
        assert!(error.contains(expected), "halab {arguments:?}: {error}");
    }
}

#[test]
fn options_go_anywhere_and_the_last_one_wins() {
    let run = json(&["run", "--json", "--seed=3", "--until", "1s", "crash", "--seed", "4", "--json"]);
    assert_eq!((&run["seed"], &run["until_us"]), (&4.into(), &1_000_000.into()));
    assert_eq!(prints(&["check", "crash", "--set", "seed=2", "async-loss"]).lines().count(), 2);
    let failover = |formats: [&str; 2]| prints(&[&["failover", "crash", "--runs", "1"], &formats[..]].concat());
    assert!(failover(["--json", "--csv"]).starts_with("run,outage_ms"));
    assert!(failover(["--csv", "--json"]).starts_with('{'));
}

#[test]
fn a_value_may_start_with_a_dash() {
    assert!(prints(&["link", "crash", "--page", "--help"]).starts_with("--help#m="));
    assert!(refuses(&["run", "crash", "--seed", "-1"]).contains("expected a whole number from 0"));
}

#[test]
fn a_double_dash_ends_the_options() {
    assert!(refuses(&["run", "--", "--json"]).contains("--json: there is no such file"));
}

#[test]
fn keywords_are_case_insensitive_and_aliases_work() {
    let figure = |what, theme, lang| {
        prints(&["figure", "crash", "--at", "20s", "--what", what, "--theme", theme, "--lang", lang])
    };
    assert_eq!(figure("Outage", "DARK", "ZH"), figure("anatomy", "dark", "zh"));
}

#[test]
fn completion_scripts_have_the_commands_and_options() {
    for shell in ["bash", "elvish", "fish", "powershell", "zsh"] {
        let script = prints(&["completions", shell]);
        for word in COMMANDS.into_iter().chain(["timings", "nodes-only"]) {
            assert!(script.contains(word), "{shell}: {word} is missing");
        }
    }
    assert!(prints(&["completions", "bash"]).contains("redis-sentinel"), "presets are completed too");
}

#[test]
fn a_closed_pipe_is_not_an_error() {
    for arguments in [&["--help"][..], &["list"], &["completions", "bash"]] {
        let (reader, writer) = std::io::pipe().unwrap();
        drop(reader);
        let output = with_stdout(arguments, writer);
        assert!(output.status.success() && output.stderr.is_empty(), "halab {arguments:?}: {output:?}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_is_an_error() {
    for arguments in [&["--help"][..], &["list"], &["completions", "bash"]] {
        let output = with_stdout(arguments, std::fs::File::create("/dev/full").unwrap());
        assert_eq!(output.status.code(), Some(2), "halab {arguments:?}");
        assert!(output.stderr.starts_with(b"halab: cannot write the output: "), "{output:?}");
    }
}

/// Only Linux allows such file names: macOS rejects them.
#[cfg(target_os = "linux")]
#[test]
fn the_path_of_a_trace_need_not_be_utf_8() {
    use std::os::unix::ffi::OsStrExt;

    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(std::ffi::OsStr::from_bytes(b"caf\xe9.jsonl"));
    let status = |arguments: &[&str], paths| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_halab"));
        command.args(arguments).args(vec![&path; paths]).output().unwrap().status.code()
    };
    assert_eq!(status(&["run", "crash", "--until", "1s", "--trace"], 1), Some(0));
    assert_eq!(status(&["diff"], 2), Some(0));
    assert_eq!(status(&["run"], 1), Some(2), "a scenario's name appears in JSON, so it has to be UTF-8");
}
