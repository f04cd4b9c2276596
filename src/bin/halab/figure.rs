//! `halab figure`: a moment as SVG.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Target;
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::{Lang, Names};
use ha_lab_view::figure::{FigureKind, FigureOptions, Palette};
use lexopt::prelude::*;

use super::Failure;
use super::args::{Command, Topic, count, moment_us, only, seed, text, usage, word};
use super::link::{go, open};
use super::overrides::Overrides;

/// The page's style sheet has the colours.
const STYLES: &str = include_str!("../../../assets/styles/main.css");

/// Options of `halab figure`.
#[derive(Debug, PartialEq)]
pub struct FigureOptions {
    pub scenario: String,
    pub at_us: Option<u64>,
    pub seed: Option<u64>,
    pub overrides: Overrides,
    pub what: FigureKind,
    /// Whose state machine is drawn.
    pub node: Option<String>,
    pub lang: Lang,
    pub dark: bool,
    /// Width and height.
    pub size: (u32, u32),
}

pub const FIGURE_HELP: &str = "\
halab figure SCENARIO [--at TIME] [--seed N] [--what stage|anatomy|diagram|numbers|spacetime] [--node NAME]
                      [--lang en|zh] [--theme light|dark] [--size 960x600] [--timings SYSTEM] [--set FIELD=VALUE]...

Draws a moment as SVG, for manuals, slides and places where the lab cannot run: halab figure crash --at 12s > crash.svg

  SCENARIO       a file, a ready scenario's name (halab list), a link of the page, or - for standard input
  --at TIME      which moment: 500ms, 12s, 1.5m; default: the end of the scenario, or the link's moment
  --seed N       a seed other than the scenario's, from 0 to 9007199254740991
  --what WHAT    stage: the machines, and what is on its way (default); anatomy: the last outage, taken apart;
                 diagram: the state machine of a node; numbers: availability and what stands behind it;
                 spacetime: the messages between the machines, around the last outage
  --node NAME    whose state machine: A, M2; default: the first node, or the one that is selected in the link
  --lang LANG    en (default) or zh
  --theme THEME  light (default) or dark
  --size WxH     width and height in pixels that the picture fits into, from 320x200 to 4096x4096; default 960x600
";

/// Least and greatest width and height.
const SIZES: [(u64, u64); 2] = [(320, 4096), (200, 4096)];

/// Reads the arguments of `halab figure`.
pub fn figure_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut scenarios = Vec::new();
    let mut options = FigureOptions {
        scenario: String::new(),
        at_us: None,
        seed: None,
        overrides: Overrides::default(),
        what: FigureKind::Stage,
        node: None,
        lang: Lang::En,
        dark: false,
        size: (960, 600),
    };
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Figure)),
            Value(name) => scenarios.push(name.string().map_err(usage)?),
            Long("at") => options.at_us = Some(moment_us(parser)?),
            Long("seed") => options.seed = Some(seed(&text(parser, "--seed")?)?),
            Long("what") => {
                let words = FigureKind::ALL.map(|what| (what.word(), what));
                // The anatomy was called so first.
                let all = [&words[..], &[("outage", FigureKind::Anatomy)]].concat();
                options.what = word("--what", parser, &all)?;
            }
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("node") => options.node = Some(text(parser, "--node")?),
            Long("lang") => options.lang = word("--lang", parser, &[("en", Lang::En), ("zh", Lang::Zh)])?,
            Long("theme") => options.dark = word("--theme", parser, &[("light", false), ("dark", true)])?,
            Long("size") => options.size = size(&text(parser, "--size")?)?,
            other => return Err(usage(other.unexpected())),
        }
    }
    options.scenario = only(&mut scenarios)?;
    Ok(Command::Figure(options))
}

fn size(text: &str) -> Result<(u32, u32), Failure> {
    let (width, height) = text.split_once(['x', '×']).ok_or_else(|| {
        Failure::Usage(format!("--size: found '{text}'; expected width and height, such as 1280x720."))
    })?;
    let [wide, high] = SIZES;
    let number = |text, (least, most)| count("--size", text, least..=most, "").map(|number| number as u32);
    Ok((number(width, wide)?, number(height, high)?))
}

pub fn figure(options: &FigureOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let mut playing = open(&options.scenario, &options.overrides)?;
    playing.session.seed = options.seed.unwrap_or(playing.session.seed);
    let end = match playing.moment {
        Some((now, _)) => now,
        None => SimTime::from_us(playing.session.scenario.until_us),
    };
    let selected = playing.selected;
    let player = match go(playing, options.at_us.map_or(end, SimTime::from_us)) {
        Ok(player) => player,
        Err(code) => return Ok(code),
    };
    let palette = Palette::of(STYLES, options.dark);
    let (width, height) = (options.size.0.into(), options.size.1.into());
    let look = FigureOptions { lang: options.lang, palette, width, height };
    let machine = machine(&player, options.node.as_deref(), selected)?;
    out.write_all(options.what.draw(&player, machine, &look).as_bytes())?;
    out.flush()?;
    Ok(ExitCode::SUCCESS)
}

/// The machine of this name; without one that which a link has selected, or the first node.
fn machine(player: &Player, name: Option<&str>, selected: Option<Target>) -> Result<MachineId, Failure> {
    let config = player.world().config();
    let Some(wanted) = name else {
        let selected = selected.and_then(|target| player.run().resolve(target).ok());
        return Ok(selected.unwrap_or(config.layout.data[0]));
    };
    let names = Names::in_scenario(player.scenario(), config);
    let is_it = |machine: &MachineId| names.name(Lang::En, *machine).eq_ignore_ascii_case(wanted);
    names.machines().find(is_it).ok_or_else(|| {
        let all = names.list(Lang::En, names.machines());
        Failure::Usage(format!("--node: found '{wanted}'; expected one of {all}."))
    })
}
