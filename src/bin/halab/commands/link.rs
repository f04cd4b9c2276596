//! `halab link`: prints a link to a point in a run, or to a lesson.

use std::io::Write;
use std::process::ExitCode;
use std::time::Duration;

use ha_lab_engine::lesson::{Edition, Lesson};
use ha_lab_engine::player::Player;
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_text::{self as i18n, Lang};
use ha_lab_view::lesson::{MAX_CHAT_LINK, MAX_LINKED_PICTURE_BYTES, check};

use super::SCENARIO_HELP;
use super::check::OTHER_PAGES;
use crate::document::{Content, Playback, Source};
use crate::error::Error;
use crate::language::{lang, tr};
use crate::overrides::Overrides;
use crate::{progress, values};

/// The time after which the check of a step is given up.
const CHECK_TIME: Duration = Duration::from_secs(2);

/// Print a link to a point in a run, or to a lesson
///
/// The link is the fragment that the page's URL ends in when it shows that point. Given a lesson (a JSON or Markdown file, or its link),
/// prints the link to the students' version, which has neither the notes nor the solutions of challenges.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// The point in the run: 500ms, 12s, 1.5m [default: the start, or the time that a link points to]
    #[arg(long = "at", value_name = "TIME", value_parser = values::at_us)]
    at_us: Option<u64>,
    /// Random seed, from 0 to 9007199254740991 [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// Print a full URL of the lab at this address, such as `http://127.0.0.1:8080/`
    #[arg(long, value_name = "ADDRESS")]
    page: Option<String>,
    /// For a lesson: also remove the correct answers and explanations
    #[arg(long, conflicts_with_all = ["with_solutions", "with_notes"])]
    no_answers: bool,
    /// For a lesson: keep the solutions of challenges
    #[arg(long)]
    with_solutions: bool,
    /// For a lesson: keep the lecturer's notes and the solutions
    #[arg(long)]
    with_notes: bool,
    /// For a lesson: print the students' version as JSON instead of a link
    #[arg(long, conflicts_with = "page")]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let source = Source::read(&args.scenario)?;
    let page = args.page.as_deref().and_then(|page| page.split('#').next()).unwrap_or_default();
    if source.is_lesson()
        && let Content::Lesson(lesson) = source.open(&args.overrides)?.content
    {
        return print_lesson(&lesson, page, args, out);
    }
    if args.no_answers || args.with_solutions || args.with_notes || args.json {
        return Err(Error::Usage(
            "Only a lesson takes --no-answers, --with-solutions, --with-notes and --json.".to_owned(),
        ));
    }
    let mut playback = session(&source, &args.overrides)?;
    playback.session.seed = args.seed.unwrap_or(playback.session.seed);
    let at = args.at_us.map_or(playback.session.now, SimTime::from_us);
    let player = match run_to(playback, at) {
        Ok(player) => player,
        Err(code) => return Ok(code),
    };
    writeln!(out, "{page}#m={}", Snapshot::of(&player).to_link())?;
    Ok(ExitCode::SUCCESS)
}

fn print_lesson(lesson: &Lesson, page: &str, args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    if args.at_us.is_some() || args.seed.is_some() {
        return Err(Error::Usage(
            "A lesson sets its own times and seeds, so it takes neither --at nor --seed.".to_owned(),
        ));
    }
    report_failures(lesson);
    let lesson = lesson.edition(match args {
        Args { with_notes: true, .. } => Edition::Teacher,
        Args { with_solutions: true, .. } => Edition::WithSolutions,
        Args { no_answers: true, .. } => Edition::WithoutAnswers,
        _ => Edition::Students,
    });
    if args.json {
        write!(out, "{}", lesson.to_json())?;
        return Ok(ExitCode::SUCCESS);
    }
    if lesson.pictures.bytes() > MAX_LINKED_PICTURE_BYTES {
        let reason =
            i18n::lesson::pictures::too_large_for_link(lang(), lesson.pictures.bytes(), MAX_LINKED_PICTURE_BYTES);
        return Err(Error::Usage(tr!("{reason} Use --json to print a file.", "{reason}请使用 --json 输出文件。")));
    }
    let link = format!("{page}{}", lesson.to_link());
    if link.len() > MAX_CHAT_LINK {
        eprintln!(
            "halab: the link has {} characters, and chat apps may cut it off; --json prints a file instead",
            link.len()
        );
    }
    writeln!(out, "{link}")?;
    Ok(ExitCode::SUCCESS)
}

/// Prints what fails the checks of a lesson on standard error.
#[expect(clippy::disallowed_types, reason = "the clock only limits the wait")]
fn report_failures(lesson: &Lesson) {
    let report = |index: Option<usize>, failure: &str| {
        let step = index.map_or_default(|index| i18n::lesson::editor::challenge(lang(), index + 1, None));
        eprintln!("halab: {step}{}", failure.replace(char::is_control, " "));
    };
    for (index, finding) in check::texts(lesson, lang(), OTHER_PAGES).into_iter().filter(|(_, it)| !it.holds) {
        report(index, &finding.message);
    }
    for (index, step) in lesson.steps.iter().enumerate() {
        let deadline = std::time::Instant::now() + CHECK_TIME;
        let stop = || std::time::Instant::now() > deadline;
        let (run, solution) =
            (check::run(&lesson.steps, index, lang(), &stop), check::solution::check(step, lang(), &stop));
        let too_slow =
            (run.is_none() || solution.is_none()).then(|| i18n::lesson::check::texts(lang()).too_slow.to_owned());
        let failures = run.into_iter().chain(solution).flatten().filter(|it| !it.holds).map(|it| it.message);
        failures.chain(too_slow).for_each(|failure| report(Some(index), &failure));
    }
}

/// Opens the session that a link or a picture will show, and reports the preset on standard error.
pub fn open(location: &str, overrides: &Overrides) -> Result<Playback, Error> {
    session(&Source::read(location)?, overrides)
}

fn session(source: &Source, overrides: &Overrides) -> Result<Playback, Error> {
    let mut playback = source.playback(overrides)?;
    // As on the page, a description that no longer fits the scenario is dropped.
    if !overrides.is_empty()
        && let Ok(unchanged) = source.playback(&Overrides::default())
    {
        playback.session.scenario.forget_story_of(&unchanged.session.scenario);
    }
    playback.preset_report.print_to_stderr()?;
    Ok(playback)
}

/// Runs the session up to a time. After Ctrl-C, returns the exit status instead.
pub fn run_to(playback: Playback, to: SimTime) -> Result<Player, ExitCode> {
    let (mut player, _) = playback.session.resume();
    let length = |us| i18n::length(Lang::En, us);
    progress::track(&length(to.us()), |progress| {
        progress.expect(to.us());
        let mut previous = None;
        // The player stops advancing when an invariant is violated.
        while !progress.is_stopped() && player.now() < to && previous != Some(player.now()) {
            previous = Some(player.now());
            let stop = to.min(player.now().after(1_000_000));
            player.play(stop, || progress.is_stopped());
            progress.reach(player.now().us());
        }
        if player.now() == to {
            player.seek(to);
        }
    });
    if player.now() < to && player.violation().is_none() {
        return Err(progress::finish(player.now().us(), to.us(), length));
    }
    Ok(player)
}
