//! `halab figure`: draws a point in a run as SVG, PNG or Mermaid.

mod sequence;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::builder::{PossibleValue, TypedValueParser};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Target;
use ha_lab_sim::{MachineId, SimTime};
use ha_lab_text::{Lang, Names};
use ha_lab_view::export::figure::{self, FigureKind, FigureOptions};

use self::sequence::SequenceArgs;
use super::SCENARIO_HELP;
use super::link::{open, run_to};
use crate::error::Error;
use crate::language::{lang, tr};
use crate::overrides::Overrides;
use crate::picture::{OutputFile, Theme};
use crate::raster::Rasterizer;
use crate::values::{self, keywords};

/// The longest side of a PNG, in pixels.
const MAX_PNG_SIDE: u32 = 8_192;

const AFTER_HELP: &str = "\
Figures:
  stage      the machines, and the messages in flight
  sequence   a sequence diagram of a split brain, of the writes and reads of x, or of a failover
  anatomy    the breakdown of the last outage
  diagram    the state machine of a node
  numbers    the availability, and the metrics behind it
  spacetime  the messages between the machines, around the last outage

Examples:
  halab figure crash --at 12s > crash.svg
  halab figure crash --at 12s --scale 2 -o crash.png
  halab figure crash --what sequence -o failover.mmd";

/// Draw a point in a run as SVG, PNG or Mermaid, for manuals, slides and other places where the lab can't run
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// The point in the run: 500ms, 12s, 1.5m [default: the end of the scenario, or the time that a link points to]
    #[arg(long = "at", visible_alias = "to", value_name = "TIME", value_parser = values::at_us)]
    at_us: Option<u64>,
    /// Random seed, from 0 to 9007199254740991 [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// The figure to draw: the machines (stage), a sequence diagram, the breakdown of the last outage (anatomy), a
    /// node's state machine (diagram), the metrics (numbers), or a space-time diagram
    #[arg(long, value_name = "FIGURE", value_parser = figures(), default_value = "stage")]
    what: FigureKind,
    /// The node whose state machine is drawn, such as A or M2 [default: the node selected in the link, or the first node]
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// Colour theme
    #[arg(long, value_enum, default_value_t = Theme::Light)]
    theme: Theme,
    /// Maximum width and height in pixels, from 320x200 to 4096x4096. A sequence diagram ignores the height, and is as
    /// tall as its rows need
    #[arg(long, value_name = "WxH", value_parser = parse_size, default_value = "960x600")]
    size: (u32, u32),
    /// Write to this .svg or .png file. A sequence diagram can also be written as Mermaid, to a .mmd file [default: SVG
    /// on standard output]
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Enlarge a PNG by this factor, from 1 to 4, for sharp text on dense screens
    #[arg(long, value_name = "N", value_parser = |text: &str| values::integer(text, 1..=4), default_value = "1")]
    scale: u64,
    #[command(flatten)]
    overrides: Overrides,
    #[command(flatten)]
    sequence: SequenceArgs,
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
    let is_sequence = args.what == FigureKind::Sequence;
    let is_mermaid = args.output.as_deref().and_then(Path::extension).is_some_and(|it| it.eq_ignore_ascii_case("mmd"));
    if let Some(option) = args.sequence.first_given().or(is_mermaid.then_some("Mermaid")).filter(|_| !is_sequence) {
        return Err(Error::Usage(tr!(
            "{option} applies only to a sequence diagram: add --what sequence.",
            "{option} 只适用于时序图：请加上 --what sequence。"
        )));
    }
    let extensions: &[&str] = if is_sequence { &["svg", "png", "mmd"] } else { &["svg", "png"] };
    let file = args.output.as_deref().map(|path| OutputFile::new(path, extensions)).transpose()?;
    let (is_png, scale) = (file.as_ref().is_some_and(|file| file.extension == "png"), args.scale as u32);
    if scale > 1 && !is_png {
        return Err(Error::Usage(tr!(
            "--scale applies only to a PNG: add -o FILE.png.",
            "--scale 只适用于 PNG：请加上 -o FILE.png。"
        )));
    }
    if args.size.0.max(args.size.1) * scale > MAX_PNG_SIDE {
        return Err(Error::Usage(tr!(
            "--size times --scale: a PNG can be at most {MAX_PNG_SIDE} pixels wide and high.",
            "--size 乘以 --scale：PNG 的宽和高最多为 {MAX_PNG_SIDE} 像素。"
        )));
    }
    let mut playback = open(&args.scenario, &args.overrides)?;
    if args.what != FigureKind::Stage && !is_sequence || args.sequence.has_subject() {
        crate::document::check_service(&playback.name, &playback.session.scenario)?;
    }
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
    let (width, height) = (args.size.0.into(), args.size.1.into());
    let options = FigureOptions { lang: lang(), palette: args.theme.palette(), width, height };
    let machine = machine(&player, args.node.as_deref(), selected)?;
    let text = match is_sequence.then(|| args.sequence.figure(&player, args.at_us.is_some())).transpose()? {
        Some(sequence) if is_mermaid => sequence.mermaid(),
        Some(sequence) => figure::sequence(&sequence, &options),
        None => args.what.draw(&player, machine, &options),
    };
    match file {
        Some(file) if is_png => file.write(&Rasterizer::new()?.png(&text, scale as f32)?)?,
        Some(file) => file.write(text.as_bytes())?,
        None => out.write_all(text.as_bytes())?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns the machine with this name. Without a name, returns the one selected in the link, or else the first node.
fn machine(player: &Player, name: Option<&str>, selected: Option<Target>) -> Result<MachineId, Error> {
    let config = player.world().config();
    let Some(wanted) = name else {
        let selected = selected.and_then(|target| player.run().resolve(target).ok());
        return Ok(selected.unwrap_or(config.layout.first_node()));
    };
    let names = Names::of_player(player);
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
