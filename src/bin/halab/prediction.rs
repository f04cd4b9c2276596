//! Formats a scenario's predicted results, alone (`halab predict`) or next to those of a run (`halab run`).

use std::io::{self, Write};

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::Micros;
use ha_lab_study::predict::{CheckedAssumption, Model, Observed, Prediction, Rates, Step, Verdict, Violation, Z_95};
use ha_lab_text::{self as i18n, Lang};
use serde_json::{Value, json};

use crate::language::{clauses, lang, pick, tr};
use crate::output::{left, right, row, widest};

/// The failure rates of a node in a scenario without random faults: an MTTF of 30 days and an MTTR of 10 minutes.
pub const DEFAULT_RATES: Rates = Rates { mttf_us: 30.0 * 86_400e6, mttr_us: 600e6 };

/// Explains why `halab years` gives a different result for a scenario without random faults.
const VERSUS_YEARS: &str = "Only the nodes fail here. 'halab years' has other default rates, and its proxies, storage and \
    manager fail too. To compare, give both the same --mttf and --mttr, and add --nodes-only there.";

const VERSUS_YEARS_ZH: &str = "这里只有节点会故障。halab years 的默认故障率不同，而且代理、存储和管理器也会故障。\
    要比较两者，请使用相同的 --mttf 和 --mttr，并给 halab years 加上 --nodes-only。";

/// Returns the note on which machines fail in a scenario without random faults.
pub fn assumed_note(scenario: &Scenario, lang: Lang) -> &'static str {
    match (scenario.is_service(), lang) {
        (false, Lang::En) => VERSUS_YEARS,
        (false, Lang::Zh) => VERSUS_YEARS_ZH,
        (true, Lang::En) => {
            "Every machine fails at these rates. To compare with 'halab years', give both the same --mttf and --mttr."
        }
        (true, Lang::Zh) => "所有机器都按上述故障率计算。要与 halab years 比较，请使用相同的 --mttf 和 --mttr。",
    }
}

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
            let parts =
                step.parts.iter().map(|part| json!({ "what": i18n::predict::part(lang(), part), "us": part.us }));
            let phase = format!("{:?}", step.phase).to_lowercase();
            json!({ "phase": phase, "us": step.us(), "parts": parts.collect::<Vec<_>>() })
        });
        entries.collect::<Vec<_>>()
    };
    let series = prediction.series.iter().map(|part| json!({ "part": part.part, "unavailability": part.share.down }));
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
    i18n::duration(lang(), us.max(0.0).round() as Micros)
}

/// Formats the availability that corresponds to an unavailability.
fn availability(down: f64) -> String {
    let scale = 1e12;
    let missing = (down * scale).round().clamp(0.0, scale) as u64;
    i18n::percent(lang(), scale as u64 - missing, scale as u64)
}

pub fn print(name: &str, scenario: &Scenario, prediction: &Prediction, out: &mut impl Write) -> io::Result<()> {
    writeln!(out, "{}", tr!("{name}: {}", "{name}：{}", i18n::series::model(lang(), &prediction.model, scenario)))?;
    let (mttf, mttr) = (time(prediction.rates.mttf_us), time(prediction.rates.mttr_us));
    let origin = if prediction.by_hand {
        pick("assumed, as nothing fails by chance", "场景没有随机故障，此为假设值")
    } else {
        pick("of the scenario", "取自场景")
    };
    let rates = tr!(
        "up for {mttf}, down for {mttr} on average ({origin})",
        "平均无故障时间 {mttf}，平均修复时间 {mttr}（{origin}）"
    );
    row(out, pick("nodes", "节点"), &rates)?;
    let text = tr!(
        "{} ({}); {} of downtime a year",
        "{}（{}）；每年停机 {}",
        availability(prediction.availability.down),
        i18n::nines(lang(), Some(prediction.availability.nines())),
        time(prediction.downtime_us_per_year()),
    );
    row(out, pick("availability", "可用性"), &text)?;
    let outages = i18n::predict::few(prediction.outages_per_year);
    let mean = prediction.outage_us().map_or("–".to_owned(), time);
    row(
        out,
        pick("outages", "中断"),
        &tr!("{outages} a year, {mean} each on average", "每年 {outages} 次，平均每次 {mean}"),
    )?;
    for part in prediction.series.iter().skip(usize::from(!scenario.is_service())) {
        row(
            out,
            pick("in series", "串联部件"),
            &tr!("{}: {}", "{}：{}", i18n::series::name_in(lang(), part.part, scenario), availability(part.share.down)),
        )?;
    }
    let assumed = prediction.by_hand.then(|| assumed_note(scenario, lang()).to_owned());
    for note in assumed.into_iter().chain(i18n::series::notes(lang(), scenario)) {
        row(out, pick("note", "说明"), &note)?;
    }
    print_steps(pick("failover", "故障转移"), &prediction.failover, out)?;
    print_steps(pick("way back", "再次恢复"), &prediction.again, out)?;
    writeln!(out)?;
    for checked in &prediction.premises {
        let label = i18n::predict::assumption(lang(), checked.assumption);
        let status = i18n::predict::breach(lang(), checked.broken);
        row(out, pick("assumed", "假设"), &tr!("{}: {status}", "{}：{status}", label.name))?;
    }
    Ok(())
}

/// Prints the phases of a failover, each with its duration and formula.
fn print_steps(title: &str, steps: &[Step], out: &mut impl Write) -> io::Result<()> {
    if steps.is_empty() {
        return Ok(());
    }
    writeln!(out)?;
    row(out, title, &time(steps.iter().map(Step::us).sum()))?;
    let width = widest(steps.iter().map(|step| time(step.us()))).max(9);
    for step in steps {
        let parts = clauses(step.parts.iter().map(|part| i18n::predict::part(lang(), part)));
        let phase = i18n::predict::phase(lang(), step.phase).name;
        writeln!(out, "  {} {}  {parts}", left(phase, 11), right(&time(step.us()), width))?;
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
        let heading = pick("predicted", "理论预测");
        if *verdict != Verdict::ByHand {
            let interval = observed
                .interval(Z_95)
                .map(|(low, high)| tr!(", {} to {}", "（{} 到 {}）", availability(high), availability(low)));
            let text = tr!(
                "{} available; observed {}{}",
                "可用性 {}；实测 {}{}",
                availability(prediction.availability.down),
                availability(observed.unavailability),
                interval.unwrap_or_default(),
            );
            row(out, heading, &text)?;
        }
        if let Some(failover_us) = prediction.failover_us() {
            let measured = observed.failover_us.map_or("–".to_owned(), time);
            let text = tr!("{} a failover; observed {measured}", "每次故障转移 {}；实测 {measured}", time(failover_us));
            row(out, if *verdict == Verdict::ByHand { heading } else { "" }, &text)?;
        }
        if *verdict != Verdict::ByHand {
            let reason = assumptions.iter().find(|checked| checked.broken.is_some()).map(|checked| checked.assumption);
            row(out, "", &i18n::predict::conclusion(lang(), *verdict, observed.outages, reason))?;
        }
        Ok(())
    }
}
