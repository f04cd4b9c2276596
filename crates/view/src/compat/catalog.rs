//! The released search of the scenario catalog.

use ha_lab_engine::scenario::{Preset, Scenario, presets};
use ha_lab_text::{Lang, topic};

use crate::guide::{Index, questions};

/// Builds the scenario search index, in both languages. Its results are indexes into [`presets`].
pub fn search(scenarios: &[Scenario]) -> Index {
    let mut index = Index::default();
    for question in questions() {
        for entry in &question.scenarios {
            let is_entry = |(_, (preset, _)): &(usize, (&Preset, &Scenario))| preset.name == entry.name;
            let Some((position, (preset, scenario))) = presets().iter().zip(scenarios).enumerate().find(is_entry)
            else {
                continue;
            };
            for (text, weight) in [
                (&scenario.title.en, 5.0),
                (&scenario.title.zh, 5.0),
                (&entry.words, 4.0),
                (&entry.name, 4.0),
                (&question.ask.en, 2.0),
                (&question.ask.zh, 2.0),
                (&scenario.story.en, 1.0),
                (&scenario.story.zh, 1.0),
            ] {
                index.add(position, text, weight);
            }
            for lang in Lang::ALL {
                index.add(position, topic(lang, preset.topic), 1.0);
            }
        }
    }
    index
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{Topic, parse};

    use super::*;

    /// Typical queries, and the scenario that each should find.
    const QUERIES: &[(&str, &str)] = &[
        ("two masters", "split-brain"),
        ("split brain", "split-brain"),
        ("双主", "split-brain"),
        ("脑裂", "split-brain"),
        ("how to prevent split brain", "split-brain-prevented"),
        ("怎么防止脑裂", "split-brain-prevented"),
        ("what happens when the primary dies", "crash"),
        ("主库挂了怎么办", "crash"),
        ("master crashed", "crash"),
        ("Redis Sentinel", "redis-sentinel"),
        ("哨兵", "redis-sentinel"),
        ("ｒｅｄｉｓ", "redis-sentinel"),
        ("patroni", "manager-lease"),
        ("PostgreSQL failover", "manager-lease"),
        ("etcd leader election", "leader-crash"),
        ("zookeeper", "leader-crash-zookeeper"),
        ("lost writes", "async-loss"),
        ("主从延迟导致丢数据", "async-loss"),
        ("半同步", "silent-fallback"),
        ("fsync", "power-loss"),
        ("断电丢数据", "power-loss"),
        ("误删数据", "poison-write"),
        ("somebody dropped the table", "poison-write"),
        ("重复扣款", "duplicate-writes"),
        ("charged twice", "duplicate-writes"),
        ("GC pause", "frozen-lease"),
        ("STONITH", "fence-race"),
        ("two nodes reboot each other", "fence-race"),
        ("分布式锁 过期", "expired-lease"),
        ("retry storm", "overload-cascade"),
        ("雪崩", "overload-cascade"),
        ("DNS cache", "dns-long-ttl"),
        ("keepalived", "vip-hanging-connections"),
        ("monitoring is green but users complain", "gray-failure"),
        ("监控正常但是用户报错", "gray-failure"),
        ("no space left on device", "full-disk"),
        ("why does nobody take over", "no-failover-without-majority"),
        ("四台服务器", "four-members"),
        ("how many nodes can fail", "four-members"),
        ("read your own writes", "standby-reads"),
        ("读写分离读到旧数据", "standby-reads"),
        ("CAP theorem", "stale-reads"),
        ("deploy without downtime", "rolling-restart"),
        ("负载均衡器宕机", "only-balancer"),
    ];

    #[test]
    fn the_common_words_for_kubernetes_find_all_its_scenarios() {
        let scenarios: Vec<Scenario> = presets().iter().map(|preset| parse(preset.json).unwrap()).collect();
        let index = search(&scenarios);
        for query in ["pod", "k8s", "kubernetes", "云原生"] {
            let found = index.find(query);
            for (position, preset) in presets().iter().enumerate() {
                assert!(preset.topic != Topic::Kubernetes || found.contains(&position), "{query}: {}", preset.name);
            }
        }
    }

    #[test]
    fn typical_queries_find_their_scenario_in_the_top_three() {
        let scenarios: Vec<Scenario> = presets().iter().map(|preset| parse(preset.json).unwrap()).collect();
        let index = search(&scenarios);
        let mut missed = Vec::new();
        for (query, expected) in QUERIES.iter().copied() {
            let found: Vec<&str> = index.find(query).into_iter().map(|position| presets()[position].name).collect();
            if !found.iter().take(3).any(|name| *name == expected) {
                missed.push(format!("“{query}” should find {expected}, and finds {:?}", &found[..found.len().min(5)]));
            }
        }
        assert!(missed.is_empty(), "\n{}", missed.join("\n"));
        for symptom in ["two masters", "双主"] {
            assert_eq!(presets()[index.find(symptom)[0]].name, "split-brain", "the best match for {symptom}");
        }
    }
}
