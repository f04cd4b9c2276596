//! The texts of drills, in English and Chinese. They follow the rules of `ha-lab-text`.

pub mod glossary;
mod orders;
mod page;
mod postmortem;
pub mod review;
mod trigger;

use ha_lab_engine::scenario::Text;
use ha_lab_text::stage::tiers;
use ha_lab_text::{Lang, count};

pub use self::orders::{action, action_description, order, progress};
pub use self::page::{PageTexts, page};
pub use self::postmortem::{postmortem, still_broken};
use crate::monitoring::DEPLOYMENT;
use crate::{Alert, Check, Group, LogLine, Machine, Message, Metric, Monitoring, PodPhase, Ticket};

pub fn localized(lang: Lang, text: &Text) -> &str {
    if lang == Lang::En { &text.en } else { &text.zh }
}

/// Formats a time from `alert_s` on: `1:05`, or `−0:12` before it. The page counts from 0, as the lab does in a replay.
pub fn clock(at_s: u32, alert_s: u32) -> String {
    let seconds = at_s.abs_diff(alert_s);
    format!("{}{}:{:02}", if at_s < alert_s { "−" } else { "" }, seconds / 60, seconds % 60)
}

pub fn level(lang: Lang, level: u8) -> &'static str {
    match level {
        1 => words!(lang, "Easy", "简单"),
        2 => words!(lang, "Medium", "中等"),
        _ => words!(lang, "Hard", "困难"),
    }
}

pub fn level_description(lang: Lang, level: u8) -> &'static str {
    match level {
        1 => words!(lang, "One fault, and five possible causes.", "只有一个故障，候选原因有五个。"),
        2 => words!(
            lang,
            "More causes, and a harmless change that looks suspicious.",
            "候选原因更多，还有一次看似可疑的无害变更。"
        ),
        _ => words!(
            lang,
            "Outages that look alike but need opposite responses, among several harmless changes.",
            "现象相似、处置却相反的故障，还夹杂着几次无害变更。"
        ),
    }
}

pub fn title(lang: Lang, ticket: &Ticket) -> String {
    let (number, level) = (ticket.number, level(lang, ticket.level));
    say!(lang, "Drill {number} · {level}", "演练 {number} · {level}")
}

pub fn alert(lang: Lang, alert: Option<Alert>) -> String {
    match alert {
        Some(Alert::Errors(percent)) => {
            say!(lang, "Alert: {percent}% of requests are failing.", "告警：{percent}% 的请求失败。")
        }
        Some(Alert::Divergence) => {
            say!(lang, "Alert: the database nodes hold different data.", "告警：各数据库节点的数据不一致。")
        }
        Some(Alert::NoMaster) => say!(lang, "Alert: the database has no master.", "告警：数据库没有主节点。"),
        None => say!(lang, "Resolved: requests are succeeding.", "告警已恢复：请求处理正常。"),
    }
}

pub fn failed_so_far(lang: Lang, failed: u64) -> String {
    let failed = count(failed);
    say!(lang, "Failed requests so far: {failed}", "累计失败请求：{failed}")
}

pub fn elapsed(lang: Lang, elapsed_s: u32, is_running: bool) -> String {
    let (elapsed, length) = (clock(elapsed_s, 0), clock(crate::LENGTH_S, 0));
    let state = if is_running { "" } else { words!(lang, ", paused", "，已暂停") };
    say!(lang, "{elapsed} of {length}{state}", "{elapsed} / {length}{state}")
}

/// Shows the time, and how much of the drill is left.
pub fn time_left(lang: Lang, now_s: u32, elapsed_s: u32, is_running: bool) -> String {
    let (now, left_s) = (clock(now_s, 0), crate::LENGTH_S.saturating_sub(elapsed_s));
    let state = if is_running { "" } else { words!(lang, ", paused", "，已暂停") };
    say!(lang, "{now} · {left_s} s left{state}", "{now} · 剩余 {left_s} 秒{state}")
}

/// Warns that a new order has to wait.
pub fn queue(lang: Lang, wait_s: u32) -> String {
    say!(
        lang,
        "Actions run one at a time. A new one starts in {wait_s} s.",
        "操作依次执行，新的操作将在 {wait_s} 秒后开始。"
    )
}

/// Says how many of a level's causes the player has met.
pub fn causes_met(lang: Lang, met: usize, all: usize) -> String {
    say!(lang, "You have met {met} of {all} causes.", "共 {all} 种原因，你已遇到 {met} 种。")
}

pub fn seconds(lang: Lang, seconds: u32) -> String {
    say!(lang, "{seconds} s", "{seconds} 秒")
}

pub fn metric(lang: Lang, metric: Metric) -> &'static str {
    match metric {
        Metric::Requests => words!(lang, "Requests", "请求量"),
        Metric::Retries => words!(lang, "Retries", "重试量"),
        Metric::Errors => words!(lang, "Errors", "错误率"),
        Metric::Latency => words!(lang, "Latency", "平均延迟"),
        Metric::LatencyP99 => words!(lang, "Latency, p99", "延迟 P99"),
        Metric::Queries => words!(lang, "Database queries", "数据库查询量"),
        Metric::Busy => words!(lang, "Busy workers", "线程占用率"),
        Metric::Queue => words!(lang, "Queue", "队列长度"),
        Metric::FailedCalls => words!(lang, "Outgoing calls that fail", "对外调用失败率"),
        Metric::HitRatio => words!(lang, "Hit ratio", "命中率"),
        Metric::Unsynced => words!(lang, "Waiting for disk", "等待落盘的写入"),
        Metric::Lag => words!(lang, "Lag, in writes", "复制落后条数"),
        Metric::Reporting => words!(lang, "Reports metrics", "上报监控数据"),
        Metric::Running => words!(lang, "Process runs", "进程在运行"),
        Metric::Master => words!(lang, "Is master", "是主节点"),
        Metric::HoldsAddress => words!(lang, "Holds the virtual IP", "持有虚拟 IP"),
        Metric::DiskErrors => words!(lang, "Disk errors in the log", "日志中有磁盘错误"),
        Metric::Changed => words!(lang, "Changed recently", "最近有变更"),
        Metric::Shedding => words!(lang, "Load shedding in the log", "日志中有过载丢弃"),
        Metric::Limiting => words!(lang, "Concurrency limit in the log", "日志中有并发已满"),
        Metric::Ready => words!(lang, "Ready", "已就绪"),
        Metric::Cordoned => words!(lang, "Cordoned", "已禁止调度"),
    }
}

pub fn value(lang: Lang, metric: Metric, value: Option<u32>) -> String {
    let Some(value) = value else { return say!(lang, "no data", "无数据") };
    match metric {
        _ if metric.is_state() && value > 0 => say!(lang, "yes", "是"),
        _ if metric.is_state() => say!(lang, "no", "否"),
        Metric::Requests | Metric::Retries | Metric::Queries => say!(lang, "{value}/s", "{value} 次/秒"),
        Metric::Errors | Metric::Busy | Metric::FailedCalls | Metric::HitRatio => format!("{value}%"),
        Metric::Latency | Metric::LatencyP99 if value < 1_000 => say!(lang, "{value} ms", "{value} 毫秒"),
        Metric::Latency | Metric::LatencyP99 => ha_lab_text::length(lang, u64::from(value / 100) * 100_000),
        _ => value.to_string(),
    }
}

pub fn name(lang: Lang, monitoring: &Monitoring, machine: &Machine) -> String {
    let name = monitoring.names.heading(lang, machine.id);
    if machine.group == Group::Witness { say!(lang, "Witness {name}", "见证节点 {name}") } else { name }
}

/// Names a place of a diagnosis.
pub fn place(lang: Lang, monitoring: &Monitoring, place: &str) -> String {
    match monitoring.machine(place) {
        Some(machine) => name(lang, monitoring, machine),
        None if place == "clients" => say!(lang, "Clients", "客户端"),
        None if place == DEPLOYMENT => say!(lang, "Deployment (the pods)", "Deployment（各 Pod）"),
        None => say!(lang, "Zone {place}", "可用区 {place}"),
    }
}

/// Returns what monitoring reports about a machine, in a few words.
pub fn status(lang: Lang, machine: &Machine) -> String {
    let is = |state| machine.series.is(state);
    if let Some(status) = on_kubernetes(machine) {
        return if is(Metric::Reporting) || status.starts_with("Pending") {
            status
        } else {
            say!(lang, "{status}, no data", "{status}，无数据")
        };
    }
    let status = match (machine.group, machine.check, machine.backends) {
        _ if !is(Metric::Reporting) => say!(lang, "no data", "无数据"),
        _ if !is(Metric::Running) => say!(lang, "process not running", "进程未运行"),
        (Group::Clients, ..) => errors(lang, machine),
        (_, Some(Check::Drained), _) => say!(lang, "drained", "已排空"),
        (_, Some(Check::Fails), _) => say!(lang, "check fails", "健康检查失败"),
        (_, _, Some((up, all))) => say!(lang, "{up} of {all} backends", "后端 {up}/{all}"),
        (_, Some(Check::Passes), _) => say!(lang, "check passes", "健康检查通过"),
        (Group::Database, ..) if is(Metric::Master) => say!(lang, "master", "主节点"),
        (Group::Database, ..) => say!(lang, "standby", "备节点"),
        _ => say!(lang, "running", "运行中"),
    };
    if is(Metric::HoldsAddress) { say!(lang, "{status}, virtual IP", "{status}，虚拟 IP") } else { status }
}

/// Returns the status of a pod or a node, in the words of `kubectl`.
fn on_kubernetes(machine: &Machine) -> Option<String> {
    let ready = if machine.series.is(Metric::Ready) { "Ready" } else { "NotReady" };
    Some(match &machine.pod {
        Some(pod) if pod.phase == PodPhase::Pending => "Pending".to_owned(),
        Some(pod) if pod.phase == PodPhase::Terminating => "Terminating".to_owned(),
        None if machine.group != Group::Node => return None,
        None if machine.series.is(Metric::Cordoned) => format!("{ready}, SchedulingDisabled"),
        _ => ready.to_owned(),
    })
}

pub fn errors(lang: Lang, machine: &Machine) -> String {
    let percent = machine.series.latest(Metric::Errors).unwrap_or(0);
    say!(lang, "{percent}% errors", "错误率 {percent}%")
}

pub fn log_line(lang: Lang, monitoring: &Monitoring, machine: &Machine, line: &LogLine) -> String {
    let text = match line.message {
        Message::Started => say!(lang, "The process has started.", "进程已启动。"),
        Message::Exited => say!(lang, "The process has exited.", "进程已退出。"),
        Message::CallFailed(to, why) => {
            let (to, why) = (monitoring.names.name(lang, to), tiers::failure(lang, why));
            say!(lang, "A call to {to} failed: {why}.", "调用 {to} 失败：{why}。")
        }
        Message::Rejected(why) => {
            let why = tiers::failure(lang, why);
            say!(lang, "Rejected a request or call: {why}.", "拒绝了一个请求或调用：{why}。")
        }
        Message::Answered(status) => {
            let phrase = match status {
                200 => "OK",
                429 => "Too Many Requests",
                502 => "Bad Gateway",
                503 => "Service Unavailable",
                504 => "Gateway Timeout",
                _ => "Internal Server Error",
            };
            say!(lang, "Answered {status} {phrase}.", "返回 {status} {phrase}。")
        }
        Message::QueryFailed => say!(lang, "A query failed.", "查询失败。"),
        Message::Own(index) => localized(lang, &monitoring.own_lines[index]).to_owned(),
        Message::Note(note) => {
            let text = ha_lab_text::note(lang, machine.id, &note, &monitoring.names);
            text.strip_prefix("the ").map(|rest| format!("The {rest}")).unwrap_or(text)
        }
    };
    match line.repeats {
        0 => text,
        repeats => say!(lang, "{text} ({repeats} more like it)", "{text}（另有 {repeats} 条相同记录）"),
    }
}

pub fn harm(lang: Lang, outcome: &crate::Outcome) -> String {
    let (failed, lost) = (count(outcome.failed_requests), count(outcome.lost_writes));
    say!(lang, "Failed requests: {failed}, lost writes: {lost}", "失败请求 {failed} 个，丢失写入 {lost} 次")
}

pub fn scoring(lang: Lang) -> String {
    let (weight, reaction_s) = (crate::LOST_WRITE_WEIGHT, crate::debrief::REACTION_S);
    say!(
        lang,
        "The reference response begins {reaction_s} s after the alert. Match it to get all points for the \
         response. If you avoid half as much harm as it does, you get an eighth of them. A lost write counts as {weight} \
         failed requests.",
        "参考处置在告警后 {reaction_s} 秒开始。你避免的损失与它相同，处置得满分；只有它的一半，得八分之一。\
         丢失一次写入按 {weight} 个失败请求计算。"
    )
}

/// Returns a label and its value, with the language's colon.
pub fn labelled(lang: Lang, label: &str, value: &str) -> String {
    say!(lang, "{label}: {value}", "{label}：{value}")
}
