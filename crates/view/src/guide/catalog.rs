//! The catalog of built-in scenarios in `assets/questions.json`, grouped by question and in suggested viewing order.

use std::sync::OnceLock;

use ha_lab_engine::scenario::{Preset, Scenario, Text, presets};
use ha_lab_text::{Lang, topic};
use serde::Deserialize;

use super::Index;

/// A question with the scenarios that answer it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// The question, as a visitor would ask it.
    pub ask: Text,
    /// The scenarios, easiest first.
    pub scenarios: Vec<CatalogEntry>,
}

/// A scenario in the catalog.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CatalogEntry {
    /// The name of the built-in scenario.
    pub name: String,
    /// The difficulty, from 1 (beginner) to 3.
    pub level: u8,
    /// Search keywords: symptoms, products and synonyms.
    pub words: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    questions: Vec<Question>,
}

/// Returns all questions.
///
/// # Panics
///
/// Panics if the embedded file is invalid, which a test rules out.
pub fn questions() -> &'static [Question] {
    static QUESTIONS: OnceLock<Vec<Question>> = OnceLock::new();
    QUESTIONS.get_or_init(|| {
        let text = include_str!("../../../../assets/questions.json");
        ha_lab_engine::scenario::read_back::<File>(text).expect("assets/questions.json is well formed").questions
    })
}

/// Returns all entries in catalog order.
fn entries() -> impl Iterator<Item = &'static CatalogEntry> {
    questions().iter().flat_map(|question| &question.scenarios)
}

/// Returns a scenario's catalog entry.
pub fn catalog_entry(name: &str) -> Option<&'static CatalogEntry> {
    entries().find(|entry| entry.name == name)
}

/// Returns the scenario to watch next, or `None` after the last one.
pub fn next(name: &str) -> Option<&'static str> {
    entries().skip_while(|entry| entry.name != name).nth(1).map(|entry| &*entry.name)
}

/// Returns the playback time of a scenario in minutes.
pub fn minutes(scenario: &Scenario) -> u64 {
    let seconds = scenario.until_us / 1_000 / u64::from(scenario.view.speed_permille.max(1));
    seconds.saturating_sub(15).div_ceil(60).max(1)
}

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

    #[test]
    fn every_built_in_scenario_is_in_the_catalog_once() {
        let mut listed: Vec<&str> = entries().map(|entry| &*entry.name).collect();
        let mut built_in: Vec<&str> = presets().iter().map(|preset| preset.name).collect();
        listed.sort_unstable();
        built_in.sort_unstable();
        assert_eq!(listed, built_in, "assets/questions.json lists each built-in scenario once");
        for entry in entries() {
            assert!((1..=3).contains(&entry.level), "{}: level {}", entry.name, entry.level);
            let is_chinese = |word: &str| word.chars().any(|letter| letter >= '\u{4e00}');
            let (zh, en): (Vec<_>, Vec<_>) = entry.words.split(';').partition(|word| is_chinese(word));
            assert!(!zh.is_empty() && !en.is_empty(), "{}: words in both languages", entry.name);
        }
        for question in questions() {
            assert!(question.ask.en.ends_with('?') && question.ask.zh.ends_with('？'), "{}", question.ask.en);
        }
    }

    #[test]
    fn following_next_visits_every_scenario() {
        let first = &*questions()[0].scenarios[0].name;
        assert_eq!(std::iter::successors(Some(first), |name| next(name)).count(), presets().len());
        assert_eq!(next("split-brain"), Some("split-brain-prevented"));
    }

    #[test]
    fn minutes_are_playback_time() {
        let minutes_of = |name| minutes(&parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap());
        assert_eq!(["crash", "pool-crash", "random-failures"].map(minutes_of), [1, 1, 2]);
    }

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
