//! `halab predict`: the analytical model of a scenario, and its assumptions.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_study::predict::{Prediction, Rates};
use ha_lab_text::{Lang, series};
use serde_json::json;

use super::SCENARIO_HELP;
use crate::document::{Loaded, load};
use crate::error::Error;
use crate::output::{write_json, write_reworded};
use crate::overrides::Overrides;
use crate::prediction::{self, DEFAULT_RATES};
use crate::values;

/// Predict a scenario's results from theory, without simulating it
///
/// Prints the availability, the outages per year, the expected duration of each phase of a failover, and the assumptions that the
/// scenario violates. docs/models.md has the derivation.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// Mean time to failure of a node, if the scenario has no random faults: 30s, 10m, 720h [default: 720h]
    #[arg(long = "mttf", value_name = "TIME", value_parser = values::mean_us)]
    mttf_us: Option<u64>,
    /// Mean time to repair a node, if the scenario has no random faults [default: 10m]
    #[arg(long = "mttr", value_name = "TIME", value_parser = values::mean_us)]
    mttr_us: Option<u64>,
    /// Print the prediction as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let Loaded { scenario, name, preset_report } = load(&args.scenario, &args.overrides)?;
    let rates = Rates {
        mttf_us: args.mttf_us.map_or(DEFAULT_RATES.mttf_us, |us| us as f64),
        mttr_us: args.mttr_us.map_or(DEFAULT_RATES.mttr_us, |us| us as f64),
    };
    let prediction = Prediction::of(&scenario, rates);
    if args.json {
        let mut json = prediction::to_json(&prediction);
        json["engine_version"] = json!(env!("CARGO_PKG_VERSION"));
        json["scenario"] = json!(name);
        preset_report.add_to(&mut json);
        json["note"] = json!(prediction.by_hand.then(|| prediction::assumed_note(&scenario, Lang::En)));
        if scenario.is_service() {
            json["service_notes"] = json!(series::notes(Lang::En, &scenario));
        }
        write_json(out, &json)?;
    } else {
        write_reworded(out, &scenario, |out| prediction::print(&name, &scenario, &prediction, out))?;
        preset_report.print(out)?;
    }
    Ok(ExitCode::SUCCESS)
}
