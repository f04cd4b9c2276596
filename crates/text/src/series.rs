//! Texts for a service as components in series: their names, and what the formulas leave out.

use ha_lab_engine::scenario::Scenario;
use ha_lab_study::predict::{Model, Series, ZONE_MTTF_FACTOR, routers, tiers};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::service::Tier;

use super::names::finish;
use super::tiers::tier;
use super::{Lang, ppm};

/// Returns the name of a component in series.
pub fn name(lang: Lang, part: Series) -> &'static str {
    match part {
        Series::Nodes => words!(lang, "Nodes", "节点"),
        Series::Router => words!(lang, "Router", "路由"),
        Series::Storage => words!(lang, "Storage", "存储"),
        Series::Manager => words!(lang, "Manager", "管理器"),
        Series::LoadBalancers => tier(lang, Tier::LoadBalancers),
        Series::Apps => tier(lang, Tier::Apps),
        Series::Dependency => tier(lang, Tier::Dependency),
        Series::Zones => words!(lang, "Zones", "可用区"),
    }
}

/// Like [`name`], but calls the nodes behind a service's tiers its database.
pub fn name_in(lang: Lang, part: Series, scenario: &Scenario) -> &'static str {
    if part == Series::Nodes && scenario.service.is_some() { tier(lang, Tier::Database) } else { name(lang, part) }
}

/// Describes a scenario's model. In a service, the data system is only one of the components.
pub fn model(lang: Lang, model: &Model, scenario: &Scenario) -> String {
    let model = super::predict::model(lang, model);
    if scenario.service.is_none() {
        return model;
    }
    say!(lang, "The service's tiers are in series. Its database: {model}", "服务的各层是串联关系。其中数据库：{model}")
}

/// Names the block for the time in which clients move to another entry point.
pub fn takeover(lang: Lang, ingress: Option<&Ingress>) -> &'static str {
    match ingress {
        Some(Ingress::Keepalived(_)) => words!(lang, "VIP takeover", "虚拟 IP 漂移"),
        Some(Ingress::Dns(_)) => words!(lang, "DNS failover", "DNS 切换"),
        Some(Ingress::GlobalBalancer(_)) | None => words!(lang, "Rerouting", "流量切换"),
    }
}

/// Names the block for a zone.
pub fn zone(lang: Lang, zone: &str) -> String {
    finish(
        lang,
        if zone.starts_with("zone ") || zone.starts_with("可用区") {
            zone.into()
        } else {
            say!(lang, "Zone {zone}", "可用区 {zone}")
        },
    )
}

/// Returns the name of the block for the machines outside a zone.
pub fn other_zones(lang: Lang) -> &'static str {
    words!(lang, "The other zones", "其余可用区")
}

/// Returns what the formulas assume about a service, and what they leave out. There are no notes for other scenarios.
pub fn notes(lang: Lang, scenario: &Scenario) -> Vec<String> {
    let mut notes = Vec::new();
    let service = scenario.service.as_ref();
    if service.is_some_and(|service| service.cache.is_some()) {
        notes.push(say!(
            lang,
            "The cache is left out: without it, reads go to the database. Reads that it answers while the database is down \
             don't count as available.",
            "缓存不计入：缓存故障时，读请求直接访问数据库。数据库故障期间由缓存响应的读请求不算作可用。"
        ));
    }
    if let Some((service, dependency)) = service.and_then(|service| Some((service, service.dependency?))) {
        let share = ppm(lang, dependency.share_permille * 1_000);
        notes.push(if service.app.fallbacks.skip_dependency {
            say!(
                lang,
                "The dependency is left out, because requests skip it when it fails.",
                "非核心依赖不计入：它故障时，请求会跳过它。"
            )
        } else {
            say!(
                lang,
                "The dependency's downtime counts by the {share} of requests that call it.",
                "非核心依赖的停机时间按调用它的请求比例（{share}）折算。"
            )
        });
    }
    for unchecked in tiers(scenario).into_iter().chain(routers(scenario)).filter(|tier| tier.is_unchecked) {
        let tier = name(lang, unchecked.part);
        notes.push(say!(
            lang,
            "{tier}: without health checks, a failed machine keeps getting its share of the requests, so the tier is only as \
             available as one machine.",
            "{tier}：没有健康检查，故障的机器仍会分到请求，因此这一层的可用性只相当于一台机器。"
        ));
    }
    if scenario.ingress.as_ref().and_then(Ingress::traffic_manager).is_some() {
        notes.push(say!(
            lang,
            "DNS and the global balancer are assumed never to fail.",
            "假定 DNS 和全局负载均衡器不会故障。"
        ));
    }
    if scenario.network.geography.is_some() {
        notes.push(say!(
            lang,
            "A zone takes all its machines down together. Its assumed MTTF is {ZONE_MTTF_FACTOR} times a machine's, with the same \
             MTTR. Links between zones never fail.",
            "可用区故障时，其中的机器同时停机。假定它的 MTTF 是单台机器的 {ZONE_MTTF_FACTOR} 倍，MTTR 相同；可用区之间的链路不会故障。"
        ));
    }
    if service.is_some() {
        notes.push(say!(
            lang,
            "The formulas don't cover overload, such as a retry storm or a cache stampede, or the requests that fail until a dead \
             app server is detected. To see those, find the weak spots.",
            "公式不涵盖重试风暴、缓存击穿等过载问题，也不计入应用服务器故障被发现之前失败的请求。要看到这些，请查找薄弱环节。"
        ));
    }
    notes
}
