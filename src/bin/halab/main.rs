//! `halab`, the command line: runs simulations and studies without a browser.
//!
//! Each command is a module of `commands`, with its arguments and its help text. The other modules are shared by the commands.

// Cargo builds every binary for the integration tests, also for those that run in the browser. There, this program is empty.
#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

#[macro_use]
mod terminal;

mod commands;
mod configuration;
mod document;
mod embed_options;
mod error;
mod evidence;
mod families;
mod input;
mod language;
mod lesson_pictures;

mod limits;
mod objective;
mod output;
mod overrides;
mod persistence;
mod picture;
mod poster;
mod prediction;
mod preset_report;
mod problems;
mod product_settings;
mod product_table;
mod products;
mod progress;
mod raster;
mod report;
mod script;
mod status;
mod trace;
mod values;

use std::io::{self, Write};
use std::process::ExitCode;

use commands::Command;
use error::{BAD_INPUT, Error};

fn main() -> ExitCode {
    ha_lab_script::install();
    match run() {
        Ok(code) => code,
        // The reader has closed the pipe, as in `halab list | head`.
        Err(Error::Output(error)) if error.kind() == io::ErrorKind::BrokenPipe => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("halab: {error}");
            error.exit_code()
        }
    }
}

fn run() -> Result<ExitCode, Error> {
    let mut out = terminal::stdout();
    let code = match Command::from_command_line() {
        Ok(command) => command.execute(&mut out)?,
        Err(usage) if usage.use_stderr() => {
            eprint!("{usage}");
            ExitCode::from(BAD_INPUT)
        }
        // clap returns the help and the version as errors. Its own `exit` would hide a failure to write them.
        Err(help) => {
            write!(out, "{help}")?;
            ExitCode::SUCCESS
        }
    };
    out.flush()?;
    Ok(code)
}
