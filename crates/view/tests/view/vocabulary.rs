//! A product's runs are told in the product's words: in captions, logs, and the cards, marks and labels of every figure.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::products::product;
use ha_lab_engine::scenario::{Scenario, Words, parse, trace_hash};
use ha_lab_sim::SimTime;
use ha_lab_text::{Lang, Names, event};
use ha_lab_view::export::figure::{FigureKind, FigureOptions, Palette};
use ha_lab_view::playback::narration::Narration;
use serde_json::{Value, json};

const STYLES: &str = include_str!("../../../../assets/styles/main.css");
const PATRONI_REPLACES: [&str; 9] =
    ["master", "standby", "manager", "lease", "主节点", "备节点", "副本", "管理器", "租约"];

/// Returns a product's deployment with three nodes, in which machines crash at the given seconds.
fn deployment(name: &str, settings: &[(&str, &str)], crashes: &[(u64, Value)]) -> Scenario {
    let product = product(name).unwrap();
    let mut document = product.apply(&product.deployment(3).unwrap(), settings).unwrap().document;
    let crash = |(at, on): &(u64, Value)| json!({"at_us": at * 1_000_000, "do": {"machine_crash": {"on": on}}});
    document["faults"]["scheduled"] = crashes.iter().map(crash).collect();
    document["machines"]["names"] = json!([{"on": {"node": 1}, "name": "master-1"}]);
    parse(&document.to_string()).unwrap()
}

/// Returns the text of a figure without its markup.
fn text_of(svg: &str) -> String {
    svg.split('<').filter_map(|tag| Some(tag.split_once('>')?.1.trim())).collect::<Vec<_>>().join(" ")
}

/// Returns everything that is said about a run, in both languages.
fn texts(scenario: &Scenario) -> Vec<String> {
    let mut player = Player::new(scenario.clone());
    let names = Names::in_scenario(scenario, player.world().config());
    let mut texts = Vec::new();
    for second in 1..=110 {
        player.seek(SimTime::from_us(second * 1_000_000));
        for lang in Lang::ALL {
            texts.push(Narration::of(&player).caption.text(lang, &names));
            if second % 10 == 0 {
                let options = FigureOptions { lang, palette: Palette::of(STYLES, false), width: 1200.0, height: 700.0 };
                let node = player.world().config().layout.data[1];
                texts.extend(FigureKind::ALL.map(|kind| text_of(&kind.draw(&player, node, &options))));
            }
        }
    }
    let log = player.key_events().iter().chain(player.recent_events().rev().take(500));
    texts.extend(log.flat_map(|recorded| Lang::ALL.map(|lang| event(lang, &recorded.event, &names))));
    texts
}

#[track_caller]
fn check(scenario: &Scenario, replaced: &[&str], expected: &[&str]) {
    let texts = texts(scenario);
    for text in &texts {
        let lab_text = text.to_lowercase().replace("master-1", "").replace("release", "");
        assert_eq!(replaced.iter().find(|term| lab_text.contains(**term)), None, "{text}");
    }
    for phrase in expected {
        assert!(texts.iter().any(|text| text.contains(phrase)), "nothing says {phrase}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn failsafe_mode_is_told_in_patronis_words() {
    let member = |index| (15, json!({"member": index}));
    let crashes = [member(0), member(1), member(2), (75, json!({"node": 2}))];
    let scenario = deployment("patroni", &[("failsafe_mode", "true")], &crashes);
    check(
        &scenario,
        &PATRONI_REPLACES,
        &[
            "A is the primary, and master-1 and C are replicas.",
            // Only the primary has the leader lock.
            "C stops using its session",
            "etcd3",
            "leader lock",
            "DCS",
            "主库",
            "从库",
        ],
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_failover_is_told_in_patronis_words() {
    let scenario = deployment("patroni", &[], &[(15, json!("master"))]);
    check(&scenario, &PATRONI_REPLACES, &["Primary", "Replica", "grants the leader lock to", "把领导者锁授予"]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_failover_is_told_in_the_words_of_redis() {
    let scenario = deployment("redis", &[], &[(15, json!("master"))]);
    check(
        &scenario,
        &["standby", "备节点", "副本"],
        &["A is the master, and master-1 and C are replicas.", "Sentinel 1", "从节点"],
    );
}

#[test]
fn an_author_overrides_a_products_word_in_one_language() {
    let mut scenario = deployment("patroni", &[], &[]);
    scenario.words = serde_json::from_value(json!({"standby": {"zh": "备库"}})).unwrap();
    let names = Names::in_scenario(&scenario, &scenario.config(1));
    assert_eq!(names.reword(Lang::Zh, "主节点和备节点"), "主库和备库");
    assert_eq!(names.reword(Lang::En, "a master and a standby"), "a primary and a replica");
}

#[test]
fn words_do_not_change_the_run() {
    let mut scenario = deployment("patroni", &[], &[(15, json!("master"))]);
    scenario.words = serde_json::from_value(json!({"master": "boss"})).unwrap();
    let plain = Scenario { product: None, words: Words::default(), ..scenario.clone() };
    let hash = |scenario| trace_hash(scenario, 1, SimTime::from_us(60_000_000));
    assert_eq!(hash(&scenario), hash(&plain));
}
