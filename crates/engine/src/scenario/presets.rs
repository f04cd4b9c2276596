//! The built-in scenarios.

use super::{Scenario, read_back};

/// A built-in scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Preset {
    /// The name used on the command line and in links.
    pub name: &'static str,
    /// The topic under which the scenario is listed.
    pub topic: Topic,
    /// The scenario document.
    pub json: &'static str,
}

impl Preset {
    /// Returns the parsed scenario.
    pub fn scenario(self) -> Scenario {
        parse_built_in(self.json)
    }
}

/// Parses a scenario that is part of the program. The tests have validated it.
pub(crate) fn parse_built_in(json: &str) -> Scenario {
    read_back(json).unwrap_or_else(|_| panic!("built-in scenarios are valid"))
}

/// The topics that group the built-in scenarios.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// A node fails, and another may take over.
    Failover,
    /// Durability and data loss.
    Data,
    /// Split brain and how to prevent it.
    SplitBrain,
    /// Failure detection and its blind spots.
    Detection,
    /// How clients find the master.
    Routing,
    /// Majority-based consensus.
    Consensus,
    /// Several masters, or none.
    Conflicts,
    /// Workers under a manager.
    Workers,
    /// Stateless nodes behind a balancer.
    Pool,
    /// Published measurements.
    Published,
    /// A service with several tiers.
    Service,
    /// Overload and its remedies.
    Overload,
    /// Zones, regions and disaster recovery.
    Zones,
    /// A Deployment on Kubernetes.
    Kubernetes,
}

macro_rules! presets {
    ($($topic:ident: $($name:literal)*;)*) => {
        &[$($(Preset {
            name: $name,
            topic: Topic::$topic,
            json: include_str!(concat!("../../../../assets/scenarios/", $name, ".json")),
        }),*),*]
    };
}

const PRESETS: &[Preset] = presets![
    Failover:
        "crash"
        "single-node"
        "article-example"
        "planned-switchover"
        "failback"
        "cold-standby"
        "operator-at-night"
        "redis-sentinel"
        "no-failover-without-majority"
        "random-failures";
    Data:
        "async-loss"
        "silent-fallback"
        "kafka-acks"
        "redis-restart"
        "power-loss"
        "lost-disk"
        "standby-reads"
        "apply-lag"
        "slow-replay"
        "large-write"
        "delayed-standby"
        "partial-resync"
        "resync-loop"
        "poison-write";
    SplitBrain:
        "split-brain"
        "split-brain-prevented"
        "clock-drift"
        "frozen-lease"
        "frozen-epoch"
        "shared-storage"
        "fence-race";
    Detection:
        "lost-heartbeats"
        "phi-accrual"
        "gray-failure"
        "deep-checks"
        "slow-machine"
        "slow-disk"
        "full-disk"
        "bad-release";
    Routing:
        "two-proxies"
        "dns-long-ttl"
        "vip-hanging-connections";
    Consensus:
        "cluster-article"
        "leader-crash"
        "leader-crash-zookeeper"
        "process-crash"
        "majority-loss"
        "force-new-cluster"
        "four-members"
        "change-members"
        "change-members-zookeeper"
        "leader-in-minority"
        "stale-reads"
        "no-stale-reads"
        "split-votes"
        "asymmetric-link"
        "duplicate-writes"
        "raft-by-hand"
        "raft-figure-7"
        "raft-figure-8"
        "raft-without-election-restriction"
        "raft-without-commit-rule"
        "raft-without-saved-vote"
        "raft-without-saved-log";
    Conflicts:
        "overwritten-write"
        "swapped-values"
        "slow-clock-write"
        "both-values-kept"
        "merged-counter"
        "duplicate-ids"
        "id-offsets"
        "small-quorum"
        "failed-write-read"
        "sloppy-quorum";
    Workers:
        "worker-crash"
        "worker-crash-zookeeper"
        "herd-effect"
        "no-herd"
        "lease-too-long"
        "lease-too-short"
        "manager-down"
        "manager-full"
        "rolling-restart-members"
        "drain-and-join"
        "expired-lease"
        "expired-lease-no-token"
        "no-copies"
        "accept-loss"
        "manager-lease"
        "failsafe";
    Pool:
        "pool-crash"
        "no-interruption"
        "only-balancer"
        "rolling-restart"
        "gray-node"
        "passive-ejection"
        "panic-mode"
        "flapping"
        "slow-start"
        "overload"
        "overload-cascade"
        "retry-budget";
    Service:
        "web-service"
        "nginx-passive-check"
        "vip-failover"
        "vip-weight-too-small"
        "vip-split-brain"
        "stale-arp"
        "stale-arp-prevented";
    Overload:
        "traffic-spike"
        "traffic-spike-limited"
        "slow-dependency"
        "slow-dependency-bulkhead"
        "retry-storm"
        "retry-storm-breaker"
        "cache-stampede"
        "cache-stampede-coalesced";
    Zones:
        "one-zone"
        "two-zones"
        "three-zones"
        "two-cities"
        "active-active";
    Kubernetes:
        "kubernetes"
        "kubernetes-node-failure"
        "kubernetes-one-node"
        "kubernetes-rollout"
        "kubernetes-bad-release"
        "kubernetes-slow-start"
        "kubernetes-readiness"
        "kubernetes-drain"
        "kubernetes-control-plane";
    Published:
        "elections-lan-150-155"
        "elections-lan-150-200"
        "elections-lan-150-300"
        "elections-lan-12-24"
        "elections-wan-5-of-5"
        "elections-wan-3-of-5";
];

/// The first scenarios, which are those of the topics on master-standby.
static FIRST: [Preset; FIRST_COUNT] = *PRESETS.first_chunk().expect("they are among all");
const FIRST_COUNT: usize = {
    let mut count = 0;
    while !matches!(PRESETS[count].topic, Topic::Consensus) {
        count += 1;
    }
    count
};

/// Returns all built-in scenarios, grouped by topic in teaching order.
pub fn presets() -> &'static [Preset] {
    PRESETS
}

/// The scenarios that aren't in the page's main module.
pub mod later {
    ha_lab_systems::on_demand! {
        pub(super) fn presets() -> &'static [super::Preset] = super::presets;
    }
}

/// Like [`presets`], for the page's main module. Until the others have been fetched, it has only the first ones.
pub fn loaded_presets() -> &'static [Preset] {
    if later::is_installed() { later::presets() } else { &FIRST }
}

/// Returns the position of a scenario in [`presets`]. In a constant, it adds no scenario to the page's main module.
pub const fn preset_index(name: &str) -> usize {
    let mut index = 0;
    while !PRESETS[index].name.eq_ignore_ascii_case(name) {
        index += 1;
    }
    index
}

/// Returns the built-in scenarios that have clients, and so a status and metrics.
pub fn presets_with_clients() -> &'static [Preset] {
    static SOME: std::sync::OnceLock<Vec<Preset>> = std::sync::OnceLock::new();
    SOME.get_or_init(|| presets().iter().copied().filter(|preset| preset.scenario().shape().has_clients).collect())
}

/// Returns the built-in scenario with this name.
pub fn preset(name: &str) -> Option<Preset> {
    loaded_presets().iter().copied().find(|preset| preset.name == name)
}

#[cfg(test)]
mod tests {
    use super::super::parse;
    use super::*;

    #[test]
    fn every_built_in_scenario_is_valid_and_described_in_both_languages() {
        for preset in presets() {
            let scenario = parse(preset.json).unwrap_or_else(|problems| panic!("{}:\n{problems}", preset.name));
            assert_eq!(preset.scenario(), scenario);
            for text in [&scenario.title, &scenario.story] {
                assert!(!text.en.is_empty() && !text.zh.is_empty(), "{}", preset.name);
            }
            assert!(preset.json.contains(scenario.story.en.as_str()), "{}: a text search must find it", preset.name);
            // Longer descriptions don't fit on the stage.
            let (en, zh) = (scenario.story.en.chars().count(), scenario.story.zh.chars().count());
            assert!(en <= 345 && zh <= 135, "{}: {en} and {zh} characters", preset.name);
            assert_eq!(presets_with_clients().contains(preset), !preset.name.starts_with("raft-"), "{}", preset.name);
            // Slow playback stretches simulated time on screen.
            let on_screen_us = |us: u64| us * 1_000 / u64::from(scenario.view.speed_permille);
            let mut scheduled = scenario.faults.scheduled.iter();
            let quiet = scheduled.all(|scheduled| on_screen_us(scheduled.span_us().0) >= 5_000_000);
            assert!(
                quiet || scenario.is_by_hand(),
                "{}: the normal state must be visible for five seconds first",
                preset.name
            );
        }
    }

    #[test]
    fn the_crash_scenario_is_the_default_one_with_a_fault() {
        let crash = parse(preset("crash").unwrap().json).unwrap();
        let first = Scenario::default();
        assert_eq!(crash.title, first.title);
        assert_eq!(Scenario { faults: first.faults.clone(), story: first.story.clone(), ..crash }, first);
    }
}
