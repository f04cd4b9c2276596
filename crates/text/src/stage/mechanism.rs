//! The labels of the mechanisms on a service's cards.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::Hop;

use crate::families::service::stage::{calls, latency};
use crate::stage::tiers;
use crate::{Lang, Names, times};

/// Labels a server's workers: "3/8 workers".
pub fn workers(lang: Lang, busy: u8, all: u8, names: &Names) -> String {
    names.literal(lang, say!(lang, "{busy}/{all} workers", "工作线程 {busy}/{all}"))
}

/// Labels a queue: "12/50 queued".
pub fn queue(lang: Lang, queued: u16, most: u16) -> String {
    say!(lang, "{queued}/{most} queued", "排队 {queued}/{most}")
}

/// Labels a token bucket: "3/11 tokens".
pub fn tokens(lang: Lang, left: u32, size: u32) -> String {
    say!(lang, "{left}/{size} tokens", "令牌 {left}/{size}")
}

/// Labels a retry budget with the retries that it has left.
pub fn retry_budget(lang: Lang, left: u32) -> String {
    say!(lang, "retry budget: {left}", "重试预算：{left}")
}

/// Labels a circuit breaker.
pub fn breaker(lang: Lang, state: BreakerState) -> &'static str {
    match state {
        BreakerState::Closed => words!(lang, "breaker closed", "熔断器闭合"),
        BreakerState::Open => lang.service_stage().breaker_open,
        BreakerState::HalfOpen => lang.service_stage().breaker_half_open,
    }
}

/// Says what a breaker that isn't closed does with calls. An open one rejects them for `left_us` more.
pub fn breaker_effect(lang: Lang, state: BreakerState, left_us: Micros) -> String {
    let seconds = left_us.div_ceil(1_000_000);
    match state {
        BreakerState::Open if seconds > 0 => say!(lang, "fails fast for {seconds} s", "快速失败，还剩 {seconds} 秒"),
        BreakerState::Open => words!(lang, "fails fast", "快速失败").into(),
        _ => words!(lang, "sends trial calls", "放行试探请求").into(),
    }
}

/// Labels a bulkhead: "bulkhead 2/2".
pub fn bulkhead(lang: Lang, used: u16, most: u16) -> String {
    say!(lang, "bulkhead {used}/{most}", "舱壁 {used}/{most}")
}

/// Labels a connection pool: "DB pool 4/10".
pub fn connections(lang: Lang, used: u16, most: u16) -> String {
    say!(lang, "DB pool {used}/{most}", "连接池 {used}/{most}")
}

/// Labels a VRRP priority.
pub fn priority(lang: Lang, priority: u8) -> String {
    say!(lang, "priority {priority}", "优先级 {priority}")
}

/// Labels the clients' ARP entry for the virtual IP.
pub fn arp_entry(lang: Lang, to: &str, is_stale: bool) -> String {
    if is_stale { say!(lang, "stale ARP → {to}", "旧 ARP → {to}") } else { format!("ARP → {to}") }
}

/// Labels the clients' cached DNS answer, with the time until they ask again. The longest form comes first.
pub fn dns_entry(lang: Lang, to: &str, left_us: Micros, is_stale: bool) -> [String; 3] {
    let seconds = left_us.div_ceil(1_000_000);
    let long = if is_stale {
        say!(lang, "stale DNS → {to}", "旧 DNS → {to}")
    } else {
        say!(lang, "cached DNS → {to}", "DNS 缓存 → {to}")
    };
    let short =
        if is_stale { long.clone() } else { say!(lang, "DNS → {to}, {seconds} s", "DNS → {to}，{seconds} 秒") };
    [say!(lang, "{long}, {seconds} s", "{long}，{seconds} 秒"), short, format!("DNS → {to}")]
}

/// Labels a cache node's contents: the expired entries if they are the majority, or else the valid ones.
pub fn cache_entries(lang: Lang, valid: usize, expired: usize) -> String {
    let all = valid + expired;
    if expired > valid {
        say!(lang, "{expired}/{all} expired", "已过期 {expired}/{all}")
    } else {
        say!(lang, "{valid} cached", "已缓存 {valid} 项")
    }
}

/// Labels the mean time that callers wait: "3 s per call".
pub fn call_time(lang: Lang, us: Micros) -> String {
    let time = latency(lang, us);
    say!(lang, "{time} per call", "每次 {time}")
}

/// Labels the time that a call takes when nothing is wrong: "usually 30 ms".
pub fn usual_time(lang: Lang, us: Micros) -> String {
    let time = latency(lang, us);
    say!(lang, "usually {time}", "平时 {time}")
}

/// Labels a data node's load and queue: "90/s, 40 queued".
pub fn backlog(lang: Lang, per_second: u64, queued: usize) -> String {
    let calls = calls(lang, per_second);
    say!(lang, "{calls}, {queued} queued", "{calls}，排队 {queued}")
}

/// Tags a machine that has been slowed down: "50× slower".
pub fn slower(lang: Lang, permille: u32) -> String {
    let factor = times(permille.into());
    say!(lang, "{factor} slower", "变慢 {factor}")
}

/// Says what a server's workers wait for: "waits for the database".
pub fn waits_for(lang: Lang, hop: Hop) -> String {
    let callee = tiers::callee(lang, hop);
    say!(lang, "waits for {callee}", "等待{callee}")
}
