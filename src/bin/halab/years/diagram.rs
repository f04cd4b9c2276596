//! Years of a diagram of blocks: the same question as on the page.

use std::io::{self, Write};
use std::process::ExitCode;

use ha_lab_study::years::{Diagram, DiagramStudy, ExactResults as Theory, YEAR_US, poisson_bounds};
use ha_lab_theory::Share;

use super::print::{Exact, Figures, print};
use super::{YearsOptions, years_of};
use crate::Failure;
use crate::watch::{ended, watched};

/// How many standard errors are 95 % to both sides, and how often a Poisson bound is missed to each.
const ERRORS_95: f64 = 1.96;
const TAIL_95: f64 = 0.025;

pub fn years(
    options: &YearsOptions,
    (diagram, exact): (&Diagram, &Theory),
    name: &str,
    threads: usize,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    for (option, is_given) in [("--shard", options.shard.is_some()), ("--rare", options.rare)] {
        if is_given {
            return Err(Failure::Usage(format!("{option}: {name} is a diagram of blocks, and this is for plants.")));
        }
    }
    let study = DiagramStudy { diagram, seed: options.seed, years: options.years };
    let run = watched(&years_of(study.years), |progress| study.run_watched(threads, progress));
    let (tally, _) = run.map_err(|wrong| Failure::Plant { name: name.to_owned(), problems: wrong.to_string() })?;
    let done = tally.whole.years;
    let study = DiagramStudy { years: done, ..study };
    let Some(report) = study.report(tally, exact) else {
        return Err(Failure::Interrupted("stopped before there was anything to tell".to_owned()));
    };
    let code = ended(done, options.years, years_of);
    if options.json {
        serde_json::to_writer_pretty(&mut *out, &report.to_json()).map_err(io::Error::from)?;
        writeln!(out)?;
    } else {
        let tally = &report.tally.whole;
        let outages = report.estimate.outages_interval(ERRORS_95).map_or_else(
            || {
                let (low, high) = poisson_bounds(tally.outages, TAIL_95);
                ((low / done as f64, high / done as f64), " by Poisson")
            },
            |interval| (interval, ""),
        );
        let shown = Figures {
            subject: format!("diagram of {} blocks", diagram.count()),
            seed: study.seed,
            tally,
            estimate: &report.estimate,
            interval: report.interval().map(|interval| (interval, format!("by {done} years taken for independent"))),
            remedy: "",
            mean_us: report.estimate.unavailability * YEAR_US as f64,
            outages,
            causes: report.causes(),
            exact: Some(Exact {
                model: "blocks",
                availability: Share::but(exact.down),
                outages_per_year: Some(exact.outages_per_year),
            }),
        };
        print(&shown, out)?;
    }
    out.flush()?;
    Ok(code)
}
