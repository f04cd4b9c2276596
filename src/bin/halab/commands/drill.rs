//! `halab drill`: prints a drill's answer, for teachers.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_drill::{Address, Debrief, MAX_KIND_BYTES, Outcome, Shift, Ticket, text};
use serde_json::{Value, json};

use crate::error::Error;
use crate::input;
use crate::language::{items, lang, localized, pick};
use crate::output::{left, widest, write_json};

const AFTER_HELP: &str = "\
Examples:
  halab drill 4821 --level 2
  halab drill 7 --kind my-kind.yaml
To play the drill, add the printed link to the lab's address. See docs/drills.md.";

/// Print the answer to an on-call drill
///
/// Prints the drill's cause and reference response, and the failed requests and lost writes with and without that response.
#[derive(clap::Args)]
#[command(after_help = AFTER_HELP)]
pub struct Args {
    /// The drill's number
    number: u32,
    /// The level: 1 is easy, 2 medium and 3 hard
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=3), default_value_t = 1)]
    level: u8,
    /// Generate the drill from your own kind of cause, instead of the built-in ones
    #[arg(long, value_name = "FILE")]
    kind: Option<String>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

/// Returns the ticket for a number, a level, and optionally the file of a kind.
pub fn ticket(number: u32, level: u8, kind_file: Option<&str>) -> Result<Ticket, Error> {
    let kind = kind_file.map(|file| input::read(file, MAX_KIND_BYTES)).transpose()?;
    Ok(Ticket { kind: kind.map(|(text, _)| text), ..Ticket::new(number, level) })
}

/// Returns an error's message, after the file and the line if it has them.
pub fn located(error: &ha_lab_drill::Error, file: Option<&str>) -> String {
    let message = localized(&error.message);
    match (file, error.line) {
        (None, _) => message,
        (Some(file), 0) => format!("{file}: {message}"),
        (Some(file), line) => format!("{file}:{line}: {message}"),
    }
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let ticket = ticket(args.number, args.level, args.kind.as_deref())?;
    let shift = Shift::start(&ticket).map_err(|error| Error::Drill(located(&error, args.kind.as_deref())))?;
    let debrief = shift.finish(None);
    if args.json {
        write_json(out, &to_json(&debrief))?;
    } else {
        print(&debrief, out)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn to_json(Debrief { drill, alert_s, nothing, reference, .. }: &Debrief) -> Value {
    let run = |run: &Outcome| {
        let restored_s = run.monitoring.healthy_since_s();
        json!({ "failed_requests": run.failed_requests, "lost_writes": run.lost_writes, "restored_s": restored_s })
    };
    json!({
        "number": drill.ticket.number,
        "level": drill.ticket.level,
        "generator": drill.ticket.generator,
        "kind": drill.cause.id,
        "places": drill.places,
        "fault_s": drill.fault_s,
        "alert_s": alert_s,
        "response": drill.response,
        "prevention": drill.prevention,
        "nothing": run(nothing),
        "reference": run(reference),
        "link": Address::Drill(drill.ticket.clone()).fragment(),
    })
}

fn print(debrief: &Debrief, out: &mut impl Write) -> io::Result<()> {
    let (drill, w) = (&debrief.drill, text::page(lang()));
    let mut rows = vec![
        (pick("Kind", "类型"), drill.cause.id.clone()),
        (w.cause, localized(&drill.cause.text)),
        (w.place, items(drill.places.iter().cloned())),
        (w.what_happened, localized(&drill.story)),
    ];
    rows.extend(drill.defect.as_ref().map(|defect| (w.defect, localized(defect))));
    rows.extend([
        (w.evidence, localized(&drill.evidence)),
        (w.response, items(drill.response.iter().map(|order| text::order(lang(), order)))),
        (w.prevention, localized(&debrief.best_prevention().text)),
        (w.nothing, text::harm(lang(), &debrief.nothing)),
        (w.reference, text::harm(lang(), &debrief.reference)),
        (pick("Link", "链接"), Address::Drill(drill.ticket.clone()).fragment()),
        (w.class_link, Address::Assignment(drill.ticket.clone()).fragment()),
    ]);
    writeln!(out, "{}", text::title(lang(), &drill.ticket))?;
    let width = widest(rows.iter().map(|(label, _)| label));
    rows.iter().try_for_each(|(label, value)| writeln!(out, "{}  {value}", left(label, width)))
}
