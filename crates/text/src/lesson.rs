//! Texts for a lesson's assertions about a run, and their results.

use ha_lab_engine::lesson::{Bounds, Condition, Master, Metric, MetricUnit, ObservedValue, Verdict};

use super::{Lang, Names, count, duration, length, percent, ppm};

/// Returns the short name of the metric that an assertion checks.
pub fn figure(lang: Lang, figure: Metric) -> &'static str {
    let f = lang.figures();
    match figure {
        Metric::Outages => lang.cluster_texts().outages_word,
        Metric::LongestOutage => words!(lang, "Longest outage", "最长的一次中断"),
        Metric::Downtime => f.downtime.name,
        Metric::Availability => f.availability.name,
        Metric::Failovers => f.failovers.name,
        Metric::SplitBrains => f.split_brains.name,
        Metric::LostWrites => f.lost_writes.name,
        Metric::StaleReads => f.stale_reads.name,
        Metric::AcknowledgedWrites => words!(lang, "Acknowledged writes", "已确认的写入"),
    }
}

/// Formats an assertion: "Failovers: at least 1".
pub fn claimed(lang: Lang, fact: &Condition) -> String {
    let (what, how) = match *fact {
        Condition::Master(who) => (lang.texts().master, master(lang, who)),
        Condition::Within(what, bounds) => (figure(lang, what), within(lang, what.measure(), bounds)),
    };
    say!(lang, "{what}: {how}", "{what}：{how}")
}

/// Formats the actual value that the run produced: "2".
pub fn found(lang: Lang, verdict: &Verdict) -> String {
    match (verdict.found, verdict.fact) {
        (ObservedValue::Master(who), _) => master(lang, who),
        (ObservedValue::Share(share), _) => percent(lang, share.good, share.all),
        (ObservedValue::Amount(us), Condition::Within(what, _)) if what.measure() == MetricUnit::Time => match us {
            0 => length(lang, 0),
            us => duration(lang, us),
        },
        (ObservedValue::Amount(number), _) => count(number),
        (ObservedValue::Nothing, _) => lang.texts().not_measured.to_owned(),
    }
}

fn master(lang: Lang, who: Master) -> String {
    match who {
        Master::Nobody => words!(lang, "nobody", "无").into(),
        Master::Node(place) => Names::data(place).into(),
    }
}

fn within(lang: Lang, measure: MetricUnit, Bounds { least, most }: Bounds) -> String {
    let amount = |amount: u64| match measure {
        MetricUnit::Count => count(amount),
        MetricUnit::Time => length(lang, amount),
        MetricUnit::Share => ppm(lang, amount as u32),
    };
    match (least.map(amount), most.map(amount)) {
        (Some(least), Some(most)) if least == most => least,
        (Some(least), Some(most)) => say!(lang, "from {least} to {most}", "从 {least} 到 {most}"),
        (Some(least), None) => say!(lang, "at least {least}", "至少 {least}"),
        (None, Some(most)) => say!(lang, "at most {most}", "至多 {most}"),
        (None, None) => words!(lang, "any", "不限").into(),
    }
}
