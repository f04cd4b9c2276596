//! `halab predict`: the analytical model of a scenario, and its assumptions.

use std::io::Write;
use std::process::ExitCode;

use ha_lab_study::predict::{Prediction, Rates, utilization};
use ha_lab_text::Lang;
use ha_lab_view::text::series;
use serde_json::json;

use super::SCENARIO_HELP;
use crate::document::{Loaded, load};
use crate::error::Error;
use crate::language::tr;
use crate::output::{write_json, write_reworded};
use crate::overrides::Overrides;
use crate::{prediction, values};

/// Predict a scenario's results from theory, without simulating it
///
/// Prints the availability, the outages per year, the expected duration of each phase of a failover, and the assumptions that the
/// scenario violates. docs/years.md has the method.
#[derive(clap::Args)]
pub struct Args {
    #[arg(help = SCENARIO_HELP)]
    scenario: String,
    /// Mean time to failure of a node, if the scenario has no random faults: 30s, 10m, 720h [default: 1000h]
    #[arg(long = "mttf", value_name = "TIME", value_parser = values::mean_us)]
    mttf_us: Option<u64>,
    /// Mean time to repair a node, if the scenario has no random faults [default: 10h]
    #[arg(long = "mttr", value_name = "TIME", value_parser = values::mean_us)]
    mttr_us: Option<u64>,
    /// Assume that routers, storage, the witness, the manager and a service's tiers fail as often as the nodes, and
    /// that zones fail too. This is the default. Applies only if the scenario has no random faults
    #[arg(long)]
    all_fail: bool,
    /// Assume that only the nodes fail. Applies only if the scenario has no random faults
    #[arg(long, conflicts_with = "all_fail")]
    nodes_only: bool,
    /// Print the prediction as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    overrides: Overrides,
}

pub fn execute(args: &Args, out: &mut impl Write) -> Result<ExitCode, Error> {
    let Loaded { scenario, name, preset_report } = load(&args.scenario, &args.overrides)?;
    prediction::require_formulas(&scenario)?;
    let rates = Rates {
        mttf_us: args.mttf_us.map_or(Rates::DEFAULT.mttf_us, |us| us as f64),
        mttr_us: args.mttr_us.map_or(Rates::DEFAULT.mttr_us, |us| us as f64),
    };
    let all_fail = !args.nodes_only;
    let prediction = Prediction::assuming(&scenario, rates, all_fail);
    if !prediction.by_hand && (args.mttf_us.or(args.mttr_us).is_some() || args.all_fail || args.nodes_only) {
        let warning = tr!(
            "{name} has random faults, which are used instead of --mttf, --mttr, --all-fail and --nodes-only",
            "{name} 自带随机故障，预测以它为准，不使用 --mttf、--mttr、--all-fail 和 --nodes-only"
        );
        eprintln!("halab: {warning}");
    }
    if args.json {
        let mut json = prediction::to_json(&prediction);
        json["engine_version"] = json!(env!("CARGO_PKG_VERSION"));
        json["scenario"] = json!(name);
        preset_report.add_to(&mut json);
        json["note"] = json!(prediction.by_hand.then(|| prediction::assumed_note(rates, all_fail, Lang::En)));
        json["all_fail"] = json!(prediction.by_hand.then_some(all_fail));
        json["utilization"] = json!(utilization(&scenario));
        if let Some(served) = prediction::served_json(&prediction, &scenario) {
            json["served"] = served;
        }
        if scenario.is_service() {
            json["service_notes"] = json!(series::notes(Lang::En, &scenario));
        }
        write_json(out, &json)?;
    } else {
        write_reworded(out, &scenario, |out| prediction::print(&name, &scenario, &prediction, all_fail, out))?;
        preset_report.print(out)?;
    }
    Ok(ExitCode::SUCCESS)
}
