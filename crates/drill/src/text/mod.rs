//! The texts of drills, in English and Chinese. They follow the rules of `ha-lab-text`.

pub mod glossary;
mod page;
mod postmortem;

use ha_lab_engine::scenario::Text;
use ha_lab_text::{Lang, count, tiers};

pub use self::page::{PageTexts, page};
pub use self::postmortem::postmortem;
use crate::{Alert, Check, Entry, Group, LogLine, Machine, Message, Metric, Monitoring, Order, Progress, Ticket, Verb};

pub fn localized(lang: Lang, text: &Text) -> &str {
    if lang == Lang::En { &text.en } else { &text.zh }
}

/// Formats a time relative to the alert: `1:05`, or `−0:12` before it.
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
            "Any cause, and a harmless change that looks suspicious.",
            "各种原因都有可能，还有一次看似可疑的无害变更。"
        ),
        _ => words!(
            lang,
            "A latent defect meets a trigger, among several harmless changes.",
            "潜在缺陷遇上触发事件，还夹杂着几次无害变更。"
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

/// Describes a chart for a screen reader.
pub fn trend(lang: Lang, first: &str) -> String {
    say!(lang, "Earlier: {first}", "之前：{first}")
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
        None => say!(lang, "Zone {place}", "可用区 {place}"),
    }
}

/// Returns what monitoring reports about a machine, in a few words.
pub fn status(lang: Lang, machine: &Machine) -> String {
    let is = |state| machine.series.is(state);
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
        Message::Note(note) => ha_lab_text::note(lang, machine.id, &note, &monitoring.names),
    };
    match line.repeats {
        0 => text,
        repeats => say!(lang, "{text} ({repeats} more like it)", "{text}（另有 {repeats} 条相同记录）"),
    }
}

/// Returns the label of an order's button, and what the order does.
fn verb(lang: Lang, verb: Verb) -> (&'static str, &'static str) {
    let (en, zh) = match verb {
        Verb::Restart => (
            ("Restart", "Kills the process and starts it again. Its memory is lost."),
            ("重启", "杀掉进程再启动，内存中的数据会丢失。"),
        ),
        Verb::Drain => {
            (("Drain", "The load balancers send it no new requests."), ("排空", "负载均衡器不再给它分配新请求。"))
        }
        Verb::Undrain => {
            (("Put back", "The load balancers send it requests again."), ("恢复", "负载均衡器重新给它分配请求。"))
        }
        Verb::RollBack => {
            (("Roll back", "Installs the previous version, and restarts."), ("回滚", "装回上一个版本并重启。"))
        }
        Verb::Switchover => (
            ("Switch over to", "The master hands over without losing writes. It must be reachable."),
            ("切换到", "主节点交出角色，不丢数据。要求主节点可以访问。"),
        ),
        Verb::Promote => (
            ("Promote", "Makes it master without a vote. Writes that it lacks are lost."),
            ("强制提升", "不经投票直接升为主节点，它缺少的写入会丢失。"),
        ),
        Verb::Fence => (
            ("Fence (power off)", "Cuts its power, so that another machine can safely take over. Restart turns it on."),
            ("断电隔离", "切断它的电源，让其他机器可以安全接管。重启可以重新开机。"),
        ),
        Verb::FreeDisk => (("Free disk space on", "Deletes old logs."), ("清理磁盘", "删除旧日志。")),
        Verb::MoveTraffic => {
            (("Move traffic to", "DNS answers only with this zone."), ("把流量切到", "DNS 只返回这个可用区的地址。"))
        }
        Verb::MoveTrafficBack => (
            ("Move traffic back", "DNS answers with all zones again."),
            ("把流量切回", "DNS 重新返回所有可用区的地址。"),
        ),
        Verb::AddServers => (
            ("Add 3 app servers", "Adds capacity for more requests."),
            ("增加 3 台应用服务器", "扩容，以便处理更多请求。"),
        ),
        Verb::ShedLoad => (
            ("Shed load", "App servers reject requests that have waited for 200 ms."),
            ("开启过载丢弃", "应用服务器拒绝排队超过 200 毫秒的请求。"),
        ),
        Verb::StopShedding => {
            (("Stop shedding load", "Requests wait in the queue again."), ("关闭过载丢弃", "请求重新排队等待。"))
        }
        Verb::StopRetries => {
            (("Turn off retries", "Clients send each request only once."), ("关闭重试", "客户端每个请求只发一次。"))
        }
        Verb::AllowRetries => {
            (("Restore retries", "Clients retry as they did before."), ("恢复重试", "客户端恢复原来的重试设置。"))
        }
        Verb::LimitDependency => (
            ("Limit dependency calls", "A bulkhead: each app server makes one call to the dependency at a time."),
            ("限制依赖调用", "舱壁隔离：每台应用服务器同一时间只向依赖服务发起一个调用。"),
        ),
        Verb::UnlimitDependency => {
            (("Stop limiting dependency calls", "Removes the bulkhead."), ("取消依赖调用限制", "去掉舱壁隔离。"))
        }
        Verb::Coalesce => (
            ("Coalesce cache misses", "Concurrent misses for one item share one query."),
            ("开启请求合并", "同一条数据的并发未命中只查一次数据库。"),
        ),
        Verb::StopCoalescing => {
            (("Stop coalescing", "Each miss sends its own query."), ("关闭请求合并", "每次未命中都单独查询数据库。"))
        }
    };
    if lang == Lang::En { en } else { zh }
}

pub fn order(lang: Lang, order: &Order) -> String {
    format!("{} {}", verb(lang, order.verb).0, order.on).trim_end().to_owned()
}

pub fn order_description(lang: Lang, order: &Order) -> &'static str {
    verb(lang, order.verb).1
}

/// Says how far an order has come, and how the error rate has changed ten seconds after it.
pub fn progress(lang: Lang, entry: &Entry, monitoring: &Monitoring) -> String {
    let errors = |at_s| monitoring.service.at(Metric::Errors, at_s);
    match (entry.progress, errors(entry.given_s), errors(entry.done_s + 10)) {
        (Progress::Pending, ..) => {
            let left_s = entry.done_s.saturating_sub(monitoring.now_s());
            say!(lang, "done in {left_s} s", "还需 {left_s} 秒")
        }
        (Progress::NoChange, ..) => say!(lang, "nothing to change", "没有需要改动的地方"),
        (Progress::Failed, ..) => say!(lang, "failed: no answer, or refused", "失败：没有响应或被拒绝"),
        (Progress::Done, Some(before), Some(after)) => {
            say!(lang, "errors {before}% → {after}%", "错误率 {before}% → {after}%")
        }
        (Progress::Done, ..) => say!(lang, "done", "已完成"),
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
         response. Points fall steeply: half of its benefit gets an eighth. A lost write counts as {weight} \
         failed requests.",
        "参考处置在告警后 {reaction_s} 秒开始。你避免的损失与它相同，处置得满分；只有它的一半，得八分之一。\
         丢失一次写入按 {weight} 个失败请求计算。"
    )
}

/// Returns a label and its value, with the language's colon.
pub fn labelled(lang: Lang, label: &str, value: &str) -> String {
    say!(lang, "{label}: {value}", "{label}：{value}")
}
