//! `halab completions`: tab completion scripts.

use std::io::Write;
use std::process::ExitCode;

use clap_complete::Shell;

use crate::error::Error;

const AFTER_HELP: &str = "\
To enable completion, add the line for your shell to its startup file:
  bash        eval \"$(halab completions bash)\"
  zsh         eval \"$(halab completions zsh)\"
  fish        halab completions fish | source
  PowerShell  halab completions powershell | Out-String | Invoke-Expression";

/// Print a tab completion script for a shell
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// The shell that will load the script
    #[arg(ignore_case = true)]
    shell: Shell,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    // `generate` panics if a write fails, for example on a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut super::definition(), "halab", &mut script);
    out.write_all(&script)?;
    Ok(ExitCode::SUCCESS)
}
