//! The short texts on a service's stage: tier headings, cards, zones and the load slider.

use ha_lab_sim::Micros;

use crate::texts::texts;
use crate::{Lang, count, length};

texts! {
    /// The fixed texts on a service's stage.
    ServiceStageTexts;

    failover: "Failover", "故障转移";
    no_retries: "no retries", "不重试";
    backoff: "backoff", "退避";
    jitter: "jitter", "抖动";
    retry_budget: "retry budget", "重试预算";
    breaker: "circuit breaker", "熔断器";
    bulkhead: "bulkhead", "舱壁隔离";
    rate_limit: "rate limit", "限流";
    shedding: "load shedding", "过载丢弃";
    coalescing: "coalescing", "请求合并";
    global_balancer: "global load balancer", "全局负载均衡";
    manual: "manual failover", "手动切换";

    finds_master: "finds the master", "把请求转给主节点";
    finds_shard: "finds the shard", "按分片转发请求";
    picks_master: "picks the master", "负责选主";
    assigns_shards: "assigns shards", "负责分配分片";
    manager: "Manager", "管理器";

    holds_vip: "holds the VIP", "持有 VIP";
    backup: "backup", "备用";
    vrrp_fault: "VRRP fault", "VRRP 故障";
    service_down: "service down", "服务进程退出";
    breaker_open: "breaker open", "已熔断";
    breaker_half_open: "breaker half-open", "熔断器半开";
    queue_full: "queue overflow", "队列溢出";
    read_only: "read-only", "只读模式";
    out_of_rotation: "out of rotation", "已摘除";
    drained: "drained", "已排空";
    warming_up: "warming up", "预热中";
    unreachable: "unreachable", "网络不通";
    served: "all succeed", "全部成功";
    some_fail: "some fail", "部分失败";
    requests_fail: "requests fail", "请求失败";
    all_fail: "all fail", "全部失败";
    overloaded: "overloaded", "过载";
    idle: "idle", "空闲";
    probes_only: "probes only", "仅探测";

    zone_drained: "drained", "已摘流";
    servers: "Servers", "服务器";
    zone_down: "down", "故障";
    fail: "Kill", "模拟故障";
    restore: "Restore", "恢复";
    link: "link", "链路";
    cut: "cut", "已断开";
    load: "Load", "负载";
}

impl Lang {
    /// Returns the fixed texts on a service's stage.
    pub fn service_stage(self) -> &'static ServiceStageTexts {
        match self {
            Self::En => &ServiceStageTexts::EN,
            Self::Zh => &ServiceStageTexts::ZH,
        }
    }
}

/// Formats a share as a whole percentage, which is 0 or 100 only if that is exact.
fn share(lang: Lang, part: u64, all: u64) -> String {
    let rounded = (part * 100 + all / 2) / all.max(1);
    let percent = if part == 0 || part >= all { rounded.min(100) } else { rounded.clamp(1, 99) };
    say!(lang, "{percent} %", "{percent}%")
}

/// Formats a request rate: "240 req/s".
pub fn rate(lang: Lang, per_second: u64) -> String {
    let number = count(per_second);
    say!(lang, "{number} req/s", "{number} 请求/秒")
}

/// Formats a request rate that may be below 10: "0.5 req/s".
pub fn fine_rate(lang: Lang, tenths_per_second: u64) -> String {
    let (whole, tenths) = (tenths_per_second / 10, tenths_per_second % 10);
    if whole >= 10 || tenths == 0 {
        return rate(lang, (tenths_per_second + 5) / 10);
    }
    say!(lang, "{whole}.{tenths} req/s", "{whole}.{tenths} 请求/秒")
}

/// Formats the calls per second of a tier: "240/s".
pub fn calls(lang: Lang, per_second: u64) -> String {
    let number = count(per_second);
    say!(lang, "{number}/s", "{number}/秒")
}

/// Formats the clients' calls per second while they retry: "156/s with retries".
pub fn calls_with_retries(lang: Lang, per_second: u64) -> String {
    let calls = calls(lang, per_second);
    say!(lang, "{calls} with retries", "{calls}（含重试）")
}

/// Formats the share of calls that failed: "12 % errors".
pub fn errors(lang: Lang, failed: u64, all: u64) -> String {
    let share = share(lang, failed, all);
    say!(lang, "{share} errors", "错误 {share}")
}

/// Formats the share of requests that succeed: "47 % succeed".
pub fn succeed(lang: Lang, percent: u64) -> String {
    say!(lang, "{percent} % succeed", "{percent}% 成功")
}

/// Formats a mean response time with at most two significant digits: "0.8 ms", "23 ms", "1.2 s".
pub fn latency(lang: Lang, us: Micros) -> String {
    let step = 10_u64.pow(us.max(1).ilog10().saturating_sub(1)).max(100);
    length(lang, ((us + step / 2) / step * step).max(100))
}

/// Formats a cache node's hit ratio: "41 % hits".
pub fn hits(lang: Lang, hits: u64, lookups: u64) -> String {
    let share = share(lang, hits, lookups);
    say!(lang, "{share} hits", "命中率 {share}")
}

/// Formats the share of answers that came from a fallback: "30 % fallback".
pub fn fallbacks(lang: Lang, fallbacks: u64, answers: u64) -> String {
    let share = share(lang, fallbacks, answers);
    say!(lang, "{share} fallback", "降级 {share}")
}

/// Formats the length of a queue: "7 queued".
pub fn queued(lang: Lang, requests: u16) -> String {
    say!(lang, "{requests} queued", "排队 {requests} 个")
}

/// Says how many of a load balancer's backends are in rotation: "2/3 backends".
pub fn backends(lang: Lang, used: usize, all: usize) -> String {
    say!(lang, "{used}/{all} backends", "后端 {used}/{all}")
}

/// Names the card that sums up several machines: "3 servers".
pub fn servers(lang: Lang, servers: usize) -> String {
    say!(lang, "{servers} servers", "{servers} 台服务器")
}

/// Says how many of the machines behind such a card have a problem: "1/3 degraded".
pub fn degraded(lang: Lang, degraded: usize, all: usize) -> String {
    say!(lang, "{degraded}/{all} degraded", "{degraded}/{all} 异常")
}

/// Formats a number of retries: "3 retries".
pub fn retries(lang: Lang, retries: u8) -> String {
    match retries {
        0 => lang.service_stage().no_retries.to_owned(),
        1 => say!(lang, "1 retry", "重试 1 次"),
        _ => say!(lang, "{retries} retries", "重试 {retries} 次"),
    }
}

/// Formats the number of a server's workers: "8 workers".
pub fn workers(lang: Lang, workers: u8) -> String {
    let noun = if workers == 1 { "worker" } else { "workers" };
    say!(lang, "{workers} {noun}", "{workers} 个工作线程")
}

/// Formats a call's timeout: "timeout 2 s".
pub fn timeout(lang: Lang, us: Micros) -> String {
    let time = length(lang, us);
    say!(lang, "timeout {time}", "超时 {time}")
}

/// Explains the last line of a tier's heading.
pub fn metrics_tip(lang: Lang) -> &'static str {
    words!(
        lang,
        "Calls per second including retries, whether they fail, and the mean response time, averaged over up to 20 s while they are steady",
        "每秒调用次数（含重试）、是否有失败，以及平均响应时间；流量平稳时取最近至多 20 秒的平均值"
    )
}

/// Labels the button that fails or restores a zone.
pub fn toggle_zone(lang: Lang, zone: &str, is_down: bool) -> String {
    if is_down {
        say!(lang, "Restore {zone}", "恢复：{zone}")
    } else {
        say!(lang, "Fail {zone}", "模拟故障：{zone}")
    }
}

/// Labels the button that cuts or reconnects the link between two zones.
pub fn toggle_link(lang: Lang, [a, b]: [&str; 2], is_cut: bool) -> String {
    if is_cut {
        say!(lang, "Reconnect {a} and {b}", "恢复 {a} 与 {b} 之间的链路")
    } else {
        say!(lang, "Cut the link between {a} and {b}", "断开 {a} 与 {b} 之间的链路")
    }
}

/// Labels the toggle button that sends all traffic to one zone.
pub fn move_traffic(lang: Lang, zone: &str) -> String {
    say!(lang, "Send all traffic to {zone}", "把全部流量切到 {zone}")
}

/// Says that a zone gets all traffic, on an operator's order.
pub fn has_all_traffic(lang: Lang) -> &'static str {
    words!(lang, "gets all traffic", "承接全部流量")
}
