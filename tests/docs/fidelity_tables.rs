//! Generates `docs/contributing/fidelity-tables.md` from the recordings and the results in `tests/measured`.

use serde::Deserialize;

use crate::generated_page::assert_current;
use crate::imported_systems::{self, Row};

const EXPERIMENTS: &str = "\
[Fidelity](fidelity.md) has the methods and a summary.

## Experiments

The current models, compared with all [recorded experiments](fidelity.md#experiments). *Lost writes* counts those in which the real \
program lost an acknowledged write. A *race* has more than one outcome in the lab, such as either replica being promoted, and \
agrees if the real one is among them. *With one outcome* counts the other experiments, whose agreement proves more. The *range* \
is the difference between the largest and the smallest of the lab's longest gaps: the wider it is, the less an agreement proves.";

const DIFFERENCES: &str = "\
## Known differences

`./dev fidelity compare` fails if an experiment differs and isn't listed here, is listed and agrees, or exceeds its bound. The *bound* \
is how far a real time may be outside the lab's range. For a different outcome, it also lists what the lab may end with: `[D] up` \
means that D is the primary and requests succeed.";

const IMPORTED: &str = "\
## Imported configurations

The median outage in ms after each [fault](fidelity.md#method). Each prediction has 100 runs, and those of `haproxy` and `nginx` are \
given the real load and service time. `keepalived` runs beside an app server, and `keepalived-nginx` beside nginx, which it \
tracks. `stack` has keepalived, two nginx, three app servers, HAProxy and Patroni, and its primary is killed.";

const FILES_ALONE: &str =
    "### From the files alone\n\nThe same without those options, so that the import supplies the load and the clients.";

/// An entry of `differences.json`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Difference {
    experiments: Vec<String>,
    differs_in: Vec<String>,
    bound_s: f64,
    #[serde(default)]
    lab_outcomes: Vec<String>,
    cause: String,
}

impl Difference {
    fn cells(self) -> String {
        let code = |text: &String| format!("`{text}`");
        let experiments = self.experiments.iter().map(code).collect::<Vec<_>>().join(", ");
        let bound = [format!("{} s", self.bound_s)].into_iter().chain(self.lab_outcomes.iter().map(code));
        [experiments, self.differs_in.join(", "), bound.collect::<Vec<_>>().join(", "), self.cause].join(" | ")
    }
}

/// Formats a table. The header and each row are cells, joined by ` | `.
fn table(header: &str, rows: impl Iterator<Item = String>) -> String {
    let rule = vec!["---"; header.split('|').count()].join(" | ");
    let lines = [header.to_owned(), rule].into_iter().chain(rows);
    lines.map(|cells| format!("| {cells} |")).collect::<Vec<_>>().join("\n")
}

fn error(row: &Row) -> String {
    // The client can't resolve times near its own interval, so a ratio would mean nothing.
    if row.measured >= 10.0 * f64::from(row.every_ms) {
        format!("{:+.1} %", 100.0 * (row.predicted / row.measured - 1.0))
    } else {
        format!("{:+.0} ms", row.predicted - row.measured)
    }
}

/// Formats the two runs between which the true median lies with at least 95 % confidence. It takes six runs.
fn median_interval(sorted: &[f64]) -> String {
    let count = sorted.len();
    // The number of runs below the true median is binomial.
    let (mut outside, mut chance) = (0, 1.0 / libm::exp2(count as f64));
    let mut tail = chance;
    while tail <= 0.025 {
        chance *= (count - outside) as f64 / (outside + 1) as f64;
        tail += chance;
        outside += 1;
    }
    if outside == 0 { String::new() } else { format!("{} to {}", sorted[outside - 1], sorted[count - outside]) }
}

#[test]
fn the_tables_are_current() {
    let mut agreement = include_str!("../measured/results/agreement.csv").lines().map(|line| line.replace(',', " | "));
    let differences: Vec<Difference> =
        serde_json::from_str(include_str!("../measured/results/differences.json")).unwrap();
    let imported = imported_systems::table().into_iter().map(|row| {
        let Row { system, fault, measured, predicted, .. } = row;
        let (runs, interval) = (row.outages_ms.len(), median_interval(&row.outages_ms));
        format!("{system} | {fault} | {runs} | {measured:.0} | {interval} | {predicted} | {}", error(&row))
    });
    let files_alone = imported_systems::without_load().into_iter().map(|row| {
        format!("{} | {} | {:.0} | {} | {}", row.system, row.fault, row.measured, row.predicted, error(&row))
    });
    let blocks = [
        EXPERIMENTS,
        &table(&agreement.next().unwrap(), agreement),
        DIFFERENCES,
        &table(
            "experiments | differs in | bound | what the real program does",
            differences.into_iter().map(Difference::cells),
        ),
        IMPORTED,
        &table("system | fault | runs | measured | 95 % interval | predicted | error", imported),
        FILES_ALONE,
        &table("system | fault | measured | from the files alone | error", files_alone),
    ];
    let body = format!("{}\n", blocks.join("\n\n"));
    assert_current("contributing/fidelity-tables", "Fidelity tables", "tests/measured", &body);
}
