//! Texts about the limits of the simulator that a run reaches.

use ha_lab_sim::SimTime;
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::measure::ReachedLimit;

use crate::{Lang, Names, clock_fine, count};

/// Returns the label of a result that a limit may have changed.
pub fn label(lang: Lang) -> &'static str {
    words!(lang, "Simulator limit", "达到模拟器上限")
}

/// Describes what a limit allows: "8,192 requests in flight".
pub(crate) fn allowed(lang: Lang, limit: Limit) -> String {
    let what = match limit {
        Limit::WaitingProbes => words!(lang, "queued probes", "个排队的探测请求"),
        Limit::UnacknowledgedRequests => words!(lang, "requests waiting for replication", "个等待复制的请求"),
        Limit::RememberedWrites => words!(lang, "writes remembered to detect duplicates", "条用于去重的写入记录"),
        Limit::RetainedEntries => words!(lang, "log entries kept to detect duplicates", "条用于去重的日志"),
        Limit::UnappliedEntries => words!(lang, "unapplied log entries", "条未回放的日志"),
        Limit::UncommittedEntries => words!(lang, "uncommitted log entries", "条未提交的日志"),
        Limit::OutstandingProposals => words!(lang, "uncommitted proposals", "个未提交的提案"),
        Limit::HeldMessages => words!(lang, "messages waiting for a disk sync", "条等待刷盘的消息"),
        Limit::ScriptError => words!(lang, "error in the script", "个程序错误"),
        Limit::Pods => words!(lang, "pods", "个 Pod"),
        Limit::Inbox => words!(lang, "unread messages", "条未处理的消息"),
        Limit::ConnectionBuffer => words!(lang, "unsent messages on a connection", "条在同一连接上等待发送的消息"),
        Limit::DiskQueue => words!(lang, "queued disk writes", "次排队的磁盘写入"),
        Limit::EntriesAboveHighWatermark => words!(lang, "log entries above the high watermark", "条高水位之后的日志"),
        _ => words!(lang, "requests in flight", "个并发请求"),
    };
    format!("{} {what}", count(limit.value() as u64))
}

/// Returns the log message for a machine that runs into a limit.
pub(crate) fn note(lang: Lang, actor: &str, limit: Limit) -> String {
    let allowed = allowed(lang, limit);
    say!(lang, "{actor} reaches the simulator's limit of {allowed}.", "{actor} 达到模拟器的上限：{allowed}。")
}

/// Says that requests fail because of a limit, and not because of the simulated system.
pub(crate) fn fails_requests(lang: Lang, actor: &str, limit: Limit) -> String {
    let allowed = allowed(lang, limit);
    say!(
        lang,
        "{actor} reached the simulator's limit of {allowed}, so these failures may not happen in a real system.",
        "{actor} 达到了模拟器的上限（{allowed}），这些失败在真实系统中未必会发生。"
    )
}

/// Says which limit a run has reached, and what that means for its results.
pub fn reached(lang: Lang, reached: &ReachedLimit, names: &Names) -> String {
    let (at, actor) = (clock_fine(reached.at.us()), names.name(lang, reached.machine));
    if reached.limit == Limit::ScriptError {
        return crate::stage::script::stopped(lang, &actor);
    }
    let allowed = allowed(lang, reached.limit);
    let effect = match reached.limit {
        Limit::EntriesAboveHighWatermark => words!(lang, "Reads may see writes too early.", "读取可能过早看到写入。"),
        Limit::UnappliedEntries => {
            words!(lang, "The standby applies older writes too early.", "备节点会提前回放较早的写入。")
        }
        Limit::RememberedWrites | Limit::RetainedEntries => {
            words!(lang, "A retried write may be applied twice.", "重试的写入可能被执行两次。")
        }
        _ => words!(
            lang,
            "From then on, the run has no availability and no verdict.",
            "此后不再统计可用性，也不再判定是否达标。"
        ),
    };
    say!(
        lang,
        "{actor} reached the simulator's limit of {allowed} at {at}. {effect}",
        "{actor} 在 {at} 达到模拟器的上限：{allowed}。{effect}"
    )
}

/// Says where a limit has ended the measurement.
pub fn not_measured(lang: Lang, until: SimTime) -> String {
    let at = crate::clock(until.us());
    say!(
        lang,
        "Requests sent after {at} aren't measured, because the run reached a limit of the simulator.",
        "运行达到了模拟器的上限，{at} 之后发出的请求不计入结果。"
    )
}

/// Marks the result of a weak-spots row whose run has reached a limit.
pub fn marked(lang: Lang, result: &str) -> String {
    say!(lang, "{result} (simulator limit)", "{result}（达到模拟器上限）")
}

/// Explains that mark.
pub fn in_some_runs(lang: Lang, limit: Limit) -> String {
    if limit == Limit::ScriptError {
        return say!(
            lang,
            "In the marked runs, the script stopped with an error.",
            "在带标记的运行中，程序因出错而停止。"
        );
    }
    let allowed = allowed(lang, limit);
    say!(
        lang,
        "Some runs reached the simulator's limit of {allowed}. The marked results may differ from a real system's.",
        "部分运行达到了模拟器的上限：{allowed}。带标记的结果可能与真实系统不同。"
    )
}

/// Says how many of the runs behind a result have reached a limit.
pub fn in_runs(lang: Lang, limit: Limit, reached: u64, runs: u64) -> String {
    let (allowed, reached, runs) = (allowed(lang, limit), count(reached), count(runs));
    if limit.ends_measurement() {
        return say!(
            lang,
            "{reached} of {runs} runs reached the simulator's limit of {allowed}. They have no result from then on.",
            "{runs} 次运行中有 {reached} 次达到了模拟器的上限：{allowed}。这些运行此后没有结果。"
        );
    }
    say!(
        lang,
        "{reached} of {runs} runs reached the simulator's limit of {allowed}. Their results may differ from a real system's.",
        "{runs} 次运行中有 {reached} 次达到了模拟器的上限：{allowed}。这些运行的结果可能与真实系统不同。"
    )
}

/// Like [`in_runs`], for the first limit that any run has reached. `limits` has one entry for each run.
pub fn first_in_runs(lang: Lang, limits: &[Option<Limit>]) -> Option<String> {
    let first = *limits.iter().flatten().next()?;
    let reached = limits.iter().filter(|limit| **limit == Some(first)).count();
    Some(in_runs(lang, first, reached as u64, limits.len() as u64))
}
