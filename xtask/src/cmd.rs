//! Runs programs, all in the same environment, so that Cargo never rebuilds because a variable differs between tasks.

use std::ffi::OsStr;
use std::process::{Command, ExitStatus, Stdio};
use std::{env, fmt, io};

use anyhow::{Context as _, Result};

use crate::paths;

/// Prefixes of the variables with which `cargo run` describes xtask itself. A build script that watches one of them
/// would run again whenever you switch between a task and plain `cargo`.
const SET_BY_CARGO_RUN: [&str; 2] = ["CARGO_PKG_", "CARGO_MANIFEST_"];

/// Creates a command from a program and its arguments, separated by whitespace. Add paths and user input with `arg`.
pub fn cmd(line: &str) -> Command {
    let mut words = line.split_whitespace();
    let mut command = program(words.next().expect("a program"));
    command.args(words);
    command
}

/// Creates a command for the program at `path`.
pub fn program(path: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(path);
    for (name, _) in env::vars_os() {
        if SET_BY_CARGO_RUN.iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
            command.env_remove(name);
        }
    }
    command.env("CARGO_TARGET_DIR", paths::target());
    if let Some(prefix) = paths::registry_prefix() {
        command.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUSTFLAGS", format!("--remap-path-prefix={prefix}="));
    }
    command
}

/// The CPU priority of a command and its children.
#[derive(Clone, Copy)]
pub enum Priority {
    Normal,
    /// Gives way to the user's browser and other programs.
    Low,
}

impl Priority {
    /// Like [`cmd`], with this priority.
    pub fn cmd(self, line: &str) -> Command {
        match self {
            Self::Normal => cmd(line),
            #[cfg(not(windows))]
            Self::Low => cmd(&format!("nice -n 19 {line}")),
            #[cfg(windows)]
            Self::Low => {
                const IDLE_PRIORITY_CLASS: u32 = 0x40;
                let mut command = cmd(line);
                std::os::windows::process::CommandExt::creation_flags(&mut command, IDLE_PRIORITY_CLASS);
                command
            }
        }
    }
}

/// Ways to run a command to completion.
pub trait Run {
    /// Runs the command with inherited input and output.
    fn run(&mut self) -> Result<()>;

    /// Runs the command without input and with its output on stderr, which keeps stdout for the task's result.
    fn run_to_stderr(&mut self) -> Result<()>;

    /// Runs the command and returns its stdout.
    fn read_bytes(&mut self) -> Result<Vec<u8>>;

    /// Runs the command and returns its stdout as text, without trailing whitespace.
    fn read(&mut self) -> Result<String> {
        Ok(String::from_utf8(self.read_bytes()?)?.trim_end().to_owned())
    }

    /// Runs the command silently, and returns its stdout if it succeeds.
    fn probe(&mut self) -> Option<String>;
}

impl Run for Command {
    fn run(&mut self) -> Result<()> {
        let status = self.status().with_context(|| cannot_start(self))?;
        Failed::check(&describe(self), status)
    }

    fn run_to_stderr(&mut self) -> Result<()> {
        self.stdin(Stdio::null()).stdout(io::stderr()).run()
    }

    fn read_bytes(&mut self) -> Result<Vec<u8>> {
        let output = self.stderr(Stdio::inherit()).output().with_context(|| cannot_start(self))?;
        Failed::check(&describe(self), output.status)?;
        Ok(output.stdout)
    }

    fn probe(&mut self) -> Option<String> {
        let output = self.output().ok().filter(|output| output.status.success())?;
        Some(String::from_utf8_lossy(&output.stdout).into_owned())
    }
}

fn describe(command: &Command) -> String {
    let words = [command.get_program()].into_iter().chain(command.get_args());
    words.map(OsStr::to_string_lossy).collect::<Vec<_>>().join(" ")
}

fn cannot_start(command: &Command) -> String {
    format!("cannot start '{}'", command.get_program().display())
}

/// The error for a program that has failed. xtask exits with the program's exit code.
#[derive(Debug)]
pub struct Failed {
    name: String,
    status: ExitStatus,
}

impl Failed {
    /// Returns an error unless `status` means success.
    pub fn check(name: &str, status: ExitStatus) -> Result<()> {
        if status.success() { Ok(()) } else { Err(Self { name: name.to_owned(), status }.into()) }
    }

    pub fn exit_code(&self) -> u8 {
        self.status.code().and_then(|code| code.try_into().ok()).unwrap_or(1)
    }
}

impl fmt::Display for Failed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "'{}' failed ({})", self.name, self.status)
    }
}

impl std::error::Error for Failed {}
