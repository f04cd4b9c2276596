//! The texts of the inspector and the metrics for a service's machines and tiers.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::ingress::VrrpState;
use ha_lab_systems::ha::protection::{Breaker, BreakerState};
use ha_lab_systems::ha::service::Hop;

use crate::stage::card::countdown;
use crate::stage::tiers;
use crate::texts::texts;
use crate::{Lang, count};

texts! {
    /// The fixed texts about a service's machines and tiers.
    TierTexts;
    tiers: "Tiers, right now", "各层的当前状况";
    tiers_help: "As the callers see it. Each retry counts as a call, and probes don't count.", "从调用方看到的数据。每次重试都算一次调用，不含探测。";
    calls: "Calls", "调用次数";
    errors: "Errors", "错误率";
    pending: "no answer", "无响应";
    latency: "Latency", "延迟";
    fallbacks: "Fallback answers", "降级响应";
    vrrp_state: "VRRP state", "VRRP 状态";
    vrrp_priority: "Priority", "优先级";
    program: "Service", "服务进程";
    sends_to: "Sends to", "请求发往";
    writes_to: "Writes to", "写入发往";
    workers: "Busy workers", "工作线程";
    queue: "Queue", "队列";
    read_only: "Read-only", "只读模式";
    entries: "Entries", "缓存条目";
    hit_rate: "Hit rate", "命中率";
    warming_up: "Warming up", "正在预热";
    calls_per_second: "Calls/s", "每秒调用";
    in_flight: "In flight", "进行中";
    connections: "Connections", "连接池";
    waiting: "Waiting", "等待中";
    retry_budget: "Retries left", "重试预算";
    backends: "Backends", "后端";
    filter_failures: "Failed calls", "失败的调用";
}

/// Returns the fixed texts about a service's machines and tiers.
pub fn texts(lang: Lang) -> &'static TierTexts {
    match lang {
        Lang::En => &TierTexts::EN,
        Lang::Zh => &TierTexts::ZH,
    }
}

/// Names a VRRP state as keepalived does.
pub fn vrrp_state(state: VrrpState) -> &'static str {
    match state {
        VrrpState::Master => "MASTER",
        VrrpState::Backup => "BACKUP",
        VrrpState::Fault => "FAULT",
    }
}

/// Returns the heading of the calls on a hop: "Calls to the database".
pub fn calls_heading(lang: Lang, hop: Hop) -> String {
    let callee = tiers::callee(lang, hop);
    say!(lang, "Calls to {callee}", "对{callee}的调用")
}

/// Returns the heading of a circuit breaker: "Circuit breaker for the database".
pub fn breaker_heading(lang: Lang, hop: Hop) -> String {
    let callee = tiers::callee(lang, hop);
    say!(lang, "Circuit breaker for {callee}", "对{callee}的熔断器")
}

/// Says what a circuit breaker does now. `open_for_us` is the rest of its wait.
pub fn breaker_activity(lang: Lang, breaker: &Breaker, open_for_us: Micros) -> String {
    let ((failed, calls), options) = (breaker.window(), breaker.options());
    let (percent, trials, left) =
        (options.failure_permille.div_ceil(10), options.trial_calls, countdown(lang, open_for_us));
    match breaker.state() {
        BreakerState::Closed => say!(
            lang,
            "Calls pass. {failed} of the last {calls} failed, and it opens at {percent} %.",
            "调用正常通过。最近 {calls} 次中有 {failed} 次失败，达到 {percent}% 就熔断。"
        ),
        BreakerState::Open if open_for_us == 0 => {
            words!(lang, "The wait is over, so the next call is a trial.", "等待已结束，下一次调用将作为试探请求。")
                .into()
        }
        BreakerState::Open => say!(lang, "Calls are rejected for another {left}.", "调用被直接拒绝，还剩 {left}。"),
        BreakerState::HalfOpen => say!(
            lang,
            "Only trial calls pass. {calls} of {trials} have returned, and {failed} failed.",
            "只放行 {trials} 个试探请求，已返回 {calls} 个，其中 {failed} 个失败。"
        ),
    }
}

/// Adds a cache's hit rate to its name: "Cache (85 % hits)".
pub fn with_hit_rate(lang: Lang, name: &str, hit_rate: &str) -> String {
    say!(lang, "{name} ({hit_rate} hits)", "{name}（命中 {hit_rate}）")
}

/// Adds the number of similar events that a log message stands for.
pub fn with_repeats(lang: Lang, message: &str, more: usize) -> String {
    let more = count(more as u64);
    say!(lang, "{message} (+{more} similar)", "{message}（另有 {more} 条同类事件）")
}
