//! What a lesson claims of a run, and what came of it.

use ha_lab_engine::lesson::{Bounds, Fact, Figure, Found, Master, Measure, Verdict};

use super::{Lang, Names, count, duration, length, percent, ppm};

/// What is claimed of, in a word or two.
pub fn figure(lang: Lang, figure: Figure) -> &'static str {
    let f = lang.figures();
    match figure {
        Figure::Outages => lang.cluster_texts().outages_word,
        Figure::LongestOutage => words!(lang, "Longest outage", "最长的一次中断"),
        Figure::Downtime => f.downtime.name,
        Figure::Availability => f.availability.name,
        Figure::Failovers => f.failovers.name,
        Figure::SplitBrains => f.split_brains.name,
        Figure::LostWrites => f.lost_writes.name,
        Figure::StaleReads => f.stale_reads.name,
        Figure::AcknowledgedWrites => words!(lang, "Acknowledged writes", "已确认的写入"),
    }
}

/// What is claimed: "Failovers: at least 1".
pub fn claimed(lang: Lang, fact: &Fact) -> String {
    let (what, how) = match *fact {
        Fact::Master(who) => (lang.texts().master, master(lang, who)),
        Fact::Within(what, bounds) => (figure(lang, what), within(lang, what.measure(), bounds)),
    };
    say!(lang, "{what}: {how}", "{what}：{how}")
}

/// What was found when the run was played: "2".
pub fn found(lang: Lang, verdict: &Verdict) -> String {
    match (verdict.found, verdict.fact) {
        (Found::Master(who), _) => master(lang, who),
        (Found::Share(share), _) => percent(lang, share.good, share.all),
        (Found::Amount(us), Fact::Within(what, _)) if what.measure() == Measure::Time => match us {
            0 => length(lang, 0),
            us => duration(lang, us),
        },
        (Found::Amount(number), _) => count(number),
        (Found::Nothing, _) => lang.texts().not_measured.to_owned(),
    }
}

fn master(lang: Lang, who: Master) -> String {
    match who {
        Master::Nobody => words!(lang, "nobody", "无").into(),
        Master::Node(place) => Names::data(place).into(),
    }
}

fn within(lang: Lang, measure: Measure, Bounds { least, most }: Bounds) -> String {
    let amount = |amount: u64| match measure {
        Measure::Count => count(amount),
        Measure::Time => length(lang, amount),
        Measure::Share => ppm(lang, amount as u32),
    };
    match (least.map(amount), most.map(amount)) {
        (Some(least), Some(most)) if least == most => least,
        (Some(least), Some(most)) => say!(lang, "from {least} to {most}", "从 {least} 到 {most}"),
        (Some(least), None) => say!(lang, "at least {least}", "至少 {least}"),
        (None, Some(most)) => say!(lang, "at most {most}", "至多 {most}"),
        (None, None) => words!(lang, "any", "不限").into(),
    }
}
