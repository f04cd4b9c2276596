//! The errors that end a command, and the exit statuses.

use std::io;
use std::process::ExitCode;

use ha_lab_engine::scenario::Problems;
use ha_lab_study::years::MergeError;

use crate::document::Kind;

/// The exit status for invalid arguments or files.
pub const BAD_INPUT: u8 = 2;
/// The exit status after Ctrl-C: 128 plus the signal's number, as in a shell.
pub const INTERRUPTED: u8 = 130;

/// An error, with its message for the user. `halab judge --json` includes the messages of solutions that fail to load.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// An invalid argument that clap can't detect, because it depends on other arguments or on the input.
    #[error("{0}\nTry 'halab --help'.")]
    Usage(String),
    #[error("{0}: {1}")]
    File(String, io::Error),
    #[error("{name} is not a valid {kind}.\n{problems}")]
    Document { name: String, kind: Kind, problems: Problems },
    #[error("{name} is not a valid request.\n{problems}")]
    Theory { name: String, problems: String },
    #[error("{name} is not a system model that can be simulated.\n{problems}")]
    SystemModel { name: String, problems: String },
    #[error("{name} cannot be merged.\n{reason}")]
    Shard { name: String, reason: MergeError },
    #[error("{name} cannot be evaluated. {reason}")]
    Incidents { name: String, reason: String },
    #[error("{0}")]
    Trace(String),
    #[error("{0}")]
    Serve(String),
    /// Ctrl-C was pressed before there was a partial result to print.
    #[error("{0}")]
    Interrupted(String),
    #[error("cannot write the output: {0}")]
    Output(#[from] io::Error),
}

impl Error {
    pub fn exit_code(&self) -> ExitCode {
        ExitCode::from(if matches!(self, Self::Interrupted(_)) { INTERRUPTED } else { BAD_INPUT })
    }
}
