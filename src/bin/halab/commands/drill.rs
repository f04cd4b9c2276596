//! `halab drill`: prints a drill's answer, for teachers.

use std::io::{self, Write};
use std::process::ExitCode;

use clap::builder::RangedI64ValueParser;
use ha_lab_drill::{Address, Debrief, MAX_KIND_BYTES, NEWEST_GENERATOR, Outcome, Shift, Ticket, text};
use serde_json::{Value, json};

use crate::error::Error;
use crate::input;
use crate::language::{items, lang, localized, pick};
use crate::output::{left, widest, write_json};

const AFTER_HELP: &str = "\
Examples:
  halab drill 4821 --level 2
  halab drill 7 --kind my-kind.yaml
To play the drill, add the printed link to the lab's address. See docs/guide/on-call.md.";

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
    /// Generate the drill from the outage cause that this YAML file defines, instead of the built-in causes
    #[arg(long, value_name = "FILE")]
    kind: Option<String>,
    /// The version of the drill generator, which is the parameter v in a drill's link. A link without v has
    /// version 1 [default: 2, as in the browser]
    #[arg(long, value_name = "VERSION", value_parser = generators())]
    generator: Option<u32>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub fn generators() -> RangedI64ValueParser<u32> {
    clap::value_parser!(u32).range(1..=i64::from(NEWEST_GENERATOR))
}

/// Returns the ticket for a number, a level, and optionally a generator and the file of a kind.
pub fn ticket(number: u32, level: u8, generator: Option<u32>, kind_file: Option<&str>) -> Result<Ticket, Error> {
    let kind = kind_file.map(|file| input::read(file, MAX_KIND_BYTES)).transpose()?;
    let kind = kind.map(|(text, _)| text);
    Ok(Ticket { generator: generator.unwrap_or(NEWEST_GENERATOR), number, level, kind })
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
    let ticket = ticket(args.number, args.level, args.generator, args.kind.as_deref())?;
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
        (
            w.response,
            items(drill.response.iter().map(|order| text::action(lang(), &debrief.nothing.monitoring, order))),
        ),
        (w.prevention, localized(&debrief.best_prevention().text)),
        (w.nothing, text::harm(lang(), &debrief.nothing)),
        (w.reference, text::harm(lang(), &debrief.reference)),
        (pick("Link", "链接"), Address::Drill(drill.ticket.clone()).fragment()),
        (w.class_link, Address::Assignment(drill.ticket.clone()).fragment()),
    ]);
    if drill.ticket.kind.is_none() {
        rows.push((
            pick("With this cause for all", "全班同一种原因"),
            Address::SameCause(drill.ticket.clone()).fragment(),
        ));
    }
    writeln!(out, "{}", text::title(lang(), &drill.ticket))?;
    let width = widest(rows.iter().map(|(label, _)| label));
    rows.iter().try_for_each(|(label, value)| writeln!(out, "{}  {value}", left(label, width)))
}
