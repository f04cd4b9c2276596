//! `halab check`: validates scenarios, links and lessons, and verifies a lesson's claims.

mod challenge;
mod drill;
mod story;

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::lesson::{Condition, Lesson, Master, ObservedValue, Step, StepResult, Verdict};
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::{Scenario, Text};
use ha_lab_sim::SimTime;
use ha_lab_study::Progress;
use ha_lab_text as i18n;
use ha_lab_text::lesson::{claimed_in, found_in};
use ha_lab_view::lesson::check::{self, OtherPages, is_answered};
use serde_json::{Value as Json, json};

use crate::document::{Content, Document, Kind, open};
use crate::error::{BAD_INPUT, Error, INTERRUPTED};
use crate::language::{lang, localized, pick, tr};
use crate::output::{left, write_json};
use crate::overrides::Overrides;
use crate::persistence::{self, Replay};
use crate::progress;

const AFTER_HELP: &str = "\
Exit status:
  0  everything is valid
  1  a claim does not hold, a question has no answer, a link gives a different run than when it was made,
     a step's panels, subject, marks, turn or task don't match its run or its text, a caption's event
     never happens, a control or a formula has a mistake, a picture is missing, a number in a text is wrong,
     a challenge names an unknown setting or isn't solved by its attached settings, a kind of drill gives an
     unfair drill, a Markdown lesson has a dead link or a missing translation, or configuration files have a
     problem that prevents recovery
  2  a document is not valid";

/// Validate scenarios, links and lessons, and check that what a lesson claims happens in its runs
///
/// For an invalid document, names every invalid field with its value and the expected value. For a lesson, runs its claims and
/// questions (see docs/lesson-format.md), and prints what was claimed and what happened. Also reports a lesson's dead links and
/// missing translations, and recalculates the numbers in a Markdown lesson. For a kind of drill (see docs/drills.md), plays
/// several drills of each level.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// A file, a built-in scenario, a link, or - for standard input
    #[arg(value_name = "FILE", required = true)]
    files: Vec<String>,
    /// Print the results as JSON, including the problems
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

/// The addresses of drills and levels, for the check of a lesson's links.
pub const OTHER_PAGES: OtherPages = OtherPages {
    is_drill: |address| ha_lab_drill::Address::read(address).is_ok(),
    is_level: |number| ha_lab_levels::Level::try_from(number).is_ok(),
};

/// The result of one check.
struct Finding {
    /// The step's number, from 1. `None` for a scenario, and for a lesson's title and introduction.
    step: Option<usize>,
    kind: &'static str,
    message: String,
    holds: bool,
}

impl Finding {
    fn of(index: Option<usize>, check::Finding { kind, message, holds }: check::Finding) -> Self {
        Self { step: index.map(|index| index + 1), kind, message, holds }
    }
}

/// The result of checking a document, which is also its exit status. The command exits with the worst one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Status {
    Passed = 0,
    Failed = 1,
    Invalid = BAD_INPUT as isize,
    Interrupted = INTERRUPTED as isize,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let mut worst = Status::Passed;
    let mut reports = Vec::new();
    for file in &args.files {
        if let Some(kind) = drill::source(file) {
            let (status, report) = drill::check(file, &kind, args.json, out)?;
            reports.push(report);
            worst = worst.max(status);
            continue;
        }
        let (status, report) = match open(file, &args.overrides) {
            Ok(document) => {
                let check = Check::run(&document);
                if !args.json {
                    check.print(out)?;
                }
                (check.finish(), check.json())
            }
            Err(error @ Error::Broken { .. }) => (Status::Failed, report_invalid(&error, args.json)),
            Err(error) => (Status::Invalid, report_invalid(&error, args.json)),
        };
        reports.push(report);
        worst = worst.max(status);
        if status == Status::Interrupted {
            break;
        }
    }
    if args.json {
        write_json(out, &json!({ "engine_version": env!("CARGO_PKG_VERSION"), "files": reports }))?;
    }
    Ok(ExitCode::from(worst as u8))
}

/// Reports a file that failed to load. With `--json`, validation errors go into the result; other errors go to standard error.
fn report_invalid(error: &Error, json: bool) -> Json {
    match error {
        Error::Document { name, kind, problems } if json => {
            let problems = problems.0.iter().map(
                |problem| json!({ "path": problem.path, "found": problem.found, "expected": problem.expected.to_string() }),
            );
            json!({ "name": name, "kind": kind.to_string(), "valid": false, "problems": problems.collect::<Vec<_>>() })
        }
        Error::Yaml { name, error } if json => {
            let problems = error.mistakes.iter().map(
                |mistake| json!({ "path": "", "found": "", "expected": i18n::mistake(lang(), &mistake.kind), "line": mistake.line }),
            );
            json!({ "name": name, "kind": Kind::Scenario.to_string(), "valid": false, "problems": problems.collect::<Vec<_>>() })
        }
        Error::Broken { name, problems } if json => {
            let problems = problems.iter().map(|problem| json!({ "path": "", "found": "", "expected": problem }));
            json!({ "name": name, "kind": Kind::Scenario.to_string(), "valid": false, "problems": problems.collect::<Vec<_>>() })
        }
        _ => {
            eprintln!("halab: {error}");
            Json::Null
        }
    }
}

/// The results of checking one valid document.
struct Check<'a> {
    document: &'a Document,
    kind: Kind,
    /// A lesson's steps. A snapshot is checked as a single step, and a scenario has none.
    steps: Vec<Step>,
    /// The result of each step. After Ctrl-C, there are fewer results than steps.
    results: Vec<StepResult>,
    findings: Vec<Finding>,
    /// Whether Ctrl-C came before the first step.
    is_stopped: bool,
}

impl<'a> Check<'a> {
    fn run(document: &'a Document) -> Self {
        let (kind, steps, mut findings) = match &document.content {
            Content::Scenario(_) => (Kind::Scenario, Vec::new(), Vec::new()),
            Content::Snapshot(snapshot) => (Kind::Snapshot, vec![Step::of((**snapshot).clone())], Vec::new()),
            Content::Lesson(lesson) => {
                let findings = check::texts(lesson, lang(), OTHER_PAGES).into_iter();
                (Kind::Lesson, lesson.steps.clone(), findings.map(|(index, it)| Finding::of(index, it)).collect())
            }
        };
        let (mut results, mut is_stopped) = (Vec::new(), false);
        progress::track(&steps_label(steps.len() as u64), |progress| {
            progress.expect(steps.len() as u64);
            if let Content::Scenario(scenario) = &document.content {
                findings = story::check(scenario, progress);
                let until = SimTime::from_us(scenario.until_us);
                findings.extend(check_persistence(
                    None,
                    Replay { scenario, seed: scenario.seed, actions: &[], until },
                    progress,
                ));
            }
            is_stopped = progress.is_stopped();
            for step in &steps {
                let Some(result) = step.play(|| progress.is_stopped()) else { break };
                let (index, stop) = (results.len(), || progress.is_stopped());
                let mut from_fields = check::fields(&steps, index, lang(), &stop);
                from_fields.extend(check::solution::check(step, lang(), &stop).unwrap_or_default());
                let number = Some(index + 1);
                let from_challenge = challenge::check(results.len() + 1, step, progress);
                let Session { scenario, seed, actions, .. } = &step.snapshot.session;
                let replay = Replay { scenario, seed: *seed, actions, until: step.until() };
                findings.extend(check_persistence(number, replay, progress));
                if progress.is_stopped() {
                    break;
                }
                findings.extend(from_fields.into_iter().map(|it| Finding::of(Some(index), it)).chain(from_challenge));
                results.push(result);
                progress.reach(results.len() as u64);
            }
        });
        findings.sort_by_key(|finding| finding.step);
        Self { document, kind, steps, results, findings, is_stopped }
    }

    /// Whether a finding fails the check, instead of being a note.
    fn fails(&self, finding: &Finding) -> bool {
        let shared = check::Finding { kind: finding.kind, message: String::new(), holds: finding.holds };
        ![challenge::KIND, persistence::KIND].contains(&finding.kind)
            && shared.fails(!self.document.markdown.is_empty())
    }

    /// Returns the status, and reports an interruption on standard error.
    fn finish(&self) -> Status {
        if self.results.len() < self.steps.len() || self.is_stopped {
            _ = progress::finish(self.results.len() as u64, self.steps.len() as u64, steps_label);
            return Status::Interrupted;
        }
        let steps_pass = self
            .steps
            .iter()
            .zip(&self.results)
            .all(|(step, result)| check::run_failures(step, result, lang()).is_empty());
        let texts_pass = !self.findings.iter().any(|finding| self.fails(finding));
        if steps_pass && texts_pass { Status::Passed } else { Status::Failed }
    }

    fn json(&self) -> Json {
        let mut report =
            json!({ "name": self.document.name, "kind": self.kind.to_string(), "valid": true, "problems": [] });
        if self.kind != Kind::Scenario {
            report["steps"] =
                self.steps.iter().zip(&self.results).map(|(step, result)| step_json(step, result)).collect();
        }
        if self.kind == Kind::Lesson || !self.findings.is_empty() {
            let to_json = |finding: &Finding| {
                let Finding { step, kind, message, holds } = finding;
                json!({ "step": step, "of": kind, "said": message, "holds": holds })
            };
            report["text"] = self.findings.iter().map(to_json).collect();
        }
        self.document.preset_report.add_to(&mut report);
        report
    }

    fn print(&self, out: &mut impl Write) -> io::Result<()> {
        let Document { content, name, markdown, preset_report } = self.document;
        match content {
            Content::Scenario(_) => writeln!(out, "{}", tr!("{name} is a valid scenario.", "{name} 是有效的场景。"))?,
            Content::Snapshot(snapshot) => {
                let (at, title) = (i18n::clock(snapshot.session.now.us()), quoted(&snapshot.session.scenario.title));
                writeln!(
                    out,
                    "{}",
                    tr!("{name} is a valid moment: {at} of {title}.", "{name} 是有效的快照：{title}，时间 {at}。")
                )?;
            }
            Content::Lesson(Lesson { title, steps, .. }) => {
                let (title, steps) = (quoted(title), steps_label(steps.len() as u64));
                writeln!(
                    out,
                    "{}",
                    tr!("{name} is a valid lesson: {title}, {steps}.", "{name} 是有效的课程：{title}，共 {steps}。")
                )?;
            }
        }
        for ((step, result), number) in self.steps.iter().zip(&self.results).zip(1..) {
            print_claims(number, step, result, self.kind, out)?;
            print_answer(number, step, result, out)?;
        }
        print_findings(self, out)?;
        if markdown.iter().any(String::is_empty) {
            let note = pick(
                "It has one language only: NAME.en.md and NAME.zh.md belong side by side.",
                "它只有一种语言：NAME.en.md 和 NAME.zh.md 应放在同一目录。",
            );
            writeln!(out, "{note}")?;
        }
        preset_report.print_for(name, out)
    }
}

fn check_persistence(step: Option<usize>, replay: Replay<'_>, progress: &Progress) -> Option<Finding> {
    Some(Finding { step, kind: persistence::KIND, message: replay.appendonly_remark(progress)?, holds: false })
}

fn steps_label(steps: u64) -> String {
    if steps == 1 { tr!("1 step", "1 步") } else { tr!("{steps} steps", "{steps} 步") }
}

/// Returns the heading of a step's results.
fn step_heading(number: usize, detail: &str) -> String {
    tr!("step {number}, {detail}", "第 {number} 步，{detail}")
}

/// Returns the word that starts a result.
fn outcome_label(holds: bool) -> &'static str {
    if holds { pick("holds", "通过") } else { pick("FAILS", "失败") }
}

fn print_findings(check: &Check, out: &mut impl Write) -> io::Result<()> {
    for group in check.findings.chunk_by(|a, b| a.step == b.step) {
        match group[0].step {
            Some(step) => writeln!(out, "{}", step_heading(step, pick("its text", "正文")))?,
            None if check.kind == Kind::Scenario => {}
            None => writeln!(out, "{}", pick("before the first step", "第一步之前"))?,
        }
        for finding @ Finding { message, holds, .. } in group {
            let label = if *holds || check.fails(finding) { outcome_label(*holds) } else { pick("note ", "提示") };
            writeln!(out, "  {label}  {}", message.replace(char::is_control, " "))?;
        }
    }
    Ok(())
}

/// Returns a title in quotation marks.
fn quoted(title: &Text) -> String {
    let title = localized(title);
    if title.is_empty() { tr!("without a title", "无标题") } else { format!("“{title}”") }
}

fn print_claims(number: usize, step: &Step, result: &StepResult, kind: Kind, out: &mut impl Write) -> io::Result<()> {
    if kind == Kind::Lesson && (result.is_same == Some(false) || !result.verdicts.is_empty()) {
        writeln!(out, "{}", step_heading(number, &i18n::clock(result.at.us())))?;
    }
    if result.is_same == Some(false) {
        writeln!(out, "  {}  {}", pick("differs", "不一致"), i18n::lesson::check::texts(lang()).differs)?;
    }
    for verdict in &result.verdicts {
        let claim = i18n::lesson::check::claim(lang(), verdict, &step.snapshot.session.scenario);
        writeln!(out, "  {}  {claim}", outcome_label(verdict.holds))?;
    }
    Ok(())
}

/// Prints the run's answer to the step's question.
fn print_answer(number: usize, step: &Step, result: &StepResult, out: &mut impl Write) -> io::Result<()> {
    let (Some(forecast), Some(outcome)) = (step.forecast(), &result.came) else { return Ok(()) };
    let label = if is_answered(step, result) { pick("answer", "答案") } else { outcome_label(false) };
    writeln!(out, "{}", step_heading(number, &i18n::clock(forecast.until.us())))?;
    writeln!(out, "  {} {}", left(label, pick(6, 5)), i18n::lesson::forecast::answer(lang(), forecast.of, outcome))
}

fn step_json(step: &Step, result: &StepResult) -> Json {
    let scenario = &step.snapshot.session.scenario;
    let claims = result.verdicts.iter().map(|verdict| {
        let subject = match verdict.fact {
            Condition::Master(_) if scenario.conventions().has_own_names => "leader",
            Condition::Master(_) => "master",
            Condition::Within(metric, _) => metric.name(),
        };
        let (claimed, found) = (claimed_in(lang(), &verdict.fact, scenario), measured_json(verdict, scenario));
        json!({ "of": subject, "claimed": claimed, "found": found, "holds": verdict.holds })
    });
    let mut report =
        json!({ "at_us": result.at.us(), "same_trace": result.is_same, "claims": claims.collect::<Vec<_>>() });
    if let (Some(forecast), Some(outcome)) = (step.forecast(), &result.came) {
        report["answer"] = json!({
            "of": forecast.of.name(),
            "until_us": forecast.until.us(),
            "found": i18n::lesson::forecast::answer(lang(), forecast.of, outcome),
            "holds": is_answered(step, result),
        });
    }
    report
}

/// Returns the measured value of a claim: times in microseconds, shares from 0 to 1.
fn measured_json(verdict: &Verdict, scenario: &Scenario) -> Json {
    match verdict.found {
        ObservedValue::Amount(amount) => amount.into(),
        ObservedValue::Share(share) => share.fraction().into(),
        ObservedValue::Master(Master::Nobody) | ObservedValue::Nothing => Json::Null,
        ObservedValue::Master(Master::Node(_)) => found_in(lang(), verdict, scenario).into(),
    }
}
