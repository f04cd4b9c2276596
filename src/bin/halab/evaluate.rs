//! `halab evaluate`: how available a real system was, from the list of its incidents.

use std::io::{self, Write};

use ha_lab_study::evaluate::{
    Alert, Column, DateOrder, Evaluation, EvaluationError, IncidentFile, Layout, Mean, Query, Unit, parse_offset,
    parse_timestamp, parse_year,
};
use ha_lab_study::limits;
use ha_lab_text::{Lang, evaluate as say, numbers};
use ha_lab_theory::explore::Budget;
use ha_lab_typed::Wanted;
use lexopt::prelude::*;
use serde_json::{Value as Json, json};

use super::args::{Command, Topic, duration_us, number, text, usage, word};
use super::{Failure, input};

const EN: Lang = Lang::En;
/// Longest window of an objective, in hours: ten years.
const LONGEST_WINDOW_HOURS: u64 = 87_600;

/// Remarks that are printed: a long list of them would hide the figures.
const SHOWN: usize = 20;

/// Options of `halab evaluate`.
#[derive(Debug, PartialEq)]
pub struct EvaluateOptions {
    /// A file, or `-`; none if only the budget is asked for.
    pub file: Option<String>,
    pub question: Query,
    pub json: bool,
}

pub const EVALUATE_HELP: &str = "\
halab evaluate FILE [--slo 99.9%] [--window 30d] [--from DAY] [--until DAY] [--service NAME] [--json]
                    [--column ROLE=COLUMN]... [--sheet NAME] [--dates ORDER] [--unit UNIT] [--year YEAR] [--zone OFFSET]
halab evaluate --slo 99.9% [--window 30d]

Says how available a real system was, from the list of its incidents: MTTF, MTTR and availability with 95 % intervals, what was
spent of the error budget, which burn-rate alerts would have fired and when, what would have helped most, and what to test. Without
a list it says what an objective allows, and its alerts.

  FILE           a CSV, xlsx, JSON or JSON Lines file, or - for standard input. It needs a start, and an end or a duration.
                 Columns are recognised by their English or Chinese names and their content
  --slo SHARE    the availability that is promised; default 99.9%
  --window TIME  for how long; default 30d
  --from DAY     the first day on which the system was watched, such as 2024-01-01. Default: whole months around the incidents
  --until DAY    the last one
  --service NAME only incidents of this service
  --json         print the results as JSON; durations are in seconds, timestamps in seconds since 1970

The output lists the columns and assumptions that were used. To override them:

  --column ROLE=COLUMN
                 use this column, by name or number, or no column: --column end=closed_at, --column planned=none.
                 Roles: start, start-date, end, end-date, duration, state, planned, service, cause, detected, users
  --sheet NAME   the worksheet or JSON array to read
  --dates ORDER  what 05/03/2024 means: dmy, mdy or ymd
  --unit UNIT    the unit of durations that have none: ms, s, min, h or d. With s or min, 1:20 is 80 seconds
  --year YEAR    the year of dates that have none
  --zone OFFSET  the time zone of times that have none or an ambiguous one, such as +08:00
";

/// Reads the arguments of `halab evaluate`.
pub fn evaluate_options(parser: &mut lexopt::Parser) -> Result<Command, Failure> {
    let mut files = Vec::new();
    let mut question = Query::default();
    let (mut json, mut has_budget) = (false, false);
    while let Some(argument) = parser.next().map_err(usage)? {
        match argument {
            Short('h') | Long("help") => return Ok(Command::Help(Topic::Evaluate)),
            Value(name) => files.push(name.string().map_err(usage)?),
            Long("slo") => {
                has_budget = true;
                question.budget.objective = objective(&text(parser, "--slo")?)?;
            }
            Long("window") => {
                has_budget = true;
                let window = text(parser, "--window")?;
                let us = duration_us("--window", &window, ("1h", 3_600_000_000), LONGEST_WINDOW_HOURS)?;
                question.budget.window_s = us as f64 / 1e6;
            }
            Long("from") => question.from = Some(day("--from", &text(parser, "--from")?, false)?),
            Long("until") => question.until = Some(day("--until", &text(parser, "--until")?, true)?),
            Long("service") => question.service = Some(text(parser, "--service")?),
            Long("dates") => {
                let orders =
                    [("dmy", DateOrder::DayFirst), ("mdy", DateOrder::MonthFirst), ("ymd", DateOrder::YearFirst)];
                question.order = Some(word("--dates", parser, &orders)?);
            }
            Long("column") => question.columns.push(column(&text(parser, "--column")?)?),
            Long("sheet") => question.sheet = Some(text(parser, "--sheet")?),
            Long("unit") => {
                let named = |text: &str| Unit::named(&text.to_lowercase());
                question.unit = Some(value(parser, "--unit", "ms, s, min, h or d", named)?);
            }
            Long("year") => question.year = Some(value(parser, "--year", "a year such as 2025", parse_year)?),
            Long("zone") => {
                question.utc_offset_s = Some(value(parser, "--zone", "an offset such as +08:00", parse_offset)?);
            }
            Long("json") => json = true,
            other => return Err(usage(other.unexpected())),
        }
    }
    if files.len() > 1 || (files.is_empty() && !has_budget) {
        let said = format!("This command takes one FILE, or --slo alone; {} given.", files.len());
        return Err(Failure::Usage(said));
    }
    Ok(Command::Evaluate(Box::new(EvaluateOptions { file: files.pop(), question, json })))
}

/// An availability that can be promised.
pub fn objective(text: &str) -> Result<f64, Failure> {
    let right = "a share between 0 and 100 %, such as 99.9%";
    number("--slo", text, Wanted::Availability, right, |share| {
        Some(share.to_f64()).filter(|share| *share > 0.0 && *share < 1.0)
    })
}

fn day(option: &str, text: &str, is_end: bool) -> Result<i64, Failure> {
    parse_timestamp(text, is_end)
        .ok_or_else(|| Failure::Usage(format!("{option}: found '{text}'; expected a day such as 2024-01-31.")))
}

fn value<T>(
    parser: &mut lexopt::Parser,
    option: &str,
    expected: &str,
    parse: fn(&str) -> Option<T>,
) -> Result<T, Failure> {
    let found = text(parser, option)?;
    parse(&found).ok_or_else(|| Failure::Usage(format!("{option}: found '{found}'; expected {expected}.")))
}

/// Parses `ROLE=COLUMN`.
fn column(text: &str) -> Result<(Column, Option<String>), Failure> {
    let parsed = text.split_once('=').and_then(|(role, name)| {
        let role = Column::ALL.iter().find(|known| known.key().eq_ignore_ascii_case(&role.trim().replace('_', "-")))?;
        Some((*role, (!name.is_empty() && !name.eq_ignore_ascii_case("none")).then(|| name.to_owned())))
    });
    parsed.ok_or_else(|| {
        let roles: Vec<_> = Column::ALL.iter().map(|role| role.key()).collect();
        Failure::Usage(format!(
            "--column: found '{text}'; expected ROLE=COLUMN, where ROLE is one of {}.",
            roles.join(", ")
        ))
    })
}

/// The option that resolves a refusal.
fn hint(why: &EvaluationError) -> Option<String> {
    Some(match why {
        EvaluationError::Dates { .. } => "Say which is meant: --dates dmy, mdy or ymd.".into(),
        EvaluationError::NoYear { .. } => "Give the year with --year.".into(),
        EvaluationError::AmbiguousSheet { .. } => "Choose one with --sheet NAME.".into(),
        EvaluationError::AmbiguousColumn { role, .. } => {
            format!("Choose one with --column {}=NAME, or by its number.", role.key())
        }
        EvaluationError::UnknownService { services, .. } if services.is_empty() => {
            "Choose one with --column service=NAME.".into()
        }
        EvaluationError::NoColumns { .. } | EvaluationError::Nothing { .. } => {
            "You can choose columns by name or number: --column start=NAME --column end=NAME.".into()
        }
        _ => return None,
    })
}

pub fn evaluate(options: &EvaluateOptions, out: &mut impl Write) -> Result<(), Failure> {
    let budget = options.question.budget;
    let Some(file) = &options.file else {
        let alerts = Alert::usual(&budget);
        if options.json {
            write_json(out, &json!({ "budget": { "allowed_s": budget.allowed_s() }, "alerts": alerts_json(&alerts) }))?;
        } else {
            writeln!(out, "{:14}{}", "error budget", allowed(&budget))?;
            print_alerts(&alerts, None, out)?;
        }
        return Ok(out.flush()?);
    };
    // One byte over the limit shows that a file is too large. This also covers the largest text in UTF-16.
    let (bytes, name) = input::read_bytes(file, limits::WORKBOOK_BYTES + 1)?;
    let list = if IncidentFile::is_xlsx(&bytes) {
        IncidentFile::from_xlsx(&bytes)
    } else {
        IncidentFile::from_text(&input::table_text(&bytes, &name, limits::INCIDENT_BYTES)?)
    };
    let found = list.and_then(|list| list.evaluate(&options.question)).map_err(|why| {
        let lines: Vec<_> = [say::refusal(EN, &why)].into_iter().chain(hint(&why)).collect();
        Failure::Incidents { name: name.clone(), said: lines.join("\n") }
    })?;
    if options.json {
        write_json(out, &to_json(&found, &budget))?;
    } else {
        print(&name, &found, &budget, out)?;
    }
    Ok(out.flush()?)
}

fn write_json(out: &mut impl Write, value: &Json) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, value)?;
    writeln!(out)
}

fn alerts_json(alerts: &[Alert]) -> Json {
    let one = |alert: &Alert| {
        json!({
            "burn_rate": alert.burn, "long_window_s": alert.long_s, "short_window_s": alert.short_s,
            "budget_share": alert.share, "pages": alert.pages, "fires_after_s": alert.after_s,
        })
    };
    alerts.iter().map(one).collect()
}

fn columns_json(layout: &Layout) -> Json {
    let column = |index: usize| json!({ "name": layout.headers[index], "number": index + 1 });
    let entry = |(role, index): &(Column, usize)| {
        let mut entry = column(*index);
        let others = layout.alternatives.iter().filter(|(known, _)| known == role);
        entry["alternatives"] = others.map(|(_, index)| column(*index)).collect();
        (role.key().to_owned(), entry)
    };
    Json::Object(layout.columns.iter().map(entry).collect())
}

fn to_json(found: &Evaluation, budget: &Budget) -> Json {
    let mean =
        |mean: &Option<Mean>| mean.map(|mean| json!({ "mean_s": mean.mean_s, "interval_95_s": mean.interval_s }));
    let (low, high) = found.interval;
    json!({
        "engine_version": env!("CARGO_PKG_VERSION"),
        "from": found.period.from,
        "until": found.period.until,
        "period_is_assumed": found.period.is_assumed,
        "sheet": Some(&found.layout.sheet).filter(|name| !name.is_empty()),
        "columns": columns_json(&found.layout),
        "assumptions": say::assumptions(EN, found).iter().map(|(kind, said)| json!({ "kind": kind, "said": said })).collect::<Vec<_>>(),
        "services": found.services,
        "outages": found.outages.iter().map(|outage| json!({
            "line": outage.line, "from": outage.from, "to": outage.to, "cause": outage.cause,
            "alert": outage.alert.map(|(alert, after_s)| json!({ "alert": alert, "after_s": after_s })),
        })).collect::<Vec<_>>(),
        "down_s": found.down_s,
        "availability": found.availability.up,
        "unavailability": found.availability.down,
        "unavailability_95": [low, high],
        "mttf": mean(&found.mttf),
        "mttr": mean(&found.mttr),
        "budget": {
            "objective": budget.objective, "window_s": budget.window_s, "allowed_s": found.spent.allowed_s,
            "last_window_s": found.spent.last_s, "worst_window_s": found.spent.worst.0, "worst_window_ends": found.spent.worst.1,
        },
        "alerts": alerts_json(&found.alerts),
        "causes": found.causes.iter().map(|(cause, down_s)| json!({ "cause": cause, "down_s": down_s })).collect::<Vec<_>>(),
        "would_help": found.levers.iter().map(|lever| json!({
            "what": say::help(EN, &lever.help), "saved_s": lever.saved_s, "unavailability": lever.availability.down,
        })).collect::<Vec<_>>(),
        "tests": found.tests.iter().map(|test| json!({ "cause": test.cause, "scenario": test.scenario })).collect::<Vec<_>>(),
        "users": found.felt.map(|felt| json!({
            "known": felt.known, "first": felt.first, "median_earlier_s": felt.earlier_s, "reports": felt.reports,
            "unavailability": felt.availability.map(|share| share.down),
        })),
        "planned": { "count": found.planned.0, "s": found.planned.1 },
        "remarks": found.remarks.iter().map(|remark| json!({
            "line": remark.line, "said": say::remark(EN, remark), "left_out": remark.why.is_lost(),
        })).collect::<Vec<_>>(),
    })
}

fn allowed(budget: &Budget) -> String {
    let objective = numbers::share(EN, budget.objective, 6);
    let [window, allowed] = [budget.window_s, budget.allowed_s()].map(|seconds| numbers::time(EN, seconds));
    format!("{objective} of {window} allows {allowed}")
}

fn print_alerts(alerts: &[Alert], found: Option<&Evaluation>, out: &mut impl Write) -> io::Result<()> {
    writeln!(out, "\nalerts        burn rate, in both windows; fires after a total outage of")?;
    for (place, alert) in alerts.iter().enumerate() {
        let after = alert.after_s.map_or("never".to_owned(), |after_s| say::length(EN, after_s));
        let first = |found: &Evaluation| {
            let first = found.outages.iter().filter(|outage| outage.alert.is_some_and(|(alert, _)| alert == place));
            format!("; the first for {}", say::outages(EN, first.count(), found.outages.len()))
        };
        let kind = if alert.pages { EN.evaluate().pages } else { EN.evaluate().ticket };
        writeln!(
            out,
            "  {:>11} {:16} {after:8} {kind}{}",
            say::times(alert.burn),
            say::windows(EN, alert),
            found.map_or_else(String::new, first),
        )?;
    }
    Ok(())
}

fn print(name: &str, found: &Evaluation, budget: &Budget, out: &mut impl Write) -> io::Result<()> {
    let left_out = match found.lost() {
        0 => String::new(),
        rows => format!("; rows left out: {rows}, see below"),
    };
    writeln!(out, "{name}: {} outages, {} down{left_out}", found.outages.len(), say::length(EN, found.down_s))?;
    let availability = say::percent(EN, found.availability);
    writeln!(out, "{:14}{availability}; 95 % interval {}", "availability", say::interval(EN, found))?;
    for (title, mean) in [("MTTF", found.mttf), ("MTTR", found.mttr)] {
        let Some(mean) = mean else { continue };
        let [at, from, to] = [mean.mean_s, mean.interval_s.0, mean.interval_s.1].map(|s| numbers::time(EN, s));
        writeln!(out, "{title:14}{at}; {}", say::between(EN, &from, &to))?;
    }
    if found.planned.0 > 0 {
        writeln!(
            out,
            "{:14}{} {}, {}; not counted",
            "planned work",
            found.planned.0,
            if found.planned.0 == 1 { "time" } else { "times" },
            say::length(EN, found.planned.1)
        )?;
    }
    let spent = |s: i64| say::of_budget(EN, s, found.spent.allowed_s);
    writeln!(out, "{:14}{}", "error budget", allowed(budget))?;
    writeln!(out, "{:14}spent in the last window: {}", "", spent(found.spent.last_s))?;
    let until = say::moment(found.spent.worst.1);
    writeln!(out, "{:14}in the worst, until {until}: {}", "", spent(found.spent.worst.0))?;
    writeln!(out, "\n{:14}override with --column ROLE=COLUMN", "columns")?;
    for (role, column) in say::columns(EN, &found.layout) {
        writeln!(out, "  {:14}{column}", role.to_lowercase())?;
    }
    writeln!(out, "\nassumptions")?;
    for premise in say::premises(EN, found) {
        writeln!(out, "  {premise}")?;
    }
    print_alerts(&found.alerts, Some(found), out)?;
    writeln!(out, "\nwould help    downtime saved, and the availability then")?;
    for lever in found.levers.iter().take(6) {
        let saved = say::length(EN, lever.saved_s);
        writeln!(out, "  {saved:>11} {:9} {}", say::percent(EN, lever.availability), say::help(EN, &lever.help))?;
    }
    writeln!(out, "\nto test       play it here first, then cause it in your system")?;
    for test in &found.tests {
        let cause = say::shorten(test.cause.as_deref().unwrap_or(EN.evaluate().always), 160);
        writeln!(out, "  halab run {:22} {cause}", test.scenario)?;
    }
    if let Some(felt) = &found.felt {
        writeln!(out, "\nusers         {}", say::felt(EN, felt).join(" "))?;
        if let Some(availability) = felt.availability {
            writeln!(out, "{:14}{}: {}", "", EN.evaluate().felt, say::percent(EN, availability))?;
        }
    }
    if !found.remarks.is_empty() {
        writeln!(out)?;
    }
    for remark in found.remarks.iter().take(SHOWN) {
        writeln!(out, "{}", say::remark(EN, remark))?;
    }
    if let Some(more) = found.remarks.len().checked_sub(SHOWN).filter(|more| *more > 0) {
        writeln!(out, "{more} more lines are not counted as they stand; --json names them all.")?;
    }
    Ok(())
}
