//! Formats a scenario's predicted results, alone (`halab predict`) or next to those of a run (`halab run`).

use std::io::{self, Write};

use ha_lab_sim::Micros;
use ha_lab_study::predict::{CheckedAssumption, Model, Observed, Prediction, Rates, Step, Verdict, Violation, Z_95};
use ha_lab_text::{self as i18n, Lang};
use serde_json::{Value, json};

const EN: Lang = Lang::En;

/// The failure rates of a node in a scenario without random faults: an MTTF of 30 days and an MTTR of 10 minutes.
pub const DEFAULT_RATES: Rates = Rates { mttf_us: 30.0 * 86_400e6, mttr_us: 600e6 };

/// Explains why `halab years` gives a different result for a scenario without random faults.
pub const VERSUS_YEARS: &str = "Only the nodes fail here. 'halab years' has other default rates, and its proxies, storage and \
    manager fail too. To compare, give both the same --mttf and --mttr, and add --nodes-only there.";

fn model_name(model: &Model) -> &'static str {
    match model {
        Model::Single(_) => "single",
        Model::Failover(_) => "failover",
        Model::Quorum(_) => "quorum_leader",
        Model::KOfN { .. } => "k_of_n",
        Model::Shards { .. } => "shards",
    }
}

pub fn to_json(prediction: &Prediction) -> Value {
    let steps = |steps: &[Step]| {
        let entries = steps.iter().map(|step| {
            let parts = step.parts.iter().map(|part| json!({ "what": i18n::predict::part(EN, part), "us": part.us }));
            let phase = format!("{:?}", step.phase).to_lowercase();
            json!({ "phase": phase, "us": step.us(), "parts": parts.collect::<Vec<_>>() })
        });
        entries.collect::<Vec<_>>()
    };
    let series = prediction
        .series
        .iter()
        .map(|part| json!({ "part": format!("{:?}", part.part).to_lowercase(), "unavailability": part.share.down }));
    json!({
        "model": model_name(&prediction.model),
        "by_hand": prediction.by_hand,
        "mttf_us": prediction.rates.mttf_us,
        "mttr_us": prediction.rates.mttr_us,
        "availability": prediction.availability.up,
        "unavailability": prediction.availability.down,
        "nines": prediction.availability.nines(),
        "downtime_us_per_year": prediction.downtime_us_per_year(),
        "outages_per_year": prediction.outages_per_year,
        "mean_outage_us": prediction.outage_us(),
        "failover_us": prediction.failover_us(),
        "failover": steps(&prediction.failover),
        "again": steps(&prediction.again),
        "series": series.collect::<Vec<_>>(),
        "premises": assumptions_json(&prediction.premises),
    })
}

/// Returns the model's assumptions, each with what violates it.
fn assumptions_json(assumptions: &[CheckedAssumption]) -> Value {
    let entries = assumptions.iter().map(|checked| {
        let broken = match checked.broken {
            None => Value::Null,
            Some(Violation::Configured) => json!("by_the_scenario"),
            Some(Violation::Happened) => json!("in_the_run"),
        };
        json!({ "assumption": format!("{:?}", checked.assumption), "broken": broken })
    });
    entries.collect()
}

fn time(us: f64) -> String {
    i18n::duration(EN, us.max(0.0).round() as Micros)
}

/// Formats the availability that corresponds to an unavailability.
fn availability(down: f64) -> String {
    let scale = 1e12;
    let missing = (down * scale).round().clamp(0.0, scale) as u64;
    i18n::percent(EN, scale as u64 - missing, scale as u64)
}

pub fn print(name: &str, prediction: &Prediction, out: &mut impl Write) -> io::Result<()> {
    writeln!(out, "{name}: {}", i18n::predict::model(EN, &prediction.model))?;
    let rates = prediction.rates;
    let origin = if prediction.by_hand { "assumed, as nothing fails by chance" } else { "of the scenario" };
    writeln!(
        out,
        "nodes         up for {}, down for {} on average ({origin})",
        time(rates.mttf_us),
        time(rates.mttr_us)
    )?;
    writeln!(
        out,
        "availability  {} ({}); {} of downtime a year",
        availability(prediction.availability.down),
        i18n::nines(EN, Some(prediction.availability.nines())),
        time(prediction.downtime_us_per_year()),
    )?;
    let outages = i18n::predict::few(prediction.outages_per_year);
    let mean = prediction.outage_us().map_or("–".to_owned(), time);
    writeln!(out, "outages       {outages} a year, {mean} each on average")?;
    for part in prediction.series.iter().skip(1) {
        writeln!(out, "in series     {:?}: {}", part.part, availability(part.share.down))?;
    }
    if prediction.by_hand {
        writeln!(out, "note          {VERSUS_YEARS}")?;
    }
    for (title, steps) in [("failover", &prediction.failover), ("way back", &prediction.again)] {
        if steps.is_empty() {
            continue;
        }
        writeln!(out, "\n{title:13} {}", time(steps.iter().map(Step::us).sum()))?;
        for step in steps {
            let parts: Vec<_> = step.parts.iter().map(|part| i18n::predict::part(EN, part)).collect();
            writeln!(
                out,
                "  {:11} {:>9}  {}",
                i18n::predict::phase(EN, step.phase).name,
                time(step.us()),
                parts.join("; ")
            )?;
        }
    }
    writeln!(out)?;
    for checked in &prediction.premises {
        let label = i18n::predict::assumption(EN, checked.assumption);
        let status = i18n::predict::breach(EN, checked.broken);
        writeln!(out, "assumed       {}: {status}", label.name)?;
    }
    Ok(())
}

/// A prediction compared with the results of a run.
pub struct PredictedVsObserved {
    prediction: Prediction,
    observed: Observed,
    verdict: Verdict,
    assumptions: Vec<CheckedAssumption>,
}

impl PredictedVsObserved {
    pub fn new(prediction: Prediction, observed: Observed, assumptions: Vec<CheckedAssumption>) -> Self {
        let verdict = observed.verdict(&prediction, Z_95);
        Self { prediction, observed, verdict, assumptions }
    }

    pub fn json(&self) -> Value {
        let mut json = to_json(&self.prediction);
        json["premises"] = assumptions_json(&self.assumptions);
        json["observed"] = json!({
            "unavailability": self.observed.unavailability,
            "unavailability_95": self.observed.interval(Z_95),
            "outages": self.observed.outages,
            "failover_us": self.observed.failover_us,
            "failovers": self.observed.failovers,
        });
        json["verdict"] = json!(match self.verdict {
            Verdict::ByHand => "by_hand",
            Verdict::TooFew => "too_few_to_tell",
            Verdict::Agrees => "agrees",
            Verdict::Parts => "parts",
        });
        json
    }

    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        let Self { prediction, observed, verdict, assumptions } = self;
        if *verdict != Verdict::ByHand {
            let interval =
                observed.interval(Z_95).map(|(low, high)| format!(", {} to {}", availability(high), availability(low)));
            writeln!(
                out,
                "predicted     {} available; observed {}{}",
                availability(prediction.availability.down),
                availability(observed.unavailability),
                interval.unwrap_or_default(),
            )?;
        }
        if let Some(failover_us) = prediction.failover_us() {
            let title = if *verdict == Verdict::ByHand { "predicted" } else { "" };
            let measured = observed.failover_us.map_or("–".to_owned(), time);
            writeln!(out, "{title:13} {} a failover; observed {measured}", time(failover_us))?;
        }
        if *verdict != Verdict::ByHand {
            let reason = assumptions.iter().find(|checked| checked.broken.is_some()).map(|checked| checked.assumption);
            writeln!(out, "              {}", i18n::predict::conclusion(EN, *verdict, observed.outages, reason))?;
        }
        Ok(())
    }
}
