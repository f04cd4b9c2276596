//! One sentence for each condition of a service's tiers and zones.

use ha_lab_engine::explain::{Condition, Strain};
use ha_lab_sim::MachineId;
use ha_lab_systems::ha::service::{FallbackKind, Hop, Tier};

use crate::playback::explain::list;
use crate::stage::tiers;
use crate::{Lang, Names};

/// Describes a condition in one sentence.
pub fn condition(lang: Lang, condition: &Condition, names: &Names) -> String {
    names.finish(lang, describe(lang, condition, names))
}

/// Like [`condition`], before [`Names::finish`] has tidied the sentence.
pub(crate) fn describe(lang: Lang, condition: &Condition, names: &Names) -> String {
    match *condition {
        Condition::ZoneDown(ref zones) => {
            let (zones, is) = (names.zones(lang, zones), if zones.len() == 1 { "is" } else { "are" });
            say!(lang, "{zones} {is} down.", "{zones} 整体宕机。")
        }
        Condition::ZonesCut { zones, minority } => zones_cut(lang, zones.map(|zone| names.zone(lang, zone)), minority),
        Condition::ZonesCutOff { ref zones, is_minority } => {
            let (is, has) = if zones.len() == 1 { ("is", "has") } else { ("are", "have") };
            let zones = names.zones(lang, zones);
            let cut = say!(lang, "{zones} {is} cut off from the other zones", "{zones} 与其他可用区断开");
            if is_minority {
                say!(lang, "{cut}, and {has} no majority.", "{cut}，凑不够多数派。")
            } else {
                say!(lang, "{cut}.", "{cut}。")
            }
        }
        Condition::Kubernetes(state, _) => crate::families::kubernetes::caption(lang, state, names),
        Condition::TrafficMoved(zone) => {
            let zone = names.zone(lang, zone);
            say!(lang, "All traffic is directed to {zone}.", "流量已全部切到 {zone}。")
        }
        Condition::BreakerOpen(hop) => {
            let callee = callee(lang, hop);
            say!(lang, "A circuit breaker rejects calls to {callee}.", "对{callee}的调用已熔断。")
        }
        Condition::BulkheadFull(Hop::Database) => {
            words!(lang, "Requests can't get a database connection.", "请求拿不到数据库连接。").into()
        }
        Condition::BulkheadFull(hop) => {
            let callee = callee(lang, hop);
            say!(lang, "A bulkhead limits the calls to {callee}.", "舱壁隔离限制了对{callee}的并发调用。")
        }
        Condition::RateLimited(tier) => {
            let place = tiers::in_sentence(lang, tier);
            say!(lang, "The rate limit at {place} rejects the excess requests.", "{place}正在限流，拒绝超额的请求。")
        }
        _ => fixed(lang, condition).map_or_else(|| about_machines(lang, condition, names), str::to_owned),
    }
}

/// Says that a failover has ended, and that retries keep the service from recovering.
pub(crate) fn retry_storm_after_failover(lang: Lang) -> &'static str {
    words!(
        lang,
        "The database has failed over, but retries keep the app servers overloaded.",
        "数据库已完成故障转移，但重试让应用服务器持续过载。"
    )
}

/// Says what an overload or a slow machine does to the requests.
pub(crate) fn strain(lang: Lang, strain: &Strain, names: &Names) -> String {
    let (Strain::FullQueues(machines) | Strain::LongQueues(machines)) = strain else {
        return words!(lang, "Requests take longer than their timeout.", "请求耗时超过了超时时间。").into();
    };
    let (who, (s, is)) = (list(lang, names, machines), if machines.len() == 1 { ("", "is") } else { ("s", "are") });
    if matches!(strain, Strain::FullQueues(_)) {
        say!(lang, "The queue{s} of {who} {is} full.", "{who} 的队列已满。")
    } else {
        say!(lang, "Requests wait in the queue{s} of {who}.", "请求在 {who} 的队列里等待。")
    }
}

fn callee(lang: Lang, hop: Hop) -> &'static str {
    if hop == Hop::Backends { tiers::in_sentence(lang, Tier::Apps) } else { tiers::callee(lang, hop) }
}

fn zones_cut(lang: Lang, [first, second]: [String; 2], minority: [bool; 2]) -> String {
    let cut = say!(lang, "The link between {first} and {second} is cut", "{first} 与 {second} 之间的链路断开");
    let zone = if minority[0] { &first } else { &second };
    match minority {
        [false, false] => say!(lang, "{cut}.", "{cut}。"),
        [true, true] => say!(lang, "{cut}, and neither has a majority.", "{cut}，两边都凑不够多数派。"),
        _ => say!(lang, "{cut}, and {zone} has no majority.", "{cut}，{zone} 凑不够多数派。"),
    }
}

/// Returns the sentence of a condition that names no machine.
#[rustfmt::skip]
fn fixed(lang: Lang, condition: &Condition) -> Option<&'static str> {
    Some(match condition {
        Condition::TierDown(Tier::Ingress) => words!(lang,
            "The global load balancer isn't running, and every request passes through it.", "全局负载均衡已停止工作，而所有请求都要经过它。"),
        Condition::TierDown(Tier::LoadBalancers) => words!(lang, "No load balancer is running.", "没有一台负载均衡器在运行。"),
        Condition::TierDown(_) => words!(lang, "No app server is running.", "没有一台应用服务器在运行。"),
        Condition::SlowDependency => words!(lang,
            "Slow calls to the dependency tie up the app servers' workers.", "非核心依赖响应缓慢，占满了应用服务器的工作线程。"),
        Condition::Stampede => words!(lang,
            "Cache misses overload the database: a cache stampede.", "大量请求未命中缓存，压垮了数据库。"),
        Condition::RetryStorm => words!(lang, "Retries keep the app servers overloaded.", "重试让应用服务器持续过载。"),
        Condition::WaitingForDatabase => words!(lang,
            "The app servers are stuck waiting for the database.", "应用服务器都在等待数据库。"),
        Condition::Overloaded => words!(lang,
            "Requests arrive faster than the app servers can serve them.", "请求量超过了应用服务器的处理能力。"),
        Condition::DependencyFails => words!(lang, "Calls to the dependency fail or hang.", "对非核心依赖的调用失败或无响应。"),
        Condition::Shedding => words!(lang,
            "The app servers shed requests that have waited too long.", "应用服务器正在丢弃等待过久的请求。"),
        Condition::ReadOnly | Condition::Fallback(FallbackKind::ReadOnly) => words!(lang,
            "App servers have switched to read-only mode.", "应用服务器已降级为只读模式。"),
        Condition::Fallback(FallbackKind::StaleCache) => words!(lang,
            "Expired cache entries answer some reads.", "部分读请求降级，返回过期的缓存。"),
        Condition::Fallback(FallbackKind::SkippedDependency) => words!(lang,
            "Some answers leave out the dependency's part.", "部分请求降级，跳过了非核心依赖。"),
        _ => return None,
    })
}

/// Returns the sentence of a condition that names machines.
fn about_machines(lang: Lang, condition: &Condition, names: &Names) -> String {
    let machines: &[MachineId] = match condition {
        Condition::VipVacant(one)
        | Condition::VipStuck(one)
        | Condition::StaleArp(one, _)
        | Condition::DnsUnaware(one)
        | Condition::DnsCached(one)
        | Condition::VipMoved(one)
        | Condition::ProgramDown(one) => std::slice::from_ref(one),
        Condition::VipHeldTwice(both) => both,
        Condition::Starting(all) | Condition::OutOfRotation(all) | Condition::CacheLost(all) => all,
        _ => &[],
    };
    let (who, is) = (list(lang, names, machines), if machines.len() == 1 { "is" } else { "are" });
    match condition {
        Condition::VipVacant(_) => say!(
            lang,
            "Nobody answers at the virtual IP. {who} takes it over after the VRRP timeout.",
            "虚拟 IP 无人响应，{who} 要等 VRRP 通告超时才会接管。"
        ),
        Condition::VipStuck(_) => say!(
            lang,
            "The service on {who} is down, but {who} still holds the virtual IP.",
            "{who} 上的服务进程已退出，但虚拟 IP 仍在 {who} 上。"
        ),
        Condition::StaleArp(_, holder) => {
            let holder = names.name(lang, *holder);
            say!(
                lang,
                "The virtual IP is on {holder}, but a stale ARP entry still sends clients to {who}.",
                "虚拟 IP 在 {holder} 上，但客户端的 ARP 缓存仍指向 {who}。"
            )
        }
        Condition::DnsUnaware(_) => {
            say!(
                lang,
                "DNS still sends clients to {who}, which can't serve them.",
                "{who} 已无法提供服务，但 DNS 仍解析到它。"
            )
        }
        Condition::DnsCached(_) => say!(
            lang,
            "DNS has switched, but clients keep using {who} until the TTL expires.",
            "DNS 已切换，但在 TTL 到期之前，客户端仍会访问 {who}。"
        ),
        Condition::VipHeldTwice(_) => say!(
            lang,
            "VRRP has a split brain: {who} both hold the virtual IP.",
            "VRRP 发生脑裂：{who} 同时持有虚拟 IP。"
        ),
        Condition::VipMoved(_) => say!(lang, "The virtual IP has moved to {who}.", "虚拟 IP 已漂移到 {who}。"),
        Condition::Starting(_) => say!(lang, "{who} {is} starting.", "{who} 正在启动。"),
        Condition::OutOfRotation(_) => say!(lang, "{who} {is} out of rotation.", "{who} 已被摘除。"),
        Condition::CacheLost(_) => {
            say!(lang, "Without {who}, more reads go to the database.", "{who} 不可用，更多读请求落到数据库上。")
        }
        _ => say!(lang, "The service on {who} is down.", "{who} 上的服务进程已退出。"),
    }
}
