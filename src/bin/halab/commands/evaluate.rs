//! `halab evaluate`: calculates a real system's availability from its incident list.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_study::evaluate::{
    Alert, Column, DateOrder, Evaluation, EvaluationError, IncidentFile, Layout, Mean, Query, Unit, parse_offset,
    parse_timestamp, parse_year,
};
use ha_lab_study::limits;
use ha_lab_text::calculator;
use ha_lab_theory::explore::Budget;
use ha_lab_view::text::evaluate as say;
use ha_lab_view::text::evaluate::EvaluateTexts;
use serde_json::{Value as Json, json};

use crate::error::Error;
use crate::input;
use crate::language::{lang, pick, tr};
use crate::output::{left, right, row, widest, write_json};
use crate::values::{self, keywords};

/// The upper bound of `--window`: ten years.
const MAX_WINDOW_HOURS: u64 = 87_600;
/// The text output shows this many remarks, so that they don't bury the results.
const MAX_REMARKS: usize = 20;
const DATE_ORDERS: [(&str, DateOrder); 3] =
    [("dmy", DateOrder::DayFirst), ("mdy", DateOrder::MonthFirst), ("ymd", DateOrder::YearFirst)];
const HEADING: &str = "Overriding the columns and assumptions that the output lists";

/// Calculate a real system's availability from its incident list, and suggest improvements
///
/// Prints MTTF, MTTR and availability with 95 % confidence intervals, how much of the error budget was spent, which burn-rate alerts
/// would have fired and when, what would have helped most, and what to test. With --slo or --window and no FILE, prints the
/// objective's error budget and alerts.
#[derive(clap::Args)]
pub struct Args {
    /// A CSV, xlsx, JSON or JSON Lines file, or - for standard input. Each incident needs a start, and an end or a duration.
    /// Columns are recognised by their English or Chinese names and their content
    file: Option<String>,
    /// The availability objective [default: 99.9%]
    #[arg(long, value_name = "SHARE", value_parser = values::slo)]
    slo: Option<f64>,
    /// The time window over which the availability objective is measured [default: 30d]
    #[arg(long = "window", value_name = "TIME", value_parser = parse_window_us)]
    window_us: Option<u64>,
    /// The first day of the observation period, such as 2024-01-01 [default: whole months around the incidents]
    #[arg(long, value_name = "DAY", value_parser = |text: &str| parse_day(text, false))]
    from: Option<i64>,
    /// The last day of the observation period
    #[arg(long, value_name = "DAY", value_parser = |text: &str| parse_day(text, true))]
    until: Option<i64>,
    /// Count only the incidents of this service
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// Print the results as JSON. Durations are in seconds, and timestamps in seconds since 1970
    #[arg(long)]
    json: bool,
    /// Say which column holds what, by the column's name or number: `--column end=closed_at`. Use `none` if no column
    /// does: `--column planned=none`. Repeat it for more roles. The roles are start, start-date, end, end-date,
    /// duration, state, planned, service, cause, detected and users
    #[arg(long = "column", value_name = "ROLE=COLUMN", value_parser = parse_column, help_heading = HEADING)]
    columns: Vec<(Column, Option<String>)>,
    /// A word in the state column that means up. Repeat it for more words. The word '*' stands for all unknown words
    #[arg(long, value_name = "WORD", help_heading = HEADING)]
    up: Vec<String>,
    /// A word in the state column that means down. Repeat it for more words. The word '*' stands for all unknown words
    #[arg(long, value_name = "WORD", help_heading = HEADING)]
    down: Vec<String>,
    /// The worksheet or JSON array to read
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    sheet: Option<String>,
    /// How to read a date such as 05/03/2024
    #[arg(long, value_name = "ORDER", value_parser = keywords(DATE_ORDERS), help_heading = HEADING)]
    dates: Option<DateOrder>,
    /// The unit of durations that are written without one: ms, s, min, h or d. With s or min, 1:20 is read as 80 seconds
    #[arg(long, value_parser = parse_unit, help_heading = HEADING)]
    unit: Option<Unit>,
    /// The year of dates that are written without one
    #[arg(long, value_parser = |text: &str| parse_year(text).ok_or("expected a year such as 2025"), help_heading = HEADING)]
    year: Option<u32>,
    /// The UTC offset, such as +08:00, of times whose time zone is missing or ambiguous
    #[arg(long = "zone", value_name = "OFFSET", value_parser = parse_zone, help_heading = HEADING)]
    utc_offset_s: Option<i64>,
}

impl Args {
    fn query(&self) -> Query {
        let mut query = Query::default();
        query.budget.objective = self.slo.unwrap_or(query.budget.objective);
        query.budget.window_s = self.window_us.map_or(query.budget.window_s, |us| us as f64 / 1e6);
        query.from = self.from;
        query.until = self.until;
        query.service.clone_from(&self.service);
        query.columns.clone_from(&self.columns);
        query.sheet.clone_from(&self.sheet);
        for (words, is_up) in [(&self.up, true), (&self.down, false)] {
            query.states.extend(words.iter().map(|word| (word.clone(), is_up)));
        }
        query.order = self.dates;
        query.unit = self.unit;
        query.year = self.year;
        query.utc_offset_s = self.utc_offset_s;
        query
    }
}

fn parse_window_us(text: &str) -> Result<u64, String> {
    values::duration_us(text, ("1h", 3_600_000_000), MAX_WINDOW_HOURS)
}

fn parse_day(text: &str, is_end: bool) -> Result<i64, &'static str> {
    parse_timestamp(text, is_end).ok_or("expected a day such as 2024-01-31")
}

fn parse_unit(text: &str) -> Result<Unit, &'static str> {
    Unit::named(&text.to_lowercase()).ok_or("expected ms, s, min, h or d")
}

fn parse_zone(text: &str) -> Result<i64, &'static str> {
    parse_offset(text).ok_or("expected an offset such as +08:00")
}

/// Parses `ROLE=COLUMN`.
fn parse_column(text: &str) -> Result<(Column, Option<String>), String> {
    let parsed = text.split_once('=').and_then(|(role, name)| {
        let role = Column::ALL.iter().find(|known| known.key().eq_ignore_ascii_case(&role.trim().replace('_', "-")))?;
        Some((*role, (!name.is_empty() && !name.eq_ignore_ascii_case("none")).then(|| name.to_owned())))
    });
    parsed.ok_or_else(|| {
        let roles: Vec<_> = Column::ALL.iter().map(|role| role.key()).collect();
        format!("expected ROLE=COLUMN, where ROLE is one of {}", roles.join(", "))
    })
}

/// Returns a hint about the option that resolves an error.
fn hint(error: &EvaluationError) -> Option<String> {
    Some(match error {
        EvaluationError::Dates { .. } => {
            tr!("Say which is meant: --dates dmy, mdy or ymd.", "请用 --dates dmy、mdy 或 ymd 指定顺序。")
        }
        EvaluationError::UnknownStates { .. } => tr!(
            "Say what each means with --up WORD or --down WORD. The word '*' stands for all of them.",
            "请用 --up 状态 或 --down 状态 逐一指定；'*' 代表全部。"
        ),
        EvaluationError::NoYear { .. } => tr!("Give the year with --year.", "请用 --year 指定年份。"),
        EvaluationError::AmbiguousSheet { .. } => tr!("Choose one with --sheet NAME.", "请用 --sheet 名称 选择一个。"),
        EvaluationError::AmbiguousColumn { role, .. } => {
            tr!(
                "Choose one with --column {}=NAME, or by its number.",
                "请用 --column {}=列名 选择一列，也可以写列号。",
                role.key()
            )
        }
        EvaluationError::UnknownService { services, .. } if services.is_empty() => {
            tr!("Choose one with --column service=NAME.", "请用 --column service=列名 选择一列。")
        }
        EvaluationError::NoColumns { .. } | EvaluationError::Nothing { .. } => {
            tr!(
                "You can choose columns by name or number: --column start=NAME --column end=NAME.",
                "可以按列名或列号指定：--column start=列名 --column end=列名。"
            )
        }
        _ => return None,
    })
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let query = args.query();
    let budget = query.budget;
    let Some(file) = &args.file else {
        if args.slo.is_none() && args.window_us.is_none() {
            return Err(Error::Usage(tr!(
                "'halab evaluate' needs a FILE, or --slo alone.",
                "halab evaluate 需要一个文件，或者单独使用 --slo。"
            )));
        }
        let alerts = Alert::usual(&budget);
        if args.json {
            write_json(out, &json!({ "budget": { "allowed_s": budget.allowed_s() }, "alerts": alerts_json(&alerts) }))?;
        } else {
            print_budget(&budget, out)?;
            print_alerts(&alerts, None, out)?;
        }
        return Ok(ExitCode::SUCCESS);
    };
    let (bytes, name) = input::read_bytes(file, IncidentFile::BYTES_TO_READ)?;
    let list = if IncidentFile::is_xlsx(&bytes) {
        IncidentFile::from_xlsx(&bytes)
    } else {
        IncidentFile::from_text(&input::table_text(&bytes, &name, limits::INCIDENT_BYTES)?)
    };
    let evaluation = list.and_then(|list| list.evaluate(&query)).map_err(|error| {
        let lines: Vec<_> = [say::refusal(lang(), &error)].into_iter().chain(hint(&error)).collect();
        Error::Incidents { name: name.clone(), reason: lines.join("\n") }
    })?;
    if args.json {
        write_json(out, &to_json(&evaluation, &budget))?;
    } else {
        print(&name, &evaluation, &budget, out)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn alerts_json(alerts: &[Alert]) -> Json {
    let to_json = |alert: &Alert| {
        json!({
            "burn_rate": alert.burn, "long_window_s": alert.long_s, "short_window_s": alert.short_s,
            "budget_share": alert.share, "pages": alert.pages, "fires_after_s": alert.after_s,
        })
    };
    alerts.iter().map(to_json).collect()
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

fn to_json(evaluation: &Evaluation, budget: &Budget) -> Json {
    let mean =
        |mean: &Option<Mean>| mean.map(|mean| json!({ "mean_s": mean.mean_s, "interval_95_s": mean.interval_s }));
    let (low, high) = evaluation.interval;
    json!({
        "engine_version": env!("CARGO_PKG_VERSION"),
        "from": evaluation.period.from,
        "until": evaluation.period.until,
        "period_is_assumed": evaluation.period.is_assumed,
        "sheet": Some(&evaluation.layout.sheet).filter(|name| !name.is_empty()),
        "columns": columns_json(&evaluation.layout),
        "assumptions": say::assumptions(lang(), evaluation).iter().map(|(kind, text)| json!({
            "kind": kind, "said": text,
        })).collect::<Vec<_>>(),
        "services": evaluation.services,
        "outages": evaluation.outages.iter().map(|outage| json!({
            "line": outage.line, "from": outage.from, "to": outage.to, "cause": outage.cause,
            "alert": outage.alert.map(|(alert, after_s)| json!({ "alert": alert, "after_s": after_s })),
        })).collect::<Vec<_>>(),
        "down_s": evaluation.down_s,
        "availability": evaluation.availability.up,
        "unavailability": evaluation.availability.down,
        "unavailability_95": [low, high],
        "mttf": mean(&evaluation.mttf),
        "mttr": mean(&evaluation.mttr),
        "budget": {
            "objective": budget.objective, "window_s": budget.window_s, "allowed_s": evaluation.spent.allowed_s,
            "last_window_s": evaluation.spent.last_s,
            "worst_window_s": evaluation.spent.worst.0, "worst_window_ends": evaluation.spent.worst.1,
        },
        "alerts": alerts_json(&evaluation.alerts),
        "causes": evaluation.causes.iter().map(|(cause, down_s)| json!({ "cause": cause, "down_s": down_s })).collect::<Vec<_>>(),
        "would_help": evaluation.levers.iter().map(|lever| json!({
            "what": say::help(lang(), &lever.help), "saved_s": lever.saved_s, "unavailability": lever.availability.down,
        })).collect::<Vec<_>>(),
        "tests": evaluation.tests.iter().map(|test| json!({ "cause": test.cause, "scenario": test.scenario })).collect::<Vec<_>>(),
        "users": evaluation.felt.map(|felt| json!({
            "known": felt.known, "first": felt.first, "median_earlier_s": felt.earlier_s, "reports": felt.reports,
            "unavailability": felt.availability.map(|share| share.down),
        })),
        "planned": { "count": evaluation.planned.0, "s": evaluation.planned.1 },
        "remarks": evaluation.remarks.iter().map(|remark| json!({
            "line": remark.line, "record": remark.record, "said": say::remark(lang(), remark), "left_out": remark.why.is_lost(),
        })).collect::<Vec<_>>(),
    })
}

fn print_budget(budget: &Budget, out: &mut impl Write) -> io::Result<()> {
    let objective = calculator::share(lang(), budget.objective, 6);
    let [window, allowed] = [budget.window_s, budget.allowed_s()].map(|seconds| calculator::time(lang(), seconds));
    let text = tr!("{objective} of {window} allows {allowed}", "目标为 {objective} 时，每 {window}允许停机 {allowed}");
    row(out, pick("error budget", "错误预算"), &text)
}

/// Prints an empty line, and the row that introduces a list.
fn heading(out: &mut impl Write, label: &str, explanation: &str) -> io::Result<()> {
    writeln!(out)?;
    row(out, label, explanation)
}

fn print_alerts(alerts: &[Alert], evaluation: Option<&Evaluation>, out: &mut impl Write) -> io::Result<()> {
    let explanation =
        pick("burn rate, in both windows; fires after a total outage of", "消耗速率、长短两个窗口、完全中断多久后触发");
    heading(out, pick("alerts", "告警"), explanation)?;
    let after = |alert: &Alert| alert.after_s.map_or(tr!("never", "不触发"), |after_s| say::length(lang(), after_s));
    let windows = |alert: &Alert| say::windows(lang(), alert);
    let (windows_width, after_width) =
        (widest(alerts.iter().map(windows)).max(16), widest(alerts.iter().map(after)).max(8));
    for (index, alert) in alerts.iter().enumerate() {
        let first = |evaluation: &Evaluation| {
            let first =
                evaluation.outages.iter().filter(|outage| outage.alert.is_some_and(|(alert, _)| alert == index));
            tr!("; the first for {}", "；最先触发：{}", say::outages(lang(), first.count(), evaluation.outages.len()))
        };
        let kind = if alert.pages { EvaluateTexts::of(lang()).pages } else { EvaluateTexts::of(lang()).ticket };
        writeln!(
            out,
            "  {} {} {} {kind}{}",
            right(&say::times(alert.burn), 11),
            left(&windows(alert), windows_width),
            left(&after(alert), after_width),
            evaluation.map_or_else(String::new, first),
        )?;
    }
    Ok(())
}

fn print(name: &str, evaluation: &Evaluation, budget: &Budget, out: &mut impl Write) -> io::Result<()> {
    print_totals(name, evaluation, budget, out)?;
    heading(
        out,
        pick("columns", "使用的列"),
        pick("override with --column ROLE=COLUMN", "可用 --column 用途=列名 另行指定"),
    )?;
    let columns = say::columns(lang(), &evaluation.layout);
    let width = (widest(columns.iter().map(|(role, _)| role)) + 1).max(14);
    for (role, column) in columns {
        writeln!(out, "  {}{column}", left(&role.to_lowercase(), width))?;
    }
    writeln!(out, "\n{}", pick("assumptions", "假设"))?;
    for assumption in say::premises(lang(), evaluation) {
        writeln!(out, "  {assumption}")?;
    }
    print_alerts(&evaluation.alerts, Some(evaluation), out)?;
    print_advice(evaluation, out)?;
    if let Some(felt) = &evaluation.felt {
        heading(out, pick("users", "用户"), &say::felt(lang(), felt).join(pick(" ", "")))?;
        if let Some(availability) = felt.availability {
            row(out, "", &tr!("{}: {}", "{}：{}", EvaluateTexts::of(lang()).felt, say::percent(lang(), availability)))?;
        }
    }
    if !evaluation.remarks.is_empty() {
        writeln!(out)?;
    }
    for remark in evaluation.remarks.iter().take(MAX_REMARKS) {
        writeln!(out, "{}", say::remark(lang(), remark))?;
    }
    if let Some(more) = evaluation.remarks.len().checked_sub(MAX_REMARKS).filter(|more| *more > 0) {
        let text = tr!(
            "{more} more lines are not counted as they stand; --json names them all.",
            "还有 {more} 行没有按原样计入；--json 会全部列出。"
        );
        writeln!(out, "{text}")?;
    }
    Ok(())
}

fn print_totals(name: &str, evaluation: &Evaluation, budget: &Budget, out: &mut impl Write) -> io::Result<()> {
    let left_out = match evaluation.lost() {
        0 => String::new(),
        rows => tr!("; rows left out: {rows}, see below", "；有 {rows} 行未计入，见下文"),
    };
    let (outages, down) = (evaluation.outages.len(), say::length(lang(), evaluation.down_s));
    let outages =
        if outages == 1 { tr!("1 outage", "1 次中断") } else { tr!("{outages} outages", "{outages} 次中断") };
    writeln!(out, "{}", tr!("{name}: {outages}, {down} down{left_out}", "{name}：{outages}，共停机 {down}{left_out}"))?;
    let (availability, interval) = (say::percent(lang(), evaluation.availability), say::interval(lang(), evaluation));
    row(
        out,
        pick("availability", "可用性"),
        &tr!("{availability}; 95 % interval {interval}", "{availability}；95% 置信区间 {interval}"),
    )?;
    for (title, mean) in [("MTTF", evaluation.mttf), ("MTTR", evaluation.mttr)] {
        let Some(mean) = mean else { continue };
        let [estimate, from, to] =
            [mean.mean_s, mean.interval_s.0, mean.interval_s.1].map(|s| calculator::time(lang(), s));
        row(out, title, &tr!("{estimate}; {}", "{estimate}；{}", say::between(lang(), &from, &to)))?;
    }
    let (count, length) = (evaluation.planned.0, say::length(lang(), evaluation.planned.1));
    if count > 0 {
        let noun = if count == 1 { "time" } else { "times" };
        row(
            out,
            pick("planned work", "计划内维护"),
            &tr!("{count} {noun}, {length}; not counted", "{count} 次，共 {length}；未计入"),
        )?;
    }
    print_budget(budget, out)?;
    let spent = |s: i64| say::of_budget(lang(), s, evaluation.spent.allowed_s);
    row(out, "", &tr!("spent in the last window: {}", "最近一个窗口已用：{}", spent(evaluation.spent.last_s)))?;
    let until = say::moment(evaluation.spent.worst.1);
    row(
        out,
        "",
        &tr!("in the worst, until {until}: {}", "最差的窗口（截至 {until}）：{}", spent(evaluation.spent.worst.0)),
    )
}

/// Prints what would have helped most, and what to test.
fn print_advice(evaluation: &Evaluation, out: &mut impl Write) -> io::Result<()> {
    heading(
        out,
        pick("would help", "改进建议"),
        pick("downtime saved, and the availability then", "可减少的停机时间，以及届时的可用性"),
    )?;
    let levers = &evaluation.levers[..evaluation.levers.len().min(6)];
    let width = widest(levers.iter().map(|lever| say::length(lang(), lever.saved_s))).max(11);
    for lever in levers {
        let (saved, availability) = (say::length(lang(), lever.saved_s), say::percent(lang(), lever.availability));
        writeln!(out, "  {} {} {}", right(&saved, width), left(&availability, 9), say::help(lang(), &lever.help))?;
    }
    heading(
        out,
        pick("to test", "演练建议"),
        pick("run it here first, then cause it in your system", "先在这里模拟，再到你的系统中演练"),
    )?;
    for test in &evaluation.tests {
        let cause = say::shorten(test.cause.as_deref().unwrap_or(EvaluateTexts::of(lang()).always), 160);
        writeln!(out, "  halab run {:22} {cause}", test.scenario)?;
    }
    Ok(())
}
