//! `halab years` for a reliability block diagram.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_study::years::{Diagram, DiagramStudy, ExactResults, YEAR_US, poisson_bounds};
use ha_lab_theory::Share;

use super::summary::{Exact, Summary, by_independent_years};
use super::{Args, no_results, years_label};
use crate::error::Error;
use crate::language::tr;
use crate::output::write_json;
use crate::problems::Localized;
use crate::progress;

/// The half-width of a 95 % confidence interval, in standard errors.
const Z_95: f64 = 1.96;
/// The probability in each tail of that interval.
const TAIL_95: f64 = 0.025;

pub fn simulate(
    args: &Args,
    (diagram, exact): (&Diagram, &ExactResults),
    name: &str,
    threads: usize,
    out: &mut impl Write,
) -> Result<ExitCode, Error> {
    for (option, is_given) in [("--shard", args.shard.is_some()), ("--rare", args.rare)] {
        if is_given {
            return Err(Error::Usage(tr!(
                "{option}: {name} is a block diagram, which doesn't support this option.",
                "{option}：{name} 是框图，不支持此选项。"
            )));
        }
    }
    let study = DiagramStudy { diagram, seed: args.seed, years: args.years };
    let run = progress::track(&years_label(study.years), |progress| study.run_watched(threads, progress));
    let (tally, _) = run.map_err(|error| Error::SystemModel { name: name.to_owned(), problems: error.text() })?;
    let done = tally.whole.years;
    let study = DiagramStudy { years: done, ..study };
    let Some(report) = study.report(tally, exact) else {
        return Err(no_results());
    };
    let code = progress::finish(done, args.years, years_label);
    if args.json {
        write_json(out, &report.to_json())?;
    } else {
        let tally = &report.tally.whole;
        let outages = report.estimate.outages_interval(Z_95).map_or_else(
            || {
                let (low, high) = poisson_bounds(tally.outages, TAIL_95);
                ((low / done as f64, high / done as f64), true)
            },
            |interval| (interval, false),
        );
        let summary = Summary {
            subject: tr!("diagram of {} blocks", "含 {} 个部件的框图", diagram.count()),
            seed: study.seed,
            tally,
            estimate: &report.estimate,
            interval: report.interval().map(|interval| (interval, by_independent_years(done))),
            hint: "",
            mean_us: report.estimate.unavailability * YEAR_US as f64,
            outages,
            causes: report.causes(),
            exact: Some(Exact {
                model: "blocks",
                availability: Share::but(exact.down),
                outages_per_year: Some(exact.outages_per_year),
            }),
        };
        summary.print(out)?;
    }
    Ok(code)
}
