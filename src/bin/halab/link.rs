//! `halab link`: the link of a moment.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::player::Player;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_text::{self as i18n, Lang};
use lexopt::prelude::*;

use super::Failure;
use super::args::{Command, Topic, moment_us, only, seed, text, usage};
use super::opened::{Playing, Source};
use super::overrides::Overrides;
use super::watch::{ended, watched};

/// Options of `halab link`.
#[derive(Debug, PartialEq)]
pub struct LinkOptions {
    pub scenario: String,
    pub at_us: Option<u64>,
    pub seed: Option<u64>,
    pub overrides: Overrides,
    /// Where the page is.
    pub page: String,
}

pub const LINK_HELP: &str = "\
halab link SCENARIO [--at TIME] [--seed N] [--page ADDRESS] [--timings SYSTEM] [--set FIELD=VALUE]...

Prints the link of a moment: what the page's address ends in when it shows that moment.

  SCENARIO       a file, a ready scenario's name (halab list), a link of the page, or - for standard input
  --at TIME      which moment: 500ms, 12s, 1.5m; default: the start, or that of the link
  --seed N       a seed other than the scenario's, from 0 to 9007199254740991
  --page ADDRESS where the page is, such as http://127.0.0.1:8080/: then it is a whole address
";

/// Reads the arguments of `halab link`.
pub fn link_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut scenarios = Vec::new();
    let mut options = LinkOptions {
        scenario: String::new(),
        at_us: None,
        seed: None,
        overrides: Overrides::default(),
        page: String::new(),
    };
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Link)),
            Value(name) => scenarios.push(name.string().map_err(usage)?),
            Long("at") => options.at_us = Some(moment_us(parser)?),
            Long("seed") => options.seed = Some(seed(&text(parser, "--seed")?)?),
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("page") => options.page = text(parser, "--page")?,
            other => return Err(usage(other.unexpected())),
        }
    }
    options.scenario = only(&mut scenarios)?;
    Ok(Command::Link(options))
}

pub fn link(options: &LinkOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let mut playing = open(&options.scenario, &options.overrides)?;
    playing.session.seed = options.seed.unwrap_or(playing.session.seed);
    let at = options.at_us.map_or(playing.session.now, SimTime::from_us);
    let player = match go(playing, at) {
        Ok(player) => player,
        Err(code) => return Ok(code),
    };
    let page = options.page.split('#').next().unwrap_or_default();
    writeln!(out, "{page}#m={}", Snapshot::of(&player).to_link())?;
    Ok(ExitCode::SUCCESS)
}

/// Opens the session that a link or a picture will show, and reports the preset on standard error.
pub fn open(from: &str, overrides: &Overrides) -> Result<Playing, Failure> {
    let source = Source::read(from)?;
    let mut playing = source.playing(overrides)?;
    // As on the page, a description that no longer fits the scenario is dropped.
    if !overrides.is_empty()
        && let Ok(unchanged) = source.playing(&Overrides::default())
    {
        playing.session.scenario.forget_story_of(&unchanged.session.scenario);
    }
    playing.replaced.print_to_stderr()?;
    Ok(playing)
}

/// Plays to a moment. After Ctrl-C there is nothing to show but the exit status.
pub fn go(playing: Playing, to: SimTime) -> Result<Player, ExitCode> {
    let (mut player, _) = playing.session.resume();
    let length = |us| i18n::length(Lang::En, us);
    watched(&length(to.us()), |progress| {
        progress.expect(to.us());
        let mut before = None;
        // What stands still has broken a promise of its protocol, and goes no further.
        while !progress.is_stopped() && player.now() < to && before != Some(player.now()) {
            before = Some(player.now());
            let stop = to.min(player.now().after(1_000_000));
            player.play(stop, || progress.is_stopped());
            progress.reach(player.now().us());
        }
        if player.now() == to {
            player.seek(to);
        }
    });
    if player.now() < to && player.violation().is_none() {
        return Err(ended(player.now().us(), to.us(), length));
    }
    Ok(player)
}
