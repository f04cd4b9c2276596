//! The search for changes finds the known remedies, and describes each result truthfully.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::read;
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;
use ha_lab_view::analysis::diagnosis::{Advice, Offer};
use ha_lab_view::analysis::why::Answer;

fn advice(yaml: &str, kind: HarmKind) -> Advice {
    let mut player = Player::new(read(yaml).expect("valid"));
    player.seek(SimTime::from_us(player.scenario().until_us));
    Answer::of(&player, Harm::last(&player, kind).expect("a harm"), Lang::En).advice
}

#[track_caller]
fn find<'a>(offers: &'a [Offer], set: &str) -> &'a Offer {
    let all: Vec<String> = offers.iter().map(|offer| offer.set.join(" ")).collect();
    &offers[all.iter().position(|other| other == set).unwrap_or_else(|| panic!("{set} is not in {all:?}"))]
}

#[track_caller]
fn assert_says(offer: &Offer, part: &str) {
    assert!(offer.gain(Lang::En).contains(part), "{}", offer.gain(Lang::En));
}

const MISSED_DELETE: &str = "
app: 2
cache: {ttl: 24h}
database: 2
events:
  - 2s: write x
  - 4s: read x
  - 10s: isolate cache for 10s
  - 12s: write x
  - 30s: read x
  - 55s: read x";

const LONG_LEASE: &str = "
database: {product: kubernetes, nodes: 3, leaseDuration: 100s, renewDeadline: 90s, retryPeriod: 20s}
events: [30s: kill leader]
until: 5m";

const REDIS_RESTART: &str = "
database: redis
events:
  - 30s: kill A
  - 80s: restart A
until: 150s";

const LOWERED_SESSION: &str = "
database:
  type: cluster
  manager: zookeeper
  data: {workers: {count: 2, shards: 1, election: watch_predecessor, claim: {ttl: 40s}}}
events:
  - 10s: kill -9 A B
  - 13s: restart A B
until: 90s";

const UNCHECKED_LEASE: &str = "
database:
  type: cluster
  manager: etcd
  data: {workers: {count: 2, shards: 1, balancers: 2, replication: {mode: async}, tokens: false, claim: {ttl: 10s, checked: false}}}
events:
  - 10s: partition A clients1 L1 | B clients2 L2 etcd for 30s";

const GRAY_MASTER: &str = "
database: {nodes: 3}
until: 33s
events:
  - 5.3s: gray A
  - 9.9s: kill P1 for 5.8s
  - 19s: freeze C";

const ORCHESTRATOR: &str = "
database: {product: orchestrator, nodes: 3}
until: 90s
events:
  - 5s: cut A B
  - 12s: cut A C
  - 18s: power_loss A
  - 40s: restart A";

const LOST_ZONE: &str = "scenario: three-zones\nuntil: 40s\nevents: [10s: zone_down 2, 13s: drain app-8]";

const TWO_NODES: &str = "
scenario: kubernetes
until: 83s
events:
  - 5.2s: kill control-plane
  - 11.7s: kill node-1
  - 21.7s: kill node-2";

const NO_MAJORITY: &str = "
scenario: web-service
until: 30s
events:
  - 8.7s: gray app-2
  - 12.4s: kill A
  - 18.1s: kill B";

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_known_remedy_is_among_the_best_three() {
    for (yaml, kind, set) in [
        (MISSED_DELETE, HarmKind::StaleRead, "cache.ttl=5s"),
        (LONG_LEASE, HarmKind::Outage, "leader-elect-lease-duration=50s leader-elect-renew-deadline=45s"),
        (REDIS_RESTART, HarmKind::Outage, "down-after-milliseconds=15000ms"),
        (LOWERED_SESSION, HarmKind::Outage, "database.data.workers.claim.ttl=10s"),
        (UNCHECKED_LEASE, HarmKind::SplitBrain, "database.data.workers.claim.checked=true"),
        (GRAY_MASTER, HarmKind::Outage, "supervisor=kubernetes"),
        (ORCHESTRATOR, HarmKind::Outage, "slave_net_timeout=30s"),
        (ORCHESTRATOR, HarmKind::LostWrites, "rpl_semi_sync_master_enabled=true"),
        ("scenario: poison-write", HarmKind::LostWrites, "database.backup.every=800ms"),
        (LOST_ZONE, HarmKind::Outage, "global_balancer.check.interval=500ms"),
        (TWO_NODES, HarmKind::Outage, "kubernetes.nodes=4"),
        (NO_MAJORITY, HarmKind::Outage, "database.nodes=5"),
    ] {
        let advice = advice(yaml, kind);
        find(&advice.offers, set);
        assert!(advice.offers.len() <= 3 && advice.simulated <= 20, "{yaml}");
        assert_eq!(advice.offers.len() + advice.others.len(), advice.simulated);
    }
}

#[test]
fn each_number_of_machines_has_its_own_result_and_a_lucky_one_is_not_offered() {
    let yaml = "
scenario: redis-sentinel
until: 45s
events:
  - 3.249455s: kill sentinel1
  - 6.16586s: kill sentinel2
  - 10.16572s: kill A
  - 24.498325s: restart sentinel1";
    let advice = advice(yaml, HarmKind::Outage);
    let seven = find(&advice.others, "database.decision.sentinels.count=7");
    // With some seeds, seven Sentinels split their votes.
    assert_says(seven, "but not with other seeds");
    assert_eq!(seven.setting.alternative.name, "Number of Sentinels: 7");
    assert_says(find(&advice.others, "database.decision.sentinels.count=5"), "still 23.8 s");
}

#[test]
fn one_more_machine_helps_only_if_the_fault_does_not_name_its_group() {
    let of = |machines| {
        advice(
            &format!("load_balancers: nginx\napp: 2\nuntil: 30s\nevents: [10s: stop {machines} for 3s]"),
            HarmKind::Outage,
        )
    };
    let group = of("apps");
    assert_says(find(&group.others, "app.nodes=3"), "still");
    find(&group.offers, "load_balancers.max_fails=0");
    assert_says(find(&of("app-1 app-2").offers, "app.nodes=3"), "if no added machine fails too");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn more_machines_are_not_offered_if_the_failed_zone_takes_one_of_them() {
    let yaml = "
scenario: three-zones
until: 28.409s
events:
  - 3.336122s: zone_down 1
  - 10.285666s: kill B
  - 14.218828s: gray app-7";
    // Two of five nodes would be left.
    assert!(advice(yaml, HarmKind::Outage).offers.iter().all(|offer| offer.set != ["database.nodes=5"]));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_change_that_only_shortens_a_healed_fault_is_not_offered() {
    let yaml = "
database: {type: cluster, nodes: 3}
until: 70s
events:
  - 8s: partition M1 A | M2 M3 B C
  - 12s: kill M2
  - 20s: kill B
  - 30s: heal
  - 34s: gray C";
    assert_says(find(&advice(yaml, HarmKind::Outage).others, "database.members=5"), "at another time");
}

#[test]
fn numbers_that_cover_more_than_the_incident_say_so() {
    let gain = |yaml| advice(yaml, HarmKind::Outage).offers[0].gain(Lang::En);
    assert!(!gain("until: 25s\nevents: [3s: kill A]").contains(" in the "));
    assert!(gain("until: 6s\nevents: [3s: kill A]").contains(" in the first "));
    assert!(gain("events: [3s: kill P1 for 2s, 40s: kill A]").contains(" in the whole run"));
}

#[test]
fn the_stale_reads_of_all_users_are_counted() {
    let yaml = "
app: 3
cache: {nodes: 3, ttl: 10m}
database: 2
events: [10s: isolate cache-1 for 10s, 40s: isolate cache-1 for 10s]
until: 80s";
    let advice = advice(yaml, HarmKind::StaleRead);
    assert_says(find(&advice.offers, "cache.ttl=5s"), "0 stale reads instead of 109 in the whole run");
}
