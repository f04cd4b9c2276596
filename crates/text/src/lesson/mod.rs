//! Texts for a lesson's panels, its assertions about a run, and their results.

pub mod challenge;
pub mod check;
pub mod editor;
pub mod forecast;
pub mod gap;
pub mod homework;
pub mod link;
pub mod pictures;
pub mod task;
pub mod task_editor;
pub mod text_check;
pub(crate) mod texts;

use ha_lab_engine::lesson::{Bounds, Condition, Master, Metric, MetricUnit, ObservedValue, Panel, Verdict};
use ha_lab_engine::scenario::Scenario;

use crate::{Lang, Names, count, duration, length, percent, ppm};

/// Returns the name of a panel that a step can show.
pub fn panel_name(lang: Lang, panel: Panel) -> &'static str {
    match panel {
        Panel::Status => words!(lang, "Status", "服务状态"),
        Panel::Timeline => words!(lang, "Timeline", "时间轴"),
        Panel::Outage => words!(lang, "Outage breakdown", "中断分解"),
        Panel::Writes => words!(lang, "Writes", "写入"),
        Panel::Metrics => words!(lang, "Metrics", "指标"),
        Panel::Log => words!(lang, "Event log", "事件日志"),
        Panel::Node => words!(lang, "State diagram", "状态图"),
        Panel::Diagram => words!(lang, "Space-time diagram", "时空图"),
        Panel::Sequence => words!(lang, "Sequence diagram", "时序图"),
        Panel::SequenceAlone => words!(lang, "Sequence diagram without the stage", "只显示时序图"),
        Panel::Calculator => words!(lang, "Calculator", "计算器"),
    }
}

/// Returns the short name of the metric that an assertion checks.
pub fn figure(lang: Lang, figure: Metric) -> &'static str {
    let f = lang.metric_labels();
    match figure {
        Metric::Outages => lang.cluster_texts().outages_word,
        Metric::LongestOutage => words!(lang, "Longest outage (probes)", "最长中断时间（按探测计）"),
        Metric::Downtime => words!(lang, "Downtime (probes)", "停机时间（按探测计）"),
        Metric::Availability => words!(lang, "Availability (probes)", "可用性（按探测计）"),
        Metric::Failovers => f.failovers.name,
        Metric::SplitBrains => f.split_brains.name,
        Metric::LostWrites => f.lost_writes.name,
        Metric::StaleReads => f.stale_reads.name,
        Metric::AcknowledgedWrites => words!(lang, "Acknowledged writes", "已确认的写入"),
        Metric::Served => words!(lang, "Served in time", "及时响应率"),
        Metric::ServedLast5s => words!(lang, "Served in the last 5 s", "最后 5 秒的及时响应率"),
        Metric::FailedRequests => words!(lang, "Failed requests", "失败的请求"),
        Metric::FallbackAnswers => words!(lang, "Fallback answers", "降级响应"),
        Metric::LongestIncident => words!(lang, "Longest recovery time", "最长恢复时间"),
        Metric::WriteLatency => words!(lang, "Median write latency", "写延迟中位数"),
        Metric::DatabaseCalls => words!(lang, "Database calls", "数据库调用次数"),
        Metric::Term => words!(lang, "Highest term", "最大任期"),
        Metric::CommitIndex => words!(lang, "Highest commitIndex", "最大 commitIndex"),
        Metric::MatchingLogs => words!(lang, "Servers with the leader's log", "日志与领导者一致的服务器"),
        Metric::OverwrittenEntries => words!(lang, "Overwritten entries that a majority had", "被覆盖的多数派条目"),
        Metric::Violations => words!(lang, "Violated properties", "被违反的安全性质"),
    }
}

/// Formats an assertion: "Failovers: at least 1".
pub fn claimed(lang: Lang, condition: &Condition) -> String {
    let (metric, expected) = expectation(lang, condition);
    say!(lang, "{metric}: {expected}", "{metric}：{expected}")
}

/// Like [`claimed`], but uses the scenario's names for a system whose lessons do.
pub fn claimed_in(lang: Lang, condition: &Condition, scenario: &Scenario) -> String {
    match *condition {
        Condition::Master(node) if scenario.conventions().has_own_names => {
            let leader = leader(lang, node, scenario);
            say!(lang, "Leader: {leader}", "领导者：{leader}")
        }
        _ => claimed(lang, condition),
    }
}

/// Like [`found`], but uses the scenario's names for a system whose lessons do.
pub fn found_in(lang: Lang, verdict: &Verdict, scenario: &Scenario) -> String {
    match verdict.found {
        ObservedValue::Master(node) if scenario.conventions().has_own_names => leader(lang, node, scenario),
        _ => found(lang, verdict),
    }
}

fn leader(lang: Lang, node: Master, scenario: &Scenario) -> String {
    if let Master::Node(index) = node { scenario.node_name(index) } else { master(lang, node) }
}

/// Formats a goal that a challenge's worst run missed: "Lost writes: 1 in the worst run (goal: 0)".
pub fn missed(lang: Lang, verdict: &Verdict) -> String {
    let ((metric, expected), found) = (expectation(lang, &verdict.fact), found(lang, verdict));
    say!(
        lang,
        "{metric}: {found} in the worst run (goal: {expected})",
        "{metric}：最差一次为 {found}（目标：{expected}）"
    )
}

/// Returns the name of what a condition checks, and the value that it expects.
fn expectation(lang: Lang, condition: &Condition) -> (&'static str, String) {
    match *condition {
        Condition::Master(node) => (lang.texts().master, master(lang, node)),
        Condition::Within(metric, bounds) => (figure(lang, metric), within(lang, metric.measure(), bounds)),
    }
}

/// Formats the actual value that the run produced: "2".
pub fn found(lang: Lang, verdict: &Verdict) -> String {
    match (verdict.found, verdict.fact) {
        (ObservedValue::Master(node), _) => master(lang, node),
        (ObservedValue::Share(share), _) => percent(lang, share.good, share.all),
        (ObservedValue::Amount(us), Condition::Within(metric, _)) if metric.measure() == MetricUnit::Time => match us {
            0 => length(lang, 0),
            us => duration(lang, us),
        },
        (ObservedValue::Amount(number), _) => count(number),
        (ObservedValue::Nothing, _) => lang.texts().not_measured.to_owned(),
    }
}

fn master(lang: Lang, node: Master) -> String {
    match node {
        Master::Nobody => words!(lang, "nobody", "无").into(),
        Master::Node(index) => Names::data(index).into(),
    }
}

fn within(lang: Lang, measure: MetricUnit, Bounds { least: min, most: max }: Bounds) -> String {
    let amount = |amount: u64| match measure {
        MetricUnit::Count => count(amount),
        MetricUnit::Time => length(lang, amount),
        MetricUnit::Share => ppm(lang, amount as u32),
    };
    match (min.map(amount), max.map(amount)) {
        (Some(min), Some(max)) if min == max => min,
        (Some(min), Some(max)) => say!(lang, "from {min} to {max}", "{min} 到 {max}"),
        (Some(min), None) => say!(lang, "at least {min}", "至少 {min}"),
        (None, Some(max)) => say!(lang, "at most {max}", "不超过 {max}"),
        (None, None) => words!(lang, "any", "不限").into(),
    }
}
