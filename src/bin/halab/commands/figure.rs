//! `halab figure`: draws a point in a run as SVG.

use std::io::Write;
use std::process::ExitCode;

use clap::builder::{PossibleValue, TypedValueParser};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Target;
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::{Lang, Names};
use ha_lab_view::figure::{FigureKind, FigureOptions, Palette};

use super::SCENARIO_HELP;
use super::link::{open, run_to};
use crate::error::Error;
use crate::overrides::Overrides;
use crate::values::{self, keywords};

/// The page's style sheet, which defines the colours.
const STYLES: &str = include_str!("../../../../assets/styles/main.css");

const AFTER_HELP: &str = "\
Figures:
  stage      the machines, and the messages in flight
  anatomy    the breakdown of the last outage
  diagram    the state machine of a node
  numbers    the availability, and the metrics behind it
  spacetime  the messages between the machines, around the last outage

Example:
  halab figure crash --at 12s > crash.svg";

/// Draw a point in a run as SVG, for manuals, slides and other places where the lab can't run
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// The point in the run: 500ms, 12s, 1.5m [default: the end of the scenario, or the link's time]
    #[arg(long = "at", value_name = "TIME", value_parser = values::at_us)]
    at_us: Option<u64>,
    /// Random seed, from 0 to 9007199254740991 [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// The figure to draw
    #[arg(long, value_name = "FIGURE", value_parser = figures(), default_value = "stage")]
    what: FigureKind,
    /// The node whose state machine is drawn, such as A or M2 [default: the node selected in the link, or the first node]
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// Language of the labels
    #[arg(long, value_parser = keywords([("en", Lang::En), ("zh", Lang::Zh)]), default_value = "en")]
    lang: Lang,
    /// Colour theme
    #[arg(long, value_enum, default_value_t = Theme::Light)]
    theme: Theme,
    /// Maximum width and height in pixels, from 320x200 to 4096x4096
    #[arg(long, value_name = "WxH", value_parser = parse_size, default_value = "960x600")]
    size: (u32, u32),
    #[command(flatten)]
    overrides: Overrides,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Theme {
    Light,
    Dark,
}

fn figures() -> impl TypedValueParser<Value = FigureKind> {
    keywords(FigureKind::ALL.map(|kind| {
        let alias = (kind == FigureKind::Anatomy).then_some("outage");
        (PossibleValue::new(kind.word()).aliases(alias), kind)
    }))
}

fn parse_size(text: &str) -> Result<(u32, u32), String> {
    let (width, height) = text.split_once(['x', '×']).ok_or("expected width and height, such as 1280x720")?;
    let pixels = |name, text, min| values::integer(text, min..=4096).map_err(|message| format!("{name}: {message}"));
    Ok((pixels("width", width, 320)? as u32, pixels("height", height, 200)? as u32))
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let mut playback = open(&args.scenario, &args.overrides)?;
    playback.session.seed = args.seed.unwrap_or(playback.session.seed);
    let end = match playback.snapshot {
        Some((now, _)) => now,
        None => SimTime::from_us(playback.session.scenario.until_us),
    };
    let selected = playback.selected;
    let player = match run_to(playback, args.at_us.map_or(end, SimTime::from_us)) {
        Ok(player) => player,
        Err(code) => return Ok(code),
    };
    let palette = Palette::of(STYLES, args.theme == Theme::Dark);
    let (width, height) = (args.size.0.into(), args.size.1.into());
    let options = FigureOptions { lang: args.lang, palette, width, height };
    let machine = machine(&player, args.node.as_deref(), selected)?;
    out.write_all(args.what.draw(&player, machine, &options).as_bytes())?;
    Ok(ExitCode::SUCCESS)
}

/// Returns the machine with this name. Without a name, returns the one selected in the link, or else the first node.
fn machine(player: &Player, name: Option<&str>, selected: Option<Target>) -> Result<MachineId, Error> {
    let config = player.world().config();
    let Some(wanted) = name else {
        let selected = selected.and_then(|target| player.run().resolve(target).ok());
        return Ok(selected.unwrap_or(config.layout.data[0]));
    };
    let names = Names::in_scenario(player.scenario(), config);
    let has_name = |machine: &MachineId| {
        [names.name(Lang::En, *machine), names.identifier(*machine)]
            .iter()
            .any(|name| name.eq_ignore_ascii_case(wanted))
    };
    names.machines().find(has_name).ok_or_else(|| {
        let all = names.list(Lang::En, names.machines());
        Error::Usage(format!("--node: found '{wanted}'; expected one of {all}."))
    })
}
