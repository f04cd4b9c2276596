//! Formats a scenario's predicted results, alone (`halab predict`) or next to those of a run (`halab run`).

use std::io::{self, Write};

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::Micros;
use ha_lab_study::predict::{
    Assumption, CheckedAssumption, Model, Observed, Prediction, Rates, Step, Verdict, Violation, Z_95, utilization,
};
use ha_lab_study::years::YEAR_US;
use ha_lab_text::{self as i18n, Lang};
use ha_lab_view::text::{predict, series};
use serde_json::{Value, json};

use crate::error::Error;
use crate::language::{clauses, items, lang, pick, tr};
use crate::output::{left, right, row, widest};

/// The utilization of the busiest tier from which it is worth a line.
const MIN_SHOWN_UTILIZATION: f64 = 0.01;

/// Returns the options of `halab predict` and `halab years` for these rates and failing machines, unless those are the defaults.
pub fn rate_flags(rates: Rates, all_fail: bool) -> Option<String> {
    let time = |us: f64| {
        let us = us.round() as Micros;
        let units = [(3_600_000_000, "h"), (60_000_000, "m"), (1_000_000, "s")];
        let (unit_us, unit) =
            units.into_iter().find(|(unit_us, _)| us.is_multiple_of(*unit_us)).unwrap_or((1_000, "ms"));
        format!("{}{unit}", us / unit_us)
    };
    let failing = if all_fail { "" } else { " --nodes-only" };
    (rates != Rates::DEFAULT || !all_fail)
        .then(|| format!("--mttf {} --mttr {}{failing}", time(rates.mttf_us), time(rates.mttr_us)))
}

/// Says which machines fail in a scenario without random faults, and which options make the other tools agree.
pub fn assumed_note(rates: Rates, all_fail: bool, lang: Lang) -> String {
    let failing = match (all_fail, lang) {
        (true, Lang::En) => "Every machine that requests need fails at these rates.",
        (true, Lang::Zh) => "请求所依赖的每台机器都按上述故障率计算。",
        (false, Lang::En) => "Only the nodes fail here.",
        (false, Lang::Zh) => "这里只有节点会故障。",
    };
    match (rate_flags(rates, all_fail), lang) {
        (None, Lang::En) => format!("{failing} The page and 'halab years' assume the same."),
        (None, Lang::Zh) => format!("{failing}页面和 halab years 的假设与此相同。"),
        (Some(flags), Lang::En) => format!("{failing} 'halab years' assumes the same with '{flags}'."),
        (Some(flags), Lang::Zh) => format!("{failing}给 halab years 加上 {flags}，它的假设就与此相同。"),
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
            let parts = step.parts.iter().map(|part| json!({ "what": predict::part(lang(), part), "us": part.us }));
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

/// Returns a pool's availability by the share of the load that is served, if the model can tell.
pub fn served_json(prediction: &Prediction, scenario: &Scenario) -> Option<Value> {
    let share = prediction.served_share(scenario)?;
    Some(json!({
        "availability": share.up,
        "unavailability": share.down,
        "downtime_us_per_year": share.down * YEAR_US as f64,
    }))
}

/// Returns the model's assumptions, each with what violates it.
fn assumptions_json(assumptions: &[CheckedAssumption]) -> Value {
    let entries = assumptions.iter().map(|checked| {
        let broken = match checked.broken {
            None => Value::Null,
            Some(Violation::Configured) => json!("by_the_scenario"),
            Some(Violation::Happened) => json!("in_the_run"),
        };
        let name = match checked.assumption {
            Assumption::SameTimeout => "SamePatience".to_owned(),
            other => format!("{other:?}"),
        };
        json!({ "assumption": name, "broken": broken })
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

pub fn print(
    name: &str,
    scenario: &Scenario,
    prediction: &Prediction,
    all_fail: bool,
    out: &mut impl Write,
) -> io::Result<()> {
    writeln!(out, "{}", tr!("{name}: {}", "{name}：{}", series::model(lang(), &prediction.model, scenario)))?;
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
    if let Some(served) = prediction.served_share(scenario) {
        let text = tr!(
            "{}, or {} of downtime a year, if a shortage counts only by the load that the workers can't carry",
            "{}，相当于每年停机 {}（容量不足时，只计工作节点无法承载的那部分负载）",
            availability(served.down),
            time(served.down * YEAR_US as f64),
        );
        row(out, pick("served share", "请求成功率"), &text)?;
    }
    let overload = series::overload_warning(lang(), scenario);
    if let Some(overload) = &overload {
        row(out, pick("warning", "警告"), overload)?;
    }
    let outages = predict::few(prediction.outages_per_year);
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
            &tr!("{}: {}", "{}：{}", series::name_in(lang(), part.part, scenario), availability(part.share.down)),
        )?;
    }
    let tiers = utilization(scenario);
    if tiers.iter().any(|tier| tier.share >= MIN_SHOWN_UTILIZATION) {
        let name = |part| series::name_in(lang(), part, scenario);
        let tiers = tiers.iter().map(|tier| format!("{} {}", name(tier.part), series::utilization(lang(), *tier)));
        row(out, pick("utilization", "容量使用率"), &items(tiers))?;
    }
    let assumed = prediction.by_hand.then(|| assumed_note(prediction.rates, all_fail, lang()));
    let notes = series::notes(lang(), scenario).into_iter().filter(|note| Some(note) != overload.as_ref());
    for note in assumed.into_iter().chain(notes) {
        row(out, pick("note", "说明"), &note)?;
    }
    print_steps(pick("failover", "故障转移"), &prediction.failover, out)?;
    print_steps(pick("way back", "再次恢复"), &prediction.again, out)?;
    writeln!(out)?;
    for checked in &prediction.premises {
        let label = predict::assumption(lang(), checked.assumption);
        let status = predict::violation(lang(), checked.broken);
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
        let parts = clauses(step.parts.iter().map(|part| predict::part(lang(), part)));
        let phase = predict::phase(lang(), step.phase).name;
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
        json["observed_by_probes"] = json!({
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
                "{} available; the probes observed {}{}",
                "可用性 {}；探测实测 {}{}",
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
            if assumptions.iter().any(|checked| checked.assumption == Assumption::NoLag && checked.broken.is_some()) {
                row(out, "", predict::assumption(lang(), Assumption::NoLag).explain)?;
            }
        }
        if *verdict != Verdict::ByHand {
            let reason = assumptions.iter().find(|checked| checked.broken.is_some()).map(|checked| checked.assumption);
            row(out, "", &predict::conclusion(lang(), *verdict, observed.outages, reason))?;
        }
        Ok(())
    }
}

/// Refuses a scenario that the formulas don't describe.
pub fn require_formulas(scenario: &Scenario) -> Result<(), Error> {
    if Prediction::covers(scenario) {
        Ok(())
    } else {
        Err(Error::Usage(i18n::stage::script::no_formula(lang(), scenario).to_owned()))
    }
}
