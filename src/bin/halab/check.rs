//! `halab check`: whether documents are valid, and whether what they claim is so.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::lesson::{Condition, Lesson, Master, ObservedValue, Step, StepResult, Verdict};
use ha_lab_engine::scenario::{Problems, Text};
use ha_lab_text::lesson::{claimed, found};
use ha_lab_text::{self as i18n, Lang};
use lexopt::prelude::*;
use serde_json::{Value as Json, json};

use super::args::{Command, Topic, usage};
use super::opened::{Document, Kind, Opened, open};
use super::overrides::Overrides;
use super::proofread::{self, Finding};
use super::watch::{ended, watched};
use super::{Failure, INTERRUPTED};

const EN: Lang = Lang::En;

/// Options of `halab check`.
#[derive(Debug, PartialEq)]
pub struct CheckOptions {
    pub files: Vec<String>,
    pub overrides: Overrides,
    pub json: bool,
}

pub const CHECK_HELP: &str = "\
halab check FILE... [--timings SYSTEM] [--set FIELD=VALUE]... [--json]

Says of each scenario, moment and lesson whether it is valid. If not, names every field that is wrong: what it was, and what
would be right. Plays what a lesson claims and what its runs answer (docs/lesson-format.md), and prints what was claimed and
what happened. Names a lesson's dead links and missing translations, and computes the figures of one in Markdown.

  FILE           a file, a ready scenario's name, a link of the page, or - for standard input
  --json         print it as JSON, problems included

Exit status: 0 if all is well, 1 if a claim does not hold, a question has no answer, a link plays differently than when it
was made, or a lesson in Markdown has a dead link, a missing translation or a wrong figure;
2 if something is not valid.
";

/// Reads the arguments of `halab check`.
pub fn check_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut options = CheckOptions { files: Vec::new(), overrides: Overrides::default(), json: false };
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Check)),
            Value(name) => options.files.push(name.string().map_err(usage)?),
            Long("timings") => options.overrides.read_timings(parser)?,
            Long("set") => options.overrides.read_set(parser)?,
            Long("json") => options.json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    if options.files.is_empty() {
        return Err(Failure::Usage("This command takes one FILE or more; 0 given.".to_owned()));
    }
    Ok(Command::Check(options))
}

/// How it all ended: the worst counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum End {
    Well = 0,
    Differs = 1,
    Invalid = 2,
    Stopped = INTERRUPTED as isize,
}

pub fn check(options: &CheckOptions, out: &mut impl Write) -> Result<ExitCode, Failure> {
    let mut end = End::Well;
    let mut files = Vec::new();
    for file in &options.files {
        let (ended, report) = match open(file, &options.overrides) {
            Ok(Document { opened, name, prose, replaced }) => {
                let (ended, mut report) = one(&opened, &name, &prose, options.json, out)?;
                replaced.add_to(&mut report);
                if !options.json {
                    replaced.print_for(&name, out)?;
                }
                (ended, report)
            }
            Err(failure) => (End::Invalid, refused(&failure, options.json)),
        };
        files.push(report);
        end = end.max(ended);
        if ended == End::Stopped {
            break;
        }
    }
    if options.json {
        let whole = json!({ "engine_version": env!("CARGO_PKG_VERSION"), "files": files });
        serde_json::to_writer_pretty(&mut *out, &whole).map_err(io::Error::from)?;
        writeln!(out)?;
    }
    out.flush()?;
    Ok(ExitCode::from(end as u8))
}

/// Says what is wrong, and goes on with the next file.
fn refused(failure: &Failure, json: bool) -> Json {
    let report = |name: &str, kind: Kind, problems: &Problems| {
        let problems = problems.0.iter().map(
            |problem| json!({ "path": problem.path, "found": problem.found, "expected": problem.expected.to_string() }),
        );
        json!({ "name": name, "kind": kind.to_string(), "valid": false, "problems": problems.collect::<Vec<_>>() })
    };
    match failure {
        Failure::Scenario { name, problems } if json => report(name, Kind::Scenario, problems),
        Failure::Document { name, kind, problems } if json => report(name, *kind, problems),
        _ => {
            eprintln!("halab: {failure}");
            Json::Null
        }
    }
}

fn one(opened: &Opened, name: &str, prose: &[String], json: bool, out: &mut impl Write) -> io::Result<(End, Json)> {
    let (kind, steps) = match opened {
        Opened::Scenario(_) => (Kind::Scenario, Vec::new()),
        Opened::Moment(moment) => (Kind::Moment, vec![Step::of((**moment).clone())]),
        Opened::Lesson(lesson) => (Kind::Lesson, lesson.steps.clone()),
    };
    let what = |steps: u64| if steps == 1 { "1 step".to_owned() } else { format!("{steps} steps") };
    let all = steps.len() as u64;
    let mut findings = if let Opened::Lesson(lesson) = opened { proofread::words(lesson) } else { Vec::new() };
    let played = watched(&what(all), |progress| {
        progress.expect(all);
        let mut played = Vec::new();
        for step in &steps {
            let Some(one) = step.play(|| progress.is_stopped()) else { break };
            let figures = proofread::figures(played.len() + 1, step, prose, progress);
            if progress.is_stopped() {
                break;
            }
            findings.extend(figures);
            played.push(one);
            progress.reach(played.len() as u64);
        }
        played
    });
    findings.sort_by_key(|finding| finding.step);
    // In JSON, any text may leave a language out.
    let is_strict = !prose.is_empty();
    if !json {
        match opened {
            Opened::Scenario(_) => writeln!(out, "{name} is a valid scenario.")?,
            Opened::Moment(moment) => {
                let (at, title) = (i18n::clock(moment.session.now.us()), title(&moment.session.scenario.title));
                writeln!(out, "{name} is a valid moment: {at} of {title}.")?;
            }
            Opened::Lesson(Lesson { title: of, .. }) => {
                writeln!(out, "{name} is a valid lesson: {}, {}.", title(of), what(all))?;
            }
        }
        for (number, (step, played)) in steps.iter().zip(&played).enumerate() {
            print(number + 1, played, kind, out)?;
            answer(number + 1, step, played, out)?;
        }
        print_findings(&findings, is_strict, out)?;
        if prose.iter().any(String::is_empty) {
            writeln!(out, "It has one language only: NAME.en.md and NAME.zh.md belong side by side.")?;
        }
    }
    let is_well = |(step, played): (&Step, &StepResult)| {
        played.is_same != Some(false)
            && played.verdicts.iter().all(|verdict| verdict.holds)
            && is_answered(step, played)
    };
    let end = if (played.len() as u64) < all {
        ended(played.len() as u64, all, what);
        End::Stopped
    } else if steps.iter().zip(&played).all(is_well) && (!is_strict || findings.iter().all(|finding| finding.holds)) {
        End::Well
    } else {
        End::Differs
    };
    let mut report = json!({ "name": name, "kind": kind.to_string(), "valid": true, "problems": [] });
    if kind != Kind::Scenario {
        report["steps"] = steps.iter().zip(&played).map(|(step, played)| step_json(step, played)).collect();
    }
    if kind == Kind::Lesson {
        let one = |one: &Finding| json!({ "step": one.step, "of": one.of, "said": one.said, "holds": one.holds });
        report["text"] = findings.iter().map(one).collect();
    }
    Ok((end, report))
}

fn print_findings(findings: &[Finding], is_strict: bool, out: &mut impl Write) -> io::Result<()> {
    let wrong = if is_strict { "FAILS" } else { "note " };
    for together in findings.chunk_by(|one, other| one.step == other.step) {
        match together[0].step {
            Some(step) => writeln!(out, "step {step}, its text")?,
            None => writeln!(out, "before the first step")?,
        }
        for Finding { said, holds, .. } in together {
            writeln!(out, "  {}  {}", if *holds { "holds" } else { wrong }, said.replace(char::is_control, " "))?;
        }
    }
    Ok(())
}

/// In quotation marks; whoever wrote the file shall not write to the terminal.
fn title(title: &Text) -> String {
    let title = if title.en.is_empty() { &title.zh } else { &title.en };
    if title.is_empty() {
        "without a title".to_owned()
    } else {
        format!("“{}”", title.replace(char::is_control, " "))
    }
}

fn print(number: usize, played: &StepResult, kind: Kind, out: &mut impl Write) -> io::Result<()> {
    if kind == Kind::Lesson && (played.is_same == Some(false) || !played.verdicts.is_empty()) {
        writeln!(out, "step {number}, {}", i18n::clock(played.at.us()))?;
    }
    if played.is_same == Some(false) {
        writeln!(out, "  differs  Another release made the link: the same actions lead to another run in this one.")?;
    }
    for verdict in &played.verdicts {
        let word = if verdict.holds { "holds" } else { "FAILS" };
        writeln!(out, "  {word}  {}; found: {}", claimed(EN, &verdict.fact), found(EN, verdict))?;
    }
    Ok(())
}

/// Whether what the run answered can be an answer; where it was not asked, nothing is missing.
fn is_answered(step: &Step, played: &StepResult) -> bool {
    let came = played.came.as_ref();
    step.forecast().zip(came).is_none_or(|(forecast, came)| forecast.of.is_answered_by(came))
}

/// What the run answers to the question of a step.
fn answer(number: usize, step: &Step, played: &StepResult, out: &mut impl Write) -> io::Result<()> {
    let (Some(forecast), Some(came)) = (step.forecast(), &played.came) else { return Ok(()) };
    let word = if is_answered(step, played) { "answer" } else { "FAILS " };
    writeln!(out, "step {number}, {}", i18n::clock(forecast.until.us()))?;
    writeln!(out, "  {word} {}", i18n::forecast::answer(EN, forecast.of, came))
}

fn step_json(step: &Step, played: &StepResult) -> Json {
    let claims = played.verdicts.iter().map(|verdict| {
        let of = match verdict.fact {
            Condition::Master(_) => "master",
            Condition::Within(figure, _) => figure.name(),
        };
        json!({ "of": of, "claimed": claimed(EN, &verdict.fact), "found": raw(verdict), "holds": verdict.holds })
    });
    let mut report =
        json!({ "at_us": played.at.us(), "same_trace": played.is_same, "claims": claims.collect::<Vec<_>>() });
    if let (Some(forecast), Some(came)) = (step.forecast(), &played.came) {
        report["answer"] = json!({
            "of": forecast.of.name(),
            "until_us": forecast.until.us(),
            "found": i18n::forecast::answer(EN, forecast.of, came),
            "holds": is_answered(step, played),
        });
    }
    report
}

/// Times in microseconds, shares from 0 to 1.
fn raw(verdict: &Verdict) -> Json {
    match verdict.found {
        ObservedValue::Amount(amount) => amount.into(),
        ObservedValue::Share(share) => share.fraction().into(),
        ObservedValue::Master(Master::Nobody) | ObservedValue::Nothing => Json::Null,
        ObservedValue::Master(Master::Node(_)) => found(EN, verdict).into(),
    }
}
