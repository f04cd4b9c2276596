//! The commands of `halab`, and the parsing rules that they share.
//!
//! To add a command, write a module with an `Args` struct and an `execute` function, and add a variant to [`Command`]. The doc
//! comments of `Args` and its fields are the command's help.

mod advise;
mod check;
mod clip;
mod compare;
mod completions;
mod diff;
mod drill;
mod evaluate;
mod failover;
mod faults;
mod figure;
mod import;
mod judge;
mod link;
mod list;
#[cfg(test)]
mod manual;
mod mdbook;
mod merge;
mod predict;
mod run;
mod serve;
mod show;
mod study;
mod theory;
mod years;

use std::io::Write;
use std::process::ExitCode;

use clap::{Arg, CommandFactory, FromArgMatches, Parser};

use crate::error::Error;
use crate::language;

/// The version, and the commit if it is known.
const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), ha_lab_commit::version_suffix!());

/// The help of a `SCENARIO` argument.
const SCENARIO_HELP: &str = "A scenario file (YAML or JSON), a configuration file (see 'halab import'), \
    a built-in scenario (see 'halab list'), a link, or - for standard input";

const AFTER_HELP: &str = "\
Examples:
  halab run crash --seed 7 --until 10m
  halab study crash --runs 1000 --timings patroni
  halab compare crash --set clients.timeout_us=500ms
  halab faults web-service
  halab import patroni.yml haproxy.cfg --review
  halab evaluate incidents.csv --slo 99.9% --window 30d
  halab figure crash --at 12s --what anatomy --lang zh --theme dark --size 1280x720
  halab clip crash --from 7s --to 22s -o failover.gif

A scenario is a YAML or JSON file, the name of a built-in scenario, a link, or - for standard input. Every command that takes one also \
takes --timings SYSTEM (the defaults of a real system) and --set FIELD=VALUE. See 'halab help COMMAND' for details.

Exit status:
  0    success
  1    a check failed: traces differ, a claim does not hold, a challenge is not solved, or an imported system cannot recover
  2    invalid arguments or input
  130  interrupted by Ctrl-C, which ends a long job early and prints its partial results";

/// HA Lab on the command line: simulate and analyze highly available systems
#[derive(Parser)]
#[command(name = "halab", version = VERSION, after_help = AFTER_HELP, args_override_self = true, max_term_width = 120)]
pub enum Command {
    Run(run::Args),
    Study(study::Args),
    Compare(compare::Args),
    Judge(judge::Args),
    Drill(drill::Args),
    Failover(failover::Args),
    Faults(faults::Args),
    Theory(theory::Args),
    Predict(predict::Args),
    Evaluate(evaluate::Args),
    Advise(advise::Args),
    Years(years::Args),
    Merge(merge::Args),
    Serve(serve::Args),
    List(list::Args),
    Show(show::Args),
    Import(import::Args),
    Check(check::Args),
    Link(link::Args),
    Figure(figure::Args),
    Clip(clip::Args),
    Diff(diff::Args),
    Mdbook(mdbook::Args),
    Completions(completions::Args),
}

impl Command {
    /// Parses the arguments of this process.
    pub fn from_command_line() -> Result<Self, clap::Error> {
        let matches = definition().try_get_matches()?;
        language::init(&matches);
        Self::from_arg_matches(&matches)
    }

    pub fn execute(&self, out: &mut impl Write) -> Result<ExitCode, Error> {
        match self {
            Self::Run(args) => run::execute(args, out),
            Self::Study(args) => study::execute(args, out),
            Self::Compare(args) => compare::execute(args, out),
            Self::Judge(args) => judge::execute(args, out),
            Self::Drill(args) => drill::execute(args, out),
            Self::Failover(args) => failover::execute(args, out),
            Self::Faults(args) => faults::execute(args, out),
            Self::Theory(args) => theory::execute(args, out),
            Self::Predict(args) => predict::execute(args, out),
            Self::Evaluate(args) => evaluate::execute(args, out),
            Self::Advise(args) => advise::execute(args, out),
            Self::Years(args) => years::execute(args, out),
            Self::Merge(args) => merge::execute(args, out),
            Self::Serve(args) => serve::execute(args, out),
            Self::List(args) => list::execute(args, out),
            Self::Import(args) => import::execute(args, out),
            Self::Show(args) => show::execute(args, out),
            Self::Check(args) => check::execute(args, out),
            Self::Link(args) => link::execute(args, out),
            Self::Figure(args) => figure::execute(args, out),
            Self::Clip(args) => clip::execute(args),
            Self::Diff(args) => diff::execute(args, out),
            Self::Mdbook(args) => mdbook::execute(args, out),
            Self::Completions(args) => completions::execute(args, out),
        }
    }
}

/// Returns clap's definition of the command line, with two rules for every option: its value may start with a dash, as in
/// `--zone -05:00`, and keywords are case-insensitive.
fn definition() -> clap::Command {
    let relax = |arg: Arg| {
        let is_option = !arg.is_positional() && arg.get_action().takes_values();
        // After an option whose value may be left out, a hyphen begins the next option.
        let needs_value = arg.get_num_args().is_none_or(|count| count.min_values() > 0);
        if is_option { arg.allow_hyphen_values(needs_value).ignore_case(true) } else { arg }
    };
    Command::command().arg(language::option()).mut_subcommands(|command| command.mut_args(relax))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_definition_is_consistent() {
        super::definition().debug_assert();
    }
}
