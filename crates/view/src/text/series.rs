//! Texts for a service as components in series: their names, and what the formulas leave out.

use ha_lab_engine::scenario::{Scenario, Theory};
use ha_lab_study::predict::{Model, Series, Utilization, ZONE_MTTF_FACTOR, overloaded, routers, tiers};
use ha_lab_systems::ha::ingress::Ingress;
use ha_lab_systems::ha::service::Tier;

use ha_lab_text::stage::tiers::tier;
use ha_lab_text::{Lang, count, finish, ppm, say, words};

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
        Series::Cache => tier(lang, Tier::Cache),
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

/// Names the block for the requests that too few app servers reject.
pub fn shortage(lang: Lang) -> &'static str {
    words!(lang, "Too few app servers", "应用服务器容量不足")
}

/// Formats a tier's utilization in whole percent.
pub fn utilization(lang: Lang, tier: Utilization) -> String {
    let percent = count((tier.share * 100.0).round() as u64);
    say!(lang, "{percent} %", "{percent}%")
}

/// Names the tier that is overloaded while all machines are up, if there is one.
pub fn overload(lang: Lang, scenario: &Scenario) -> Option<String> {
    let tier = overloaded(scenario)?;
    let (name, share) = (name_in(lang, tier.part, scenario), utilization(lang, tier));
    Some(say!(
        lang,
        "{name}: the load is {share} of the capacity, even with all machines up.",
        "{name}：即使所有机器都正常，负载也达到容量的 {share}。"
    ))
}

/// Warns that the formulas don't apply to a system that is overloaded without any failure.
pub fn overload_warning(lang: Lang, scenario: &Scenario) -> Option<String> {
    let overload = overload(lang, scenario)?;
    Some(say!(
        lang,
        "{overload} The calculated availability assumes enough capacity, so it doesn't apply.",
        "{overload}算出的可用性以容量充足为前提，因此并不适用。"
    ))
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

/// Returns what the formulas assume about a system, and what they leave out.
pub fn notes(lang: Lang, scenario: &Scenario) -> Vec<String> {
    let mut notes = Vec::new();
    let service = scenario.service.as_ref();
    let tiers = tiers(scenario);
    notes.extend(overload_warning(lang, scenario));
    match scenario.system.theory() {
        Theory::Failover(pair) if pair.excluded_standbys() > 0 => notes.push(say!(
            lang,
            "A standby that is never promoted counts only toward the quorums that it is part of.",
            "不参与故障转移的备节点只计入它所在的法定人数，不能接替主节点。"
        )),
        Theory::KOfN(_) if scenario.system.redundancy(&scenario.clients).needed > 1 => notes.push(say!(
            lang,
            "While too few workers are up to carry the load, the pool counts as down, although they may still serve a part of it.",
            "正常的工作节点不足以承载负载时，整段时间都算作停机，尽管它们可能仍能处理一部分请求。"
        )),
        _ => {}
    }
    for apps in tiers.iter().filter(|tier| tier.part == Series::Apps) {
        if apps.busy > 0.0 {
            notes.push(say!(
                lang,
                "While too few app servers are up, downtime counts by the share of the load that they can't carry.",
                "正常的应用服务器不够时，停机时间按它们无法承载的负载比例折算。"
            ));
        } else if apps.needed > 1 {
            notes.push(say!(
                lang,
                "While too few app servers are up, the service counts as down, because the overload is assumed to fail all requests.",
                "正常的应用服务器不够时，假定过载会让全部请求失败，整段时间都算作停机。"
            ));
        }
    }
    if tiers.iter().any(|tier| tier.part == Series::Cache) {
        notes.push(say!(
            lang,
            "The cache is in series, because the database can't take the load without it.",
            "没有缓存，数据库就无法承载负载，因此缓存是串联部件。"
        ));
    } else if service.is_some_and(|service| service.cache.is_some()) {
        notes.push(say!(
            lang,
            "The cache is left out: without it, reads go to the database. Reads that it answers while the database is down \
             don't count as available.",
            "缓存不计入：缓存故障时，读请求直接访问数据库。数据库故障期间由缓存响应的读请求不算作可用。"
        ));
    }
    if let Some(dependency) = scenario.dependency() {
        let share = ppm(lang, dependency.share_permille * 1_000);
        notes.push(if scenario.skips_dependency() {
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
    for unchecked in tiers.into_iter().chain(routers(scenario)).filter(|tier| tier.is_unchecked) {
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
            "DNS and the global load balancer are assumed never to fail.",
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
            "The formulas use the mean load. They don't cover a retry storm, a cache stampede, or the requests that fail until a dead \
             app server is detected. To see those, find the weak spots.",
            "公式只按平均负载计算，不涵盖重试风暴和缓存击穿，也不计入应用服务器故障被发现之前失败的请求。要看到这些，请查找薄弱环节。"
        ));
    }
    notes
}
