//! Checks a kind of drill, by generating drills from it and verifying that each is fair.

use std::io::{self, Write};
use std::path::Path;

use ha_lab_drill::{Error, Kind, Ticket, text, verify};
use ha_lab_engine::lesson::limits::DOCUMENT_BYTES;
use serde_json::{Value as Json, json};

use super::Status;
use crate::commands::drill::located;
use crate::input;
use crate::language::{lang, localized, tr};

/// How many drill numbers are tried at each of the kind's levels.
const NUMBERS: u32 = 4;

/// Returns the text of a file if it is meant as a kind.
pub fn source(file: &str) -> Option<String> {
    let (text, _) = Path::new(file).is_file().then(|| input::read(file, DOCUMENT_BYTES))?.ok()?;
    Kind::is_kind(&text).then_some(text)
}

pub fn check(file: &str, source: &str, is_json: bool, out: &mut impl Write) -> io::Result<(Status, Json)> {
    let (status, drills, problems) = match unfair_drills(source) {
        Ok((drills, problems)) => (if problems.is_empty() { Status::Passed } else { Status::Failed }, drills, problems),
        Err(error) => (Status::Invalid, 0, vec![(None, error)]),
    };
    if !is_json {
        for (ticket, problem) in &problems {
            match ticket {
                Some(ticket) => writeln!(out, "{} ({})", located(problem, Some(file)), text::title(lang(), ticket))?,
                None => eprintln!("halab: {}", located(problem, Some(file))),
            }
        }
        if problems.is_empty() {
            writeln!(
                out,
                "{}",
                tr!(
                    "{file}: a valid kind of drill; {drills} drills verified",
                    "{file}：有效的演练类型，已验证 {drills} 次演练"
                )
            )?;
        }
    }
    let problems = problems.iter().map(|(ticket, problem)| {
        let (number, level) = ticket.as_ref().map(|ticket| (ticket.number, ticket.level)).unzip();
        json!({ "line": problem.line, "message": localized(&problem.message), "number": number, "level": level })
    });
    let (problems, valid) = (problems.collect::<Vec<_>>(), status != Status::Invalid);
    Ok((status, json!({ "name": file, "kind": "drill", "valid": valid, "drills": drills, "problems": problems })))
}

/// What is wrong, with the drill in which it was found.
type Problems = Vec<(Option<Ticket>, Error)>;

/// Returns the number of drills that were tried, and the problems of the first unfair one at each level.
fn unfair_drills(source: &str) -> Result<(u32, Problems), Error> {
    let (mut drills, mut all) = (0, Vec::new());
    let kind = Kind::read(source)?;
    for &level in &kind.levels {
        for number in 1..=NUMBERS {
            let ticket = Ticket { kind: Some(source.to_owned()), ..Ticket::newest(number, level) };
            let (_, problems) = verify(&ticket)?;
            drills += 1;
            if !problems.is_empty() {
                all.extend(problems.into_iter().map(|problem| (Some(ticket.clone()), problem)));
                break;
            }
        }
    }
    Ok((drills, all))
}
