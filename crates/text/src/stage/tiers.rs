//! The names of all tiers and kinds of machines, and the log messages and terms for a service's overload protection.

use ha_lab_systems::ha::ingress::{Ingress, VrrpState, VrrpTimer};
use ha_lab_systems::ha::inspect::short_name;
use ha_lab_systems::ha::protection::BreakerState;
use ha_lab_systems::ha::service::{CallResult, Failure, FallbackKind, Hop, Note, Tier};
use ha_lab_systems::ha::{Config, Part};

use crate::{Lang, Names, length};

/// Returns a tier's name as an English heading, within an English sentence, and in Chinese.
fn names(tier: Tier) -> [&'static str; 3] {
    match tier {
        Tier::Clients => ["Clients", "the clients", "客户端"],
        Tier::Ingress => ["Ingress", "the ingress", "流量入口"],
        Tier::LoadBalancers => ["Load balancers", "the load balancer", "负载均衡器"],
        Tier::Apps => ["App servers", "the app servers", "应用服务器"],
        Tier::Dependency => ["Dependency", "the dependency", "非核心依赖"],
        Tier::Cache => ["Cache", "the cache", "缓存"],
        Tier::Router => ["Database router", "the database", "数据库路由"],
        Tier::Kubernetes => ["Kubernetes nodes", "the cluster", "Kubernetes 节点"],
        Tier::Database => ["Database", "the database", "数据库"],
    }
}

/// Returns a tier's name, as a heading.
pub fn tier(lang: Lang, tier: Tier) -> &'static str {
    let [heading, _, zh] = names(tier);
    if lang == Lang::En { heading } else { zh }
}

/// Like [`tier`], but calls the ingress of a service what it is: DNS or a global load balancer.
pub fn heading(lang: Lang, which: Tier, config: &Config) -> &'static str {
    match (which, &config.ingress) {
        (Tier::Apps, _) if config.layout.is_on_kubernetes() => words!(lang, "Nodes and pods", "节点与 Pod"),
        (Tier::LoadBalancers, _) if config.layout.service.kubernetes_service.is_some() => "Service",
        (Tier::Ingress, Some(Ingress::Dns(_))) => "DNS",
        (Tier::Ingress, Some(Ingress::GlobalBalancer(_))) => words!(lang, "Global load balancer", "全局负载均衡"),
        _ => tier(lang, which),
    }
}

/// Returns a tier's name within a sentence: "the app servers".
pub(crate) fn in_sentence(lang: Lang, tier: Tier) -> &'static str {
    let [_, phrase, zh] = names(tier);
    if lang == Lang::En { phrase } else { zh }
}

/// Returns a machine's default name within a sentence: "B", "app-1", "the operator".
pub(crate) fn machine(lang: Lang, part: Part) -> String {
    let number = u32::from(part.index()) + 1;
    match part {
        Part::Data(_)
        | Part::Witness
        | Part::Proxy(_)
        | Part::Balancer(_)
        | Part::Member(_)
        | Part::LoadBalancer(_)
        | Part::App(_)
        | Part::KubernetesNode(_)
        | Part::Cache(_) => short_name(part),
        Part::ControlPlane => words!(lang, "the control plane", "控制平面").into(),
        Part::KubernetesService => words!(lang, "the Service", "Service").into(),
        Part::Client(_) => say!(lang, "Clients {number}", "客户端 {number}"),
        Part::Sentinel(_) => say!(lang, "Sentinel {number}", "哨兵 {number}"),
        Part::Dns => words!(lang, "the name server", "域名服务器").into(),
        Part::Fencer => words!(lang, "the fencing device", "隔离设备").into(),
        Part::Operator => words!(lang, "the operator", "值班人员").into(),
        Part::Storage => words!(lang, "the shared storage", "共享存储").into(),
        Part::Dependency => in_sentence(lang, Tier::Dependency).into(),
        Part::Ingress => in_sentence(lang, Tier::Ingress).into(),
    }
}

/// Returns what is called on a hop, for use in a sentence: "the database".
pub fn callee(lang: Lang, hop: Hop) -> &'static str {
    match hop {
        Hop::Service => words!(lang, "the service", "服务"),
        Hop::Backends => words!(lang, "its backends", "后端"),
        Hop::Database => in_sentence(lang, Tier::Database),
        Hop::Cache => in_sentence(lang, Tier::Cache),
        Hop::Dependency => in_sentence(lang, Tier::Dependency),
    }
}

/// Says in two or three words why a call failed.
pub fn failure(lang: Lang, why: Failure) -> &'static str {
    match why {
        Failure::TimedOut => words!(lang, "timed out", "超时"),
        Failure::Refused => words!(lang, "connection refused", "连接被拒绝"),
        Failure::ConnectionLost => words!(lang, "connection lost", "连接中断"),
        Failure::ErrorResponse => words!(lang, "error response", "返回错误"),
        Failure::QueueFull => words!(lang, "queue full", "队列已满"),
        Failure::Shed => words!(lang, "load shed", "过载丢弃"),
        Failure::RateLimited => words!(lang, "rate limited", "被限流"),
        Failure::BreakerOpen => words!(lang, "breaker open", "已熔断"),
        Failure::BulkheadFull => words!(lang, "concurrency limit", "并发已满"),
        Failure::DeadlinePassed => words!(lang, "deadline exceeded", "超过截止时间"),
        Failure::ReadOnly => words!(lang, "read-only mode", "只读模式"),
        Failure::NoBackend => words!(lang, "no backend", "无可用后端"),
    }
}

/// Names a fallback.
pub fn fallback(lang: Lang, kind: FallbackKind) -> &'static str {
    match kind {
        FallbackKind::StaleCache => words!(lang, "stale cache", "过期缓存"),
        FallbackKind::ReadOnly => words!(lang, "read-only mode", "只读模式"),
        FallbackKind::SkippedDependency => words!(lang, "dependency skipped", "跳过非核心依赖"),
    }
}

/// Names the state of a circuit breaker.
pub fn breaker_state(lang: Lang, state: BreakerState) -> &'static str {
    match state {
        BreakerState::Closed => words!(lang, "closed", "关闭"),
        BreakerState::Open => words!(lang, "open", "打开"),
        BreakerState::HalfOpen => words!(lang, "half-open", "半开"),
    }
}

pub(crate) fn vrrp_timer(lang: Lang, timer: VrrpTimer) -> &'static str {
    match timer {
        VrrpTimer::Advert => words!(lang, "next VRRP advertisement", "下一次 VRRP 通告"),
        VrrpTimer::MasterDown => words!(lang, "timeout for VRRP advertisements", "VRRP 通告超时"),
        VrrpTimer::Script => words!(lang, "next run of the tracked script", "下一次运行检测脚本"),
        VrrpTimer::Announce => words!(lang, "next gratuitous ARP", "下一次免费 ARP"),
        VrrpTimer::ArpRequest => words!(lang, "next ARP request", "下一次 ARP 请求"),
    }
}

/// Returns the log message for a note of `actor`.
pub(crate) fn note(lang: Lang, actor: &str, note: Note, names: &Names) -> String {
    match note {
        Note::Called { to, took_us, result } => {
            called(lang, actor, &names.name(lang, to), &length(lang, took_us), result)
        }
        Note::Rejected { id, why } => {
            let (number, why) = (id.ordinal, failure(lang, why));
            say!(lang, "{actor} rejects request {number}: {why}.", "{actor} 拒绝请求 {number}：{why}。")
        }
        Note::FellBack { kind } => {
            let kind = fallback(lang, kind);
            say!(lang, "{actor} got an answer from a fallback: {kind}.", "{actor} 收到降级响应：{kind}。")
        }
        Note::Breaker { hop, state, failed, calls } => breaker(lang, actor, callee(lang, hop), state, failed, calls),
        Note::OutOfMemory => say!(
            lang,
            "{actor} has been overloaded for too long, runs out of memory and crashes.",
            "{actor} 持续过载，内存耗尽而崩溃。"
        ),
        Note::ReadOnly { on: true } => say!(
            lang,
            "{actor} enters read-only mode after a failed write, and rejects writes immediately.",
            "{actor} 写入失败，进入只读模式：立即拒绝写请求。"
        ),
        Note::ReadOnly { on: false } => {
            say!(lang, "{actor} leaves read-only mode, and tries writes again.", "{actor} 退出只读模式，重新尝试写入。")
        }
        Note::UsesFront { to } => {
            let to = names.name(lang, to);
            say!(lang, "Requests from {actor} now go to {to}.", "{actor} 的请求改发给 {to}。")
        }
        Note::CacheEjected { node, on: true } => {
            let node = names.name(lang, node);
            say!(lang, "{actor} stops using {node}, which has failed.", "{actor} 摘除了出现故障的 {node}。")
        }
        Note::CacheEjected { node, on: false } => {
            let node = names.name(lang, node);
            say!(lang, "{actor} tries {node} again.", "{actor} 重新尝试使用 {node}。")
        }
        Note::CacheWarm { items } => say!(
            lang,
            "{actor} has finished its warm-up and starts serving. Entries: {items}.",
            "{actor} 预热完成，开始提供服务，已缓存 {items} 条。"
        ),
        Note::Vrrp { state: VrrpState::Master, priority } => say!(
            lang,
            "{actor} holds the virtual IP, with VRRP priority {priority}.",
            "{actor} 持有虚拟 IP，VRRP 优先级为 {priority}。"
        ),
        Note::Vrrp { state: VrrpState::Backup, priority } => say!(
            lang,
            "{actor} is a VRRP backup with priority {priority}.",
            "{actor} 处于 VRRP 备用状态，优先级为 {priority}。"
        ),
        Note::Vrrp { state: VrrpState::Fault, .. } => say!(
            lang,
            "keepalived on {actor} leaves VRRP, and can't hold the virtual IP.",
            "{actor} 上的 keepalived 退出 VRRP，不再持有虚拟 IP。"
        ),
        Note::Program { up: false } => say!(
            lang,
            "The service on {actor} is down, but keepalived keeps running.",
            "{actor} 上的服务进程已退出，但 keepalived 仍在运行。"
        ),
        Note::Program { up: true } => {
            say!(lang, "The service on {actor} is running again.", "{actor} 上的服务进程已恢复。")
        }
    }
}

fn called(lang: Lang, actor: &str, to: &str, time: &str, result: CallResult) -> String {
    match result {
        CallResult::Served => say!(lang, "{to} answered {actor} in {time}.", "{to} 用 {time} 响应了 {actor}。"),
        CallResult::Miss => say!(lang, "{actor} has a cache miss at {to}.", "{actor} 在 {to} 上未命中缓存。"),
        CallResult::Failed(why) => {
            let why = failure(lang, why);
            say!(
                lang,
                "A call from {actor} to {to} fails after {time}: {why}.",
                "{actor} 调用 {to} 在 {time} 后失败：{why}。"
            )
        }
    }
}

fn breaker(lang: Lang, actor: &str, callee: &str, state: BreakerState, failed: u8, calls: u8) -> String {
    match state {
        BreakerState::Open => say!(
            lang,
            "The circuit breaker from {actor} to {callee} opens: {failed} of the last {calls} calls failed.",
            "{actor} 对{callee}的熔断器打开：最近 {calls} 次调用中有 {failed} 次失败。"
        ),
        BreakerState::HalfOpen => say!(
            lang,
            "The circuit breaker from {actor} to {callee} is half-open, and lets a few trial calls through.",
            "{actor} 对{callee}的熔断器进入半开状态，放行少量试探请求。"
        ),
        BreakerState::Closed => say!(
            lang,
            "The circuit breaker from {actor} to {callee} closes: enough trial calls succeeded.",
            "{actor} 对{callee}的熔断器关闭：试探请求已恢复正常。"
        ),
    }
}
