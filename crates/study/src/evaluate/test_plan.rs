//! Suggests a built-in scenario to test for each incident cause. Causes are free text, so they are matched by keyword.

use super::values;

const UNPLANNED: [&str; 7] =
    ["unplanned", "unscheduled", "unexpected", "not planned", "non planned", "非计划", "计划外"];

/// Scenario names with their keywords. The first match wins.
const KEYWORDS: [(&str, &[&str]); 23] = [
    ("split-brain", &["split brain", "split-brain", "dual master", "脑裂", "双主"]),
    ("planned-switchover", &["switchover", "maintenance", "planned", "维护", "计划", "切换演练"]),
    ("full-disk", &["disk full", "full disk", "disk space", "no space", "磁盘满", "磁盘空间", "磁盘写满", "空间不足"]),
    ("dns-long-ttl", &["dns", "域名"]),
    (
        "only-balancer",
        &["load balancer", "balancer", "proxy", "gateway", "nginx", "haproxy", "负载均衡", "网关", "代理"],
    ),
    ("lease-too-short", &["gc pause", "garbage", "long pause"]),
    (
        "bad-release",
        &[
            "deploy",
            "release",
            "rollout",
            "upgrade",
            "update",
            "config",
            "misconfig",
            "bug",
            "certificate",
            "发布",
            "上线",
            "升级",
            "配置",
            "变更",
            "证书",
        ],
    ),
    (
        "overload-cascade",
        &["overload", "traffic", "capacity", "load", "cpu", "ddos", "spike", "过载", "流量", "容量", "负载", "压力"],
    ),
    ("retry-budget", &["retry", "retries", "重试"]),
    ("poison-write", &["bad data", "poison", "corrupt", "脏数据", "数据损坏"]),
    ("slow-disk", &["slow disk", "disk", "storage", "i/o", "磁盘", "存储", "硬盘"]),
    ("stale-reads", &["replication", "replica lag", "stale", "复制", "延迟", "同步"]),
    ("clock-drift", &["clock", "ntp", "时钟", "时间同步"]),
    ("frozen-epoch", &["hang", "hung", "froze", "freeze", "stuck", "deadlock", "卡死", "假死", "死锁", "无响应"]),
    ("slow-machine", &["slow", "latency", "memory", "oom", "oomkill", "slowdown", "变慢", "缓慢", "内存"]),
    (
        "power-loss",
        &[
            "power",
            "datacenter",
            "data center",
            "data centre",
            "server room",
            "cooling",
            "断电",
            "停电",
            "机房",
            "电源",
        ],
    ),
    ("majority-loss", &["zone", "region", "cloud", "provider", "可用区", "云厂商", "云服务", "供应商"]),
    (
        "split-brain-prevented",
        &[
            "network",
            "partition",
            "switch",
            "link",
            "cable",
            "fiber",
            "fibre",
            "router",
            "firewall",
            "防火墙",
            "网络",
            "交换机",
            "专线",
            "光纤",
            "链路",
        ],
    ),
    ("gray-failure", &["monitoring", "partial", "intermittent", "监控", "部分", "偶发"]),
    ("operator-at-night", &["human", "operator", "night", "on call", "on-call", "人为", "误操作", "夜"]),
    ("manager-down", &["zookeeper", "etcd", "consul", "coordinator", "注册中心"]),
    ("process-crash", &["process", "segfault", "restart", "进程", "重启", "服务崩溃"]),
    (
        "crash",
        &[
            "crash",
            "hardware",
            "server",
            "machine",
            "host",
            "node",
            "database",
            "master",
            "failover",
            "宕机",
            "硬件",
            "服务器",
            "主机",
            "数据库",
            "主库",
            "节点",
        ],
    ),
];

/// The scenarios that are always recommended, because these tests are most often forgotten.
pub(crate) const ALWAYS_SUGGESTED: [&str; 3] = ["crash", "failback", "gray-failure"];

/// Returns the built-in scenario that resembles a cause.
pub(crate) fn scenario_for(cause: &str) -> Option<&'static str> {
    let cause = values::service_key(cause);
    let is_unplanned = UNPLANNED.iter().any(|keyword| mentions(&cause, keyword));
    let mut candidates = KEYWORDS.iter().filter(|(name, _)| !is_unplanned || *name != "planned-switchover");
    candidates.find(|(_, keywords)| keywords.iter().any(|keyword| mentions(&cause, keyword))).map(|(name, _)| *name)
}

/// Whether a text has a keyword as whole words, with any of the usual endings. Chinese has no spaces, so there it may be anywhere.
fn mentions(text: &str, keyword: &str) -> bool {
    const ENDINGS: [&str; 14] =
        ["", "s", "es", "d", "ed", "n", "ing", "ion", "ment", "ments", "ness", "ly", "ured", "uration"];
    if !keyword.is_ascii() {
        return text.contains(keyword);
    }
    let words = |text: &str| {
        text.split(|ch: char| !ch.is_ascii_alphabetic()).filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
    };
    let (text, keyword) = (format!(" {} ", words(text)), words(keyword));
    ENDINGS.iter().any(|ending| text.contains(&format!(" {keyword}{ending} ")))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::preset;

    use super::*;

    #[test]
    fn every_suggested_scenario_exists() {
        for name in KEYWORDS.iter().map(|(name, _)| *name).chain(ALWAYS_SUGGESTED) {
            assert!(preset(name).is_some(), "{name}");
        }
    }

    #[test]
    fn causes_are_matched_by_keyword() {
        for (cause, scenario) in [
            ("Bad deploy of checkout", "bad-release"),
            ("磁盘写满", "full-disk"),
            ("Disk full on db-1", "full-disk"),
            ("DNS resolver", "dns-long-ttl"),
            ("Network partition between zones", "majority-loss"),
            ("交换机故障", "split-brain-prevented"),
            ("DB master crashed", "crash"),
            ("主库宕机", "crash"),
            ("Unplanned power outage", "power-loss"),
            ("非计划停电", "power-loss"),
            ("Server room flooded", "power-loss"),
            ("Firewall change", "split-brain-prevented"),
            ("Misconfigured queue", "bad-release"),
            ("DNS解析失败", "dns-long-ttl"),
            ("OOMKilled", "slow-machine"),
        ] {
            assert_eq!(scenario_for(cause), Some(scenario), "{cause}");
        }
        for cause in ["aliens", "Upload failed", "Exchange debugging", "Timezone", "Unscheduled maintenance"] {
            assert_eq!(scenario_for(cause), None, "{cause}");
        }
    }
}
