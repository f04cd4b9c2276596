//! Turns the command's arguments into solutions: one for each file, or for each link in a file.

use std::collections::BTreeSet;
use std::path::Path;

use ha_lab_engine::lesson::{HandIn, Student};
use ha_lab_engine::scenario::{self, Scenario};
use ha_lab_engine::snapshot::SnapshotError;
use serde_json::Value;

use super::files::{Collector, Unreadable};
use super::links::{self, Link, NoSnapshot};
use super::{Args, class_list, names};
use crate::document::{Loaded, Source, is_link};
use crate::error::Error;
use crate::input;
use crate::language::{localized, pick};
use crate::overrides::Overrides;
use crate::preset_report::PresetReport;

/// A file with this many links is a chat or a list, and not one student's.
const MIN_CHAT_LINKS: usize = 3;

/// Something that was handed in.
pub struct Solution {
    /// Its name in reports: the argument or the path, with a number if the file has several links.
    pub name: String,
    /// The parts of its path. A link in a chat has its sender as the last part, which is empty if that is unknown.
    pub place: Vec<String>,
    pub work: Result<Work, Failure>,
}

/// A solution that could be read.
#[derive(Default)]
pub struct Work {
    pub scenario: Scenario,
    /// The hand-in, unless the solution is a plain scenario or snapshot.
    pub hand_in: Option<Box<HandIn>>,
    /// The hand-in of a drill. The scenario is then the default one.
    pub drill: Option<Box<ha_lab_drill::HandIn>>,
    /// The hand-in of a failover program, which is in the scenario.
    pub code: Option<ha_lab_levels::HandIn>,
    pub preset_report: PresetReport,
}

/// Why a solution can't be read.
pub struct Failure {
    /// The reason, for a cell of the table.
    pub reason: String,
    /// The full error, which names the file.
    pub message: String,
}

impl Failure {
    fn new(name: &str, reason: &str) -> Self {
        Self { reason: reason.to_owned(), message: format!("{name}: {reason}") }
    }
}

impl Solution {
    /// Returns the student that the solution itself names.
    pub fn author(&self) -> Option<&Student> {
        let work = self.work.as_ref().ok()?;
        let of_drill = work.drill.as_ref().map(|hand_in| &hand_in.student);
        work.hand_in
            .as_ref()
            .map(|hand_in| &hand_in.student)
            .or(of_drill)
            .or(work.code.as_ref().map(|hand_in| &hand_in.student))
            .filter(|student| **student != Student::default())
    }
}

/// Everything that the arguments hold.
#[derive(Default)]
pub struct Collection {
    pub solutions: Vec<Solution>,
    /// The name of each class list, and the student numbers in it.
    pub class_lists: Vec<(String, BTreeSet<String>)>,
    /// The number of system files and repeated folders.
    pub ignored: usize,
}

/// Reads all arguments.
pub fn read_all(args: &Args) -> Result<Collection, Error> {
    let mut all = Collection::default();
    let mut on_file = |name: &str, text| all.add(name, &text, &args.overrides);
    let mut collector = Collector::new([args.output.as_deref(), args.roster.as_deref().map(Path::new)], &mut on_file);
    for argument in &args.solutions {
        if argument == "-" || Path::new(argument).exists() {
            collector.collect(argument)?;
        } else if is_link(argument) {
            collector.add(argument, Ok(argument.clone()));
        } else {
            let built_in = input::read_or_built_in(argument, scenario::MAX_BYTES).map(|(text, _)| text);
            // A misspelt folder must not replace a table of grades with an empty one.
            let built_in = if args.is_table() { Ok(built_in?) } else { built_in };
            collector.add(argument, built_in.map_err(Unreadable::Argument));
        }
    }
    let ignored = collector.ignored;
    Ok(Collection { ignored, ..all })
}

impl Collection {
    fn add(&mut self, name: &str, text: &Result<String, Unreadable>, overrides: &Overrides) {
        let is_argument = text.as_deref().is_ok_and(|text| text == name);
        let place: Vec<String> =
            if is_argument { Vec::new() } else { name.split(['/', '\\']).map(str::to_owned).collect() };
        let work = match text {
            Err(why @ Unreadable::Argument(_)) => Err(Failure { reason: why.reason(), message: why.reason() }),
            Err(why) => Err(Failure::new(name, &why.reason())),
            // Notepad adds its own extension.
            Ok(text)
                if name
                    .to_lowercase()
                    .trim_end_matches(".txt")
                    .rsplit_once('.')
                    .is_some_and(|(_, end)| end == "rhai") =>
            {
                let source = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
                Ok(Work { scenario: ha_lab_levels::system(&source), ..Work::default() })
            }
            Ok(text) => match links::find(text) {
                Err(why) => Err(Failure::new(name, &why.reason())),
                Ok(links) => match as_document(name, text, &links, overrides) {
                    Some(work) => work,
                    None => return self.solutions.extend(read_links(name, &place, links, overrides)),
                },
            },
        };
        let may_be_list = work.is_err() && !matches!(text, Err(Unreadable::Argument(_) | Unreadable::EmptyFolder));
        match may_be_list.then(|| class_list::read(&place, text.as_deref().unwrap_or_default())).flatten() {
            Some(numbers) => self.class_lists.push((name.to_owned(), numbers)),
            None => self.solutions.push(Solution { name: name.to_owned(), place, work }),
        }
    }
}

/// Reads a text as one document. Returns `None` if its links are what was handed in.
fn as_document(name: &str, text: &str, links: &[Link], overrides: &Overrides) -> Option<Result<Work, Failure>> {
    let is_json =
        serde_json::from_str::<Value>(text).is_ok_and(|json| json.get("version").or(json.get("moment")).is_some());
    let is_yaml = matches!(name.to_lowercase().rsplit('.').next(), Some("yaml" | "yml"));
    // A scenario may quote a link, but a chat's export may have a version too.
    let may_be_document = is_json || is_yaml || !links.iter().any(is_snapshot);
    may_be_document.then(|| load(name, text.to_owned(), overrides)).filter(|work| work.is_ok() || links.is_empty())
}

fn is_snapshot(link: &Link) -> bool {
    !matches!(link.document, Err(NoSnapshot::OtherLink))
}

/// Returns a solution for each link in a file.
fn read_links(name: &str, place: &[String], links: Vec<Link>, overrides: &Overrides) -> Vec<Solution> {
    let (count, is_chat) = (links.len(), links.iter().filter(|link| is_snapshot(link)).count() >= MIN_CHAT_LINKS);
    let solution = |(link, number): (Link, usize)| {
        let (mut name, mut place) = (name.to_owned(), place.to_vec());
        if count > 1 {
            name = format!("{name} #{number}");
            let sender = names::sender(&link.context);
            let student = names::read(sender);
            let is_named = student != Student::default();
            // A wrong link must not disappear in the row of the student who sent the right one.
            if is_chat || !student.number.is_empty() || is_named && !is_snapshot(&link) {
                place.push(if is_named { sender } else { "" }.to_owned());
            }
        }
        let work = match link.document {
            Ok(text) => load(&name, text, overrides),
            Err(NoSnapshot::Unopened(why)) => Err(unopened(&name, &why)),
            Err(NoSnapshot::OtherLink) => Err(Failure::new(
                &name,
                pick(
                    "This is the link to a lesson or a scenario, not a hand-in. Ask for the link from “Hand in”.",
                    "这是课程或场景的链接，不是作业。请让学生发送“交作业”生成的链接。",
                ),
            )),
        };
        Solution { name, place, work }
    };
    links.into_iter().zip(1..).map(solution).collect()
}

fn unopened(name: &str, why: &SnapshotError) -> Failure {
    let reason = match why {
        SnapshotError::Newer(_) => {
            pick("It was made by a newer release. Update halab.", "它由更新的版本生成，请升级 halab。")
        }
        _ => pick("The link or hand-in is incomplete or damaged.", "链接或作业文件不完整，或已损坏。"),
    };
    Failure::new(name, reason)
}

fn load(name: &str, text: String, overrides: &Overrides) -> Result<Work, Failure> {
    let (json, is_json) = (serde_json::from_str(&text).unwrap_or_default(), text.trim_start().starts_with('{'));
    if let Some(hand_in) = ha_lab_drill::HandIn::from_value(&json) {
        let drill = Some(Box::new(hand_in.map_err(|error| Failure::new(name, &localized(&error.message)))?));
        return Ok(Work { drill, ..Work::default() });
    }
    let invalid = |error: Error| {
        let reason = if is_json {
            pick("The file is incomplete, or is not a valid solution.", "文件不完整，或不是有效的方案。")
        } else {
            pick("The file has no solution, and no link to one.", "文件中没有方案，也没有方案的链接。")
        };
        Failure { reason: reason.to_owned(), message: error.to_string() }
    };
    let source = Source::Text { text, name: name.to_owned() };
    let Loaded { scenario, preset_report, .. } = source.load(overrides).map_err(invalid)?;
    let hand_in = HandIn::from_value(&json).map_err(|why| unopened(name, &why))?;
    let code = ha_lab_levels::HandIn::from_value(&json).map_err(|why| unopened(name, &why))?;
    Ok(Work { scenario, hand_in: hand_in.map(Box::new), drill: None, code, preset_report })
}
