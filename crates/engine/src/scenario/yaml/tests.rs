//! Tests of reading and writing the YAML form. The messages for mistakes are tested in `ha-lab-text`.

mod captions;
mod own_value;
mod partitions;
mod service;

use ha_lab_sim::{Domain, Rng};
use ha_lab_systems::ha::action::Menu;
use ha_lab_test_support::sampling::{sample_or, seeds};
use serde_json::json;

use super::*;
use crate::scenario::products::products;
use crate::scenario::{NameOf, Scheduled, Text, preset, presets, to_value};

const FAILSAFE: &str = "\
title: Patroni with failsafe mode
database:
  product: patroni
  nodes: [postgresql0, postgresql1, postgresql2]
  ttl: 30s
  failsafe_mode: true
events:
  - 15s: kill etcd
  - 75s: kill postgresql2
";

fn valid(text: &str) -> Scenario {
    read(text).unwrap_or_else(|error| panic!("{text}\n{error:#?}"))
}

fn built_in(name: &str) -> Scenario {
    valid(preset(name).unwrap().json)
}

fn assert_round_trip(scenario: &Scenario) -> String {
    let text = to_yaml(scenario);
    assert_eq!(valid(&text), *scenario, "{text}");
    text
}

#[test]
fn a_product_with_names_and_events_compiles_to_the_json_format() {
    let scenario = valid(FAILSAFE);
    let (_, members, lease) = scenario.system.manager().unwrap();
    assert_eq!((members, lease.ttl_us, lease.failsafe), (3, 30_000_000, true));
    assert_eq!(scenario.product.as_deref(), Some("patroni"));
    assert_eq!(scenario.machines.names[2], NameOf { on: Target::Node(2), name: "postgresql2".into(), added: false });
    let kill = |seconds: u64, on| Scheduled::at(seconds * 1_000_000, Action::MachineCrash { on });
    let [first, second, third] = [0, 1, 2].map(|index| kill(15, Target::Member(index)));
    assert_eq!(scenario.faults.scheduled, [first, second, third, kill(75, Target::Node(2))]);
    assert_eq!((scenario.until_us, &*scenario.title.zh), (120_000_000, "Patroni with failsafe mode"));
    assert_eq!(to_yaml(&scenario), FAILSAFE.replace("  ttl: 30s\n", ""), "the default TTL is left out");
}

#[test]
fn the_same_scenario_can_be_typed_in_many_ways() {
    for typed in [
        format!("\u{feff}{}", FAILSAFE.replace('\n', "\r\n")),
        FAILSAFE.replace("  ", "\t"),
        FAILSAFE.replace("  ", "\u{3000}").replace(": ", "：").replace(", ", "，"),
        FAILSAFE.replace("  ", "\u{a0}\u{a0}"),
        FAILSAFE.replace(": ", ":").replace("- ", "-"),
        FAILSAFE.replace("30s", "30秒").replace("75s", "1m15s").replace("15s:", "15 秒:").replace("1m15 秒", "1分15秒"),
        FAILSAFE.replace("30s", "30").replace("true", "yes"),
        FAILSAFE.replace("true", "on").replace("kill etcd", "Crash the DCS").replace("- ", ""),
        FAILSAFE.replace(['[', ']'], "").replace("kill etcd", "[kill etcd1, kill M2, kill member 3]"),
        FAILSAFE.replace("kill postgresql2", "{machine_crash: {on: {node: 2}}}"),
        FAILSAFE.replace("15s: kill etcd", "{at: 15s, do: kill etcd}"),
        format!("```ha-lab\n{FAILSAFE}```\n"),
        format!("---\n# A comment\n{FAILSAFE}...\n"),
    ] {
        assert_eq!(valid(&typed), valid(FAILSAFE), "{typed}");
    }
}

#[test]
fn fields_without_a_short_form_are_written_as_in_json() {
    for json in [
        include_str!("../../../../../tests/data/everything.json"),
        include_str!("../../../../../tests/data/cluster.json"),
        include_str!("../../../../../tests/data/pool.json"),
    ] {
        // After a comment, JSON is read as YAML.
        assert_eq!(valid(&format!("# YAML\n{json}")), valid(json));
        assert_round_trip(&valid(json));
    }
}

#[test]
fn options_take_units_names_and_switches() {
    let typed = valid(
        "database:\n  nodes: [no, 1]\n  replication: {mode: semi_sync}\n  fencing: {stonith: on}\n  backup: off\n\
         router: dns\nclients: {timeout: 1.5s, read: 25%, backoff_us: 7, canary: none}\nview: {speed: 2x}\n\
         network: {zones: [[no, witness], [1, clients]]}\nnames: {W: arbiter 1}\nmachines: {down: arbiter 1}\n\
         faults: {recurring: [{do: slow 1 5x, mttf: 1m}]}\ndescription: {zh: 说明}\nwords: {master: boss}\n",
    );
    let nodes =
        json!({"standbys": 1, "replication": {"mode": {"semi_sync": {"standbys": 1}}}, "fencing": {"stonith": {}}});
    let names = [(json!({"node": 0}), "no"), (json!({"node": 1}), "1"), (json!("witness"), "arbiter 1")];
    let json = json!({
        "version": 1, "system": {"master_standby": nodes}, "router": {"dns": {}}, "view": {"speed_permille": 2_000},
        "clients": {"timeout_us": 1_500_000, "read_permille": 250, "backoff_us": 7, "canary_us": null},
        "network": {"zones": [[{"node": 0}, "witness"], [{"node": 1}, {"site": 0}, {"site": 1}]]},
        "machines": {"names": names.map(|(on, name)| json!({"on": on, "name": name})), "down": ["witness"]},
        "faults": {"recurring": [{"do": {"slow": {"on": {"node": 1}, "permille": 5_000}}, "mttf_us": 60_000_000}]},
        "story": {"zh": "说明"}, "words": {"master": "boss"},
    });
    assert_eq!(typed, valid(&json.to_string()));
    assert_round_trip(&typed);
}

#[test]
fn a_built_in_scenario_is_a_base_and_loses_a_story_that_no_longer_fits() {
    assert_eq!(valid("scenario: split-brain"), built_in("split-brain"));
    assert_eq!(valid("scenario: crash\nseed: 7"), Scenario { seed: 7, ..built_in("crash") });
    let changed = valid("scenario: split-brain\ntitle: Mine\nevents:\n  - 20s: heal");
    assert_eq!((&*changed.title.en, &changed.story), ("Mine", &Text::default()));
    assert_eq!((changed.system, changed.faults.scheduled.len()), (built_in("split-brain").system, 1));
    let patroni = valid("scenario: crash\ndatabase: {product: patroni, nodes: 2, ttl: 40s}");
    assert_eq!((patroni.system.manager().unwrap().2.ttl_us, patroni.layout().data.len()), (40_000_000, 2));
    assert_eq!((patroni.faults, patroni.product), (built_in("crash").faults, Some("patroni".into())));
}

#[test]
fn a_run_outlasts_its_events_unless_its_length_is_set() {
    let until_s = |text: &str| valid(text).until_us / 1_000_000;
    assert_eq!(until_s("events: [10s: kill A]"), 60);
    assert_eq!(until_s("events: [2m: freeze A for 1m]"), 225);
    assert_eq!(until_s("until: 30s\nevents: [2m: kill A]"), 30);
}

#[test]
fn events_name_machines_roles_and_groups() {
    let patroni = valid(FAILSAFE);
    let events = |text: &str| to_value(&read_event(text, &patroni).unwrap_or_else(|error| panic!("{text}: {error:?}")));
    let (a, b, c) = (json!({"node": 0}), json!({"node": 1}), json!({"node": 2}));
    for (text, expected) in [
        ("kill leader", json!([{"machine_crash": {"on": "master"}}])),
        ("power loss etcd leader", json!([{"power_loss": {"on": "leader"}}])),
        ("restart old primary, replica", json!([{"restart": {"on": "old_master"}}, {"restart": {"on": "standby"}}])),
        ("stop haproxy", json!([{"stop": {"on": {"proxy": 0}}}])),
        ("cut a b", json!([{"cut": {"from": a, "to": b, "both_ways": true}}])),
        ("cut postgresql0->b", json!([{"cut": {"from": a, "to": b, "both_ways": false}}])),
        ("partition a | b c", json!([{"partition": {"groups": [[a], [b, c]]}}])),
        ("isolate primary", json!([{"partition": {"groups": [[{"proxy": 0}], ["master"]]}}])),
        (
            "delay between a and b by 1 s jitter 5ms",
            json!([{"delay": {"between": [a, b], "latency_us": 1_000_000, "jitter_us": 5_000}}]),
        ),
        ("switchover to c", json!([{"switchover": {"to": c}}])),
        ("accept_loss shard 1", json!([{"accept_loss": {"shard": 0}}])),
    ] {
        assert_eq!(events(text), expected, "{text}");
    }
    assert_eq!(events("cut primary etcd").as_array().map(Vec::len), Some(3));
    assert_eq!(read_machine("leader", &built_in("leader-crash")), Ok(Target::Leader));
    assert_eq!(read_machine("Sentinel 2", &built_in("redis-sentinel")), Ok(Target::Sentinel(1)));
    assert!(read_machine("etcd", &patroni).is_err() && read_event("freeze a for 1s", &patroni).is_err());
}

#[test]
fn a_field_of_the_workers_replication_leaves_the_others_at_their_defaults() {
    let workers =
        |keys: &str| valid(&format!("database: {{type: cluster, data: {{workers: {{replication: {{{keys}}}}}}}}}"));
    let usual = valid("database: {type: cluster}");
    assert_eq!(workers("mode: sync"), usual);
    assert_eq!(workers("durability: synced"), usual);
    let strict = workers("fallback: strict");
    assert!(strict == workers("mode: sync, fallback: strict") && strict != usual);
    assert_round_trip(&strict);
}

#[test]
fn every_action_has_a_line() {
    let menu = Menu { other: Target::Node(1), zones: 2, shards: 2, ..Menu::of(Target::Node(0)) };
    let mut actions: Vec<Action> = Action::listed(menu).into_iter().flat_map(|(_, actions)| actions).collect();
    actions.push(Action::CancelScheduled { entries: vec![0, 4] });
    actions.push(Action::DropMessage { from: Target::ClientGroup(1), to: Target::Proxy(0), position: 2 });
    let mut scenario = Scenario::default();
    for action in actions {
        scenario.faults.scheduled = vec![Scheduled::at(0, action.clone())];
        let text = to_yaml(&scenario);
        let line = text.lines().find_map(|line| line.strip_prefix("  - 0s: ")).unwrap_or_else(|| panic!("{text}"));
        assert_eq!(read_event(line, &scenario), Ok(vec![action]), "{line}");
    }
}

#[test]
fn the_examples_in_the_manual_are_valid() {
    let manual = concat!(
        include_str!("../../../../../docs/scenario-format.md"),
        include_str!("../../../../../docs/kubernetes.md")
    );
    let blocks = |fence: &'static str| manual.split(fence).skip(1).filter_map(|rest| rest.split("```").next());
    assert_eq!(blocks("```yaml\n").next(), Some(FAILSAFE));
    let json = blocks("```json\n").filter(|block| block.starts_with('{'));
    blocks("```yaml\n").chain(json).for_each(|example| _ = assert_round_trip(&valid(example)));
    // The first columns of the tables of events.
    let mut documented = Vec::new();
    for (heading, scenario) in [
        ("| event | what it does |", valid("database: patroni")),
        ("| event on Kubernetes |", valid("kubernetes: 3")),
        (
            "| event in a service |",
            valid("database: 3\nload_balancers: 2\ncache: on\ndependency: on\nzones: [east, west]"),
        ),
    ] {
        let table = manual.split(heading).nth(1).unwrap().split("\n\n").next().unwrap().replace("\\|", "｜");
        let cells = table.lines().filter_map(|row| row.split('|').nth(1));
        let events = cells.flat_map(|cell| cell.split('`').skip(1).step_by(2));
        let actions =
            events.flat_map(|event| read_event(event, &scenario).unwrap_or_else(|error| panic!("{event}: {error:?}")));
        documented.extend(actions.map(|action| std::mem::discriminant(&action)));
    }
    for (_, actions) in Action::listed(Menu { zones: 2, shards: 1, ..Menu::of(Target::Master) }) {
        assert!(documented.contains(&std::mem::discriminant(&actions[0])), "{:?} is not in the table", actions[0]);
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_built_in_scenario_is_read_back_also_with_each_product() {
    for (index, preset) in presets().iter().enumerate() {
        let scenario = valid(preset.json);
        let text = assert_round_trip(&scenario);
        assert!(
            ["node:", "system:", "\nservice:", "ingress:", "geography:"].iter().all(|json| !text.contains(json)),
            "{text}"
        );
        // The sample has a different product for each scenario.
        for product in products().iter().cycle().skip(index).take(sample_or(1, products().len())) {
            let mut document = product.preset().over(&to_value(&scenario));
            document["product"] = product.name.as_str().into();
            // Not every scenario's events apply to every product.
            if parse(&document.to_string()).is_err() {
                document["faults"] = json!({});
            }
            if let Ok(changed) = parse(&document.to_string()) {
                assert_round_trip(&changed);
            }
        }
    }
}

#[test]
fn a_service_without_a_database_keeps_the_words_of_a_product() {
    assert_round_trip(&Scenario { product: Some("nginx".to_owned()), ..built_in("kubernetes") });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_typical_deployment_is_written_as_its_product_and_its_nodes() {
    for product in products() {
        for nodes in product.node_range() {
            let text = assert_round_trip(&valid(&product.deployment(nodes).unwrap().to_string()));
            assert_eq!(
                text.lines().skip(1).collect::<Vec<_>>(),
                [format!("  product: {}", product.name), format!("  nodes: {nodes}")]
            );
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn odd_names_and_titles_are_read_back() {
    const PIECES: &str = "no|1|null|~|a|B|M1|master|leader|etcd|for|to|disk|5x|jitter|the|:|: |#| #|-|- |\
                          ,|，|：|[|]|{|}|'|\"|“|\\|*|&|!|%|@|`|?|>|\
                          ->|<<|---| |\u{3000}|\u{a0}|\n|\t|\u{7f}|\u{85}|\u{2028}|\u{feff}|\u{ffff}|库|😀|off|0.5|【";
    let pieces: Vec<&str> = PIECES.split('|').chain(["|"]).collect();
    let bases = [built_in("failsafe"), valid(FAILSAFE), built_in("split-brain"), built_in("pool-crash")];
    let mut named = 0;
    for seed in seeds(100) {
        let mut rng = Rng::keyed(seed, Domain::Step, 0, 0);
        let mut scenario = bases[rng.below(4) as usize].clone();
        let layout = scenario.layout();
        let machines: Vec<Target> = layout.parts().iter().map(|(machine, _)| Target::of(&layout, *machine)).collect();
        let word = |rng: &mut Rng| {
            (0..=rng.below(3)).map(|_| pieces[rng.below(pieces.len() as u64) as usize]).collect::<String>()
        };
        (scenario.title.en, scenario.title.zh, scenario.story.en) = (word(&mut rng), word(&mut rng), word(&mut rng));
        for index in 0..4 {
            let mut changed = scenario.clone();
            let on = machines[if seed % 2 == 0 { index } else { rng.below(machines.len() as u64) as usize }];
            changed.machines.names.retain(|named| named.on != on);
            changed.machines.names.push(NameOf { on, name: word(&mut rng), added: false });
            changed.network.zones = vec![vec![on]];
            changed.faults.scheduled.push(Scheduled::at(9, Action::Slow { on, permille: 5_000 }));
            changed
                .faults
                .scheduled
                .push(Scheduled::at(9, Action::Cut { from: Target::ClientGroup(0), to: on, both_ways: true }));
            if changed.validate().is_ok() {
                (scenario, named) = (changed, named + 1);
            }
        }
        assert_round_trip(&scenario);
    }
    assert!(named > 120, "only {named} names were valid");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_damaged_text_never_panics_and_its_mistake_has_a_line() {
    const INSERTED: [&str; 12] = [":", "：", " ", "\n", "-", "[", "\"", "9", " for 5s", "|", "99999999999h", "秒"];
    let texts = [FAILSAFE.to_owned(), to_yaml(&valid(include_str!("../../../../../tests/data/everything.json")))];
    for seed in seeds(300) {
        let mut rng = Rng::keyed(seed, Domain::Step, 0, 0);
        let mut chars: Vec<char> = texts[usize::from(seed % 4 == 0)].chars().collect();
        for _ in 0..=rng.below(2) {
            let at = rng.below(chars.len() as u64 - 4) as usize;
            chars.splice(at..at + rng.below(4) as usize, INSERTED.get(rng.below(16) as usize).unwrap_or(&"").chars());
        }
        let text = String::from_iter(chars);
        match read(&text) {
            Ok(scenario) => assert_eq!(scenario.validate(), Ok(()), "seed {seed}: {text}"),
            Err(error) => assert!((1..=text.lines().count()).contains(&error.line()), "seed {seed}: {text}\n{error:?}"),
        }
    }
}

#[test]
fn thousands_of_unknown_names_are_refused_with_the_first_ones() {
    for (start, entry) in [
        ("", "n#: x"),
        ("names:", "  n#: x"),
        ("machines:\n  down:", "    - n#"),
        ("zones: 2\nlatency:", "  n#-m: 5ms"),
    ] {
        let lines: Vec<_> = (0..20_000).map(|number| entry.replace('#', &number.to_string())).collect();
        let error = read(&format!("database: 3\n{start}\n{}", lines.join("\n"))).unwrap_err();
        assert!(error.mistakes.len() <= 20 && error.line() <= 4, "{start} {error:?}");
    }
}

#[test]
fn an_event_may_be_in_quotes_as_a_whole() {
    for event in ["5s: kill A", "5s..8s: kill B", "10s: freeze A for 5s", "5s：kill A", r#"on promotion: say "Now: B""#]
    {
        let expected = read(&format!("events:\n  - {event}")).unwrap();
        for quoted in [format!("events: ['{event}']"), format!("events:\n  - '{event}'"), format!("events: '{event}'")]
        {
            assert_eq!(read(&quoted).unwrap(), expected, "{quoted}");
        }
    }
    assert_eq!(read("events: [\"5s: kill A\",\n  \"6s: kil B\"]").unwrap_err().line(), 2);
}
