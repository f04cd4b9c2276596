//! `halab faults`: tries every single failure, and lists what each does to the service.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_engine::scenario::Scenario;
use ha_lab_study::faults::{self, FaultRun, MAX_SEEDS, Row, SEEDS};
use ha_lab_text::Names;
use ha_lab_view::results::weak_spots;
use ha_lab_view::text::weak_spots as i18n;
use ha_lab_view::text::weak_spots::FaultTexts;
use serde_json::{Value, json};

use super::SCENARIO_HELP;
use crate::document::{Loaded, load};
use crate::error::Error;
use crate::language::{lang, pick, tr};
use crate::output::{left, right, widest, write_json};
use crate::overrides::Overrides;
use crate::{progress, values};

/// Find the weak spots: try every single failure, and list what it does to the service
///
/// Crashes and freezes each machine, crashes each program beside keepalived, takes each zone down and cuts each link between two
/// zones. Each failure is injected on its own into the healthy system, without the scenario's faults, and is never repaired. Prints the
/// single points of failure, and each failure's downtime, failed requests and lost writes, worst first. See docs/weak-spots.md.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// Number of seeds for each failure, from 1 to 1000
    #[arg(long, value_name = "N", value_parser = |text: &str| values::integer(text, 1..=MAX_SEEDS), default_value_t = SEEDS)]
    seeds: u64,
    /// The first seed; each further run uses the next one [default: the scenario's]
    #[arg(long, value_name = "N", value_parser = values::seed)]
    seed: Option<u64>,
    /// Print a link to the run behind each row of the report. You can open it in the browser or with 'halab run'
    #[arg(long)]
    links: bool,
    /// Print the links as full URLs of the lab at this address, such as `http://127.0.0.1:8080/`. Implies --links
    #[arg(long, value_name = "ADDRESS")]
    page: Option<String>,
    /// Print every run, and the links, as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

/// The results, and what is needed to describe them.
struct Report<'a> {
    args: &'a Args,
    scenario: &'a Scenario,
    names: Names,
    rows: Vec<Row>,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let Loaded { scenario, name, preset_report } = load(&args.scenario, &args.overrides)?;
    let first_seed = args.seed.unwrap_or(scenario.seed);
    let total = faults::single_failures(&scenario).len() as u64 * args.seeds;
    let label = |runs: u64| tr!("{runs} runs", "{runs} 次运行");
    let (runs, is_stopped) = progress::track(&label(total), |progress| {
        let runs = faults::measure(&scenario, first_seed..first_seed + args.seeds, progress::cores(), progress);
        (runs, progress.is_stopped())
    });
    let code = if is_stopped { progress::finish(runs.len() as u64, total, label) } else { ExitCode::SUCCESS };
    let names = Names::in_scenario(&scenario, &scenario.config(scenario.seed));
    let report = Report { args, scenario: &scenario, names, rows: faults::rows(&runs) };
    if args.json {
        let mut json = report.to_json();
        json["scenario"] = json!(name);
        json["seed"] = json!(first_seed);
        preset_report.add_to(&mut json);
        write_json(out, &json)?;
    } else {
        report.print(&name, out)?;
        preset_report.print(out)?;
    }
    Ok(code)
}

impl Report<'_> {
    fn reword(&self, text: &str) -> String {
        self.names.reword(lang(), text).into_owned()
    }

    fn link(&self, run: &FaultRun) -> String {
        weak_spots::link(weak_spots::replay(run, self.scenario).0, self.args.page.as_deref().unwrap_or_default())
    }

    fn to_json(&self) -> Value {
        let subject = |run: &FaultRun| self.reword(&i18n::subject(lang(), &run.fault, &self.names));
        let spots = weak_spots::weak_spots(&self.rows);
        let single_points = spots.iter().filter(|spot| spot.is_single_point).map(|spot| subject(spot.run));
        let row = |row: &Row| {
            let worst = row.worst();
            json!({
                "fault": worst.fault,
                "subject": subject(worst),
                "description": self.reword(&i18n::failure(lang(), &worst.fault, &self.names)),
                "single_point_of_failure": worst.outcome.is_single_point(),
                "recovers": worst.outcome.ends_up(),
                "worst": worst,
                "link": self.link(worst),
                "runs": row.runs(),
            })
        };
        json!({
            "engine_version": env!("CARGO_PKG_VERSION"),
            "seeds": self.args.seeds,
            "recovery_timeout_us": faults::recovery_timeout_us(&faults::healthy(self.scenario)),
            "verdict": weak_spots::verdict_name(&self.rows),
            "single_points_of_failure": single_points.collect::<Vec<_>>(),
            "failures": self.rows.iter().map(row).collect::<Vec<_>>(),
        })
    }

    fn print(&self, name: &str, out: &mut impl Write) -> io::Result<()> {
        let summary = weak_spots::summary(lang(), &self.rows, self.scenario, &self.names).join("\n");
        writeln!(out, "{}\n", tr!("{name}: {}", "{name}：{}", self.reword(&summary)))?;
        let cells = |row| weak_spots::cells(lang(), row, self.scenario, &self.names).map(|cell| self.reword(&cell));
        let mut table = vec![weak_spots::headings(lang()).map(str::to_owned)];
        table.extend(self.rows.iter().map(cells));
        let widths: [usize; 5] = std::array::from_fn(|column| widest(table.iter().map(|cells| &cells[column])));
        for cells in &table {
            let align = |column: usize| if column < 2 { left } else { right }(&cells[column], widths[column]);
            writeln!(out, "{}", (0..cells.len()).map(align).collect::<Vec<_>>().join("  "))?;
        }
        writeln!(out, "\n{}\n{}", FaultTexts::of(lang()).definition, FaultTexts::of(lang()).weighted)?;
        for note in weak_spots::notes(lang(), self.scenario, self.args.seeds) {
            writeln!(out, "{}", self.reword(&note))?;
        }
        if !self.args.links && self.args.page.is_none() {
            let hint = pick(
                "Add --links for a link to each row's run, and replay it with: halab run 'LINK'",
                "加上 --links 可得到每行对应运行的链接，重放命令：halab run 'LINK'",
            );
            return writeln!(out, "{hint}");
        }
        for (row, [failure, ..]) in self.rows.iter().zip(&table[1..]) {
            writeln!(out, "\n{failure}\n{}", self.link(row.worst()))?;
        }
        Ok(())
    }
}
