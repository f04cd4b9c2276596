//! Checks that every option has a field, and that every offered value is valid.

use std::collections::BTreeSet;

use ha_lab_engine::scenario::{
    Action, Cluster, Distribution, MasterStandby, Pool, Problem, RandomFaults, Recurring, Scenario, SingleNode, Target,
    parse, presets_with_clients,
};
use ha_lab_test_support::sampling::sample_every;

use super::*;

/// Collects the pointers of all values that are neither objects nor lists.
fn leaves(value: &Value, at: &str, found: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            fields.iter().for_each(|(name, inner)| leaves(inner, &format!("{at}/{name}"), found));
        }
        Value::Array(items) => {
            items.iter().enumerate().for_each(|(index, inner)| leaves(inner, &format!("{at}/{index}"), found));
        }
        _ => {
            found.insert(at.to_owned());
        }
    }
}

#[test]
fn every_system_has_a_name() {
    for (system, lang) in Setup::all().iter().flat_map(|system| Lang::ALL.map(|lang| (system, lang))) {
        assert!(!system_label(system, lang).name.is_empty(), "{system:?}: add a label and a help text");
    }
}

/// Returns the fields of all tabs.
fn all_fields(document: &Value) -> Vec<Field> {
    Page::ALL.iter().flat_map(|page| fields(document, *page, Lang::En)).collect()
}

/// Whether a field shows the leaf: directly, as a machine in a set, or as part of a choice such as `{"node": 1}`.
fn is_shown(document: &Value, leaf: &str, fields: &[Field]) -> bool {
    let parent = leaf.rsplit_once('/').map_or("", |(parent, _)| parent);
    let is_one_of = |choices: &[Choice], value: &Value| choices.iter().any(|choice| choice.contents == *value);
    fields.iter().any(|field| match &field.control {
        Control::Item(_) => false,
        _ if field.pointer == leaf => true,
        Control::Set(choices, _) => {
            leaf.strip_prefix(&field.pointer).is_some_and(|rest| rest.starts_with('/'))
                && document
                    .pointer(&field.pointer)
                    .and_then(Value::as_array)
                    .is_some_and(|set| set.iter().all(|member| is_one_of(choices, member)))
        }
        Control::Choice(choices) if field.pointer == parent => {
            let value = &document.pointer(parent).unwrap();
            (value.is_array() || value.as_object().is_some_and(|fields| fields.len() == 1)) && is_one_of(choices, value)
        }
        _ => false,
    })
}

/// Returns the leaves that no field shows.
fn hidden(document: &Value) -> Vec<String> {
    let mut expected = BTreeSet::new();
    leaves(document, "", &mut expected);
    let fields = all_fields(document);
    expected.remove("/version");
    // The product has a menu of its own, above the fields.
    expected.remove("/product");
    if document.pointer("/system/cluster/manager/zookeeper").is_none() {
        // The election recipe requires ZooKeeper's znodes.
        expected.remove("/system/cluster/data/workers/election");
    }
    expected.into_iter().filter(|leaf| !is_shown(document, leaf, &fields)).collect()
}

/// Returns the test documents that use every option, and the built-in scenarios.
fn test_documents() -> impl Iterator<Item = (&'static str, Value)> {
    let everything = [
        ("everything", include_str!("../../../../../tests/data/everything.json")),
        ("cluster", include_str!("../../../../../tests/data/cluster.json")),
        ("pool", include_str!("../../../../../tests/data/pool.json")),
    ];
    let all = everything.into_iter().chain(presets_with_clients().iter().map(|preset| (preset.name, preset.json)));
    all.map(|(name, text)| (name, to_value(&parse(text).unwrap_or_else(|problems| panic!("{name}: {problems}")))))
}

/// JVM options apply only to ZooKeeper, a TTL only to DNS, and announcements only to a virtual IP.
fn is_offered(document: &Value, leaf: &str) -> bool {
    let ensembles = ["/system/cluster/manager/zookeeper", "/system/master_standby/decision/manager/ensemble/zookeeper"];
    let for_database = ["/router/proxy", "/service/app/connections", "/service/app/database", "/service/app/fallbacks"];
    // While these are off, only the systems that can have them offer them.
    let of_some_systems = [
        "/ingress",
        "/service",
        "/acknowledge_early",
        "/arbiters",
        "/apply/write_us",
        "/log_writes",
        "/monitor",
        "/sync_interval_writes",
        "/passive_check",
        "/balancer/product",
        "/skip_dependency",
    ];
    let is_off = |leaf| document.pointer(leaf).is_some_and(|value| value.is_null() || *value == false || *value == 0);
    match leaf {
        _ if of_some_systems.iter().any(|end| leaf.ends_with(end)) && is_off(leaf) => false,
        "/system/master_standby/apply/workers" => !is_off("/system/master_standby/apply/write_us"),
        _ if leaf.starts_with("/machines/jvm") => ensembles.iter().any(|path| document.pointer(path).is_some()),
        // The button Data shows and hides the logs.
        "/ingress/global_balancer/ttl_us" | "/view/logs" => false,
        // Only the text and the lesson editor have these.
        _ if ["/view/cards", "/view/control", "/view/links", "/view/sequence"].contains(&leaf) => false,
        "/network/geography" => document["network"]["zones"] != json!([]),
        _ if let Some(persistence) = leaf.strip_suffix("/appendfsync") => {
            document.pointer(&format!("{persistence}/appendonly")) == Some(&Value::Bool(true))
        }
        _ if for_database.iter().any(|root| leaf.starts_with(root)) => variant(&document["system"]) != "stateless",
        // A budget offers only the limit that it has.
        _ if leaf.contains("/disruption_budget/") => document.pointer(leaf) != Some(&Value::Null),
        _ if leaf.ends_with("/announce_again_us") => document["router"] == "vip",
        _ => true,
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_value_of_every_built_in_scenario_has_a_field() {
    let mut missing = Vec::new();
    for (name, document) in test_documents() {
        // A balancer replaces the router, and balancing strategies apply only to local reads.
        let mut hidden = hidden(&document);
        let has_balancers = !ha_lab_engine::scenario::parse_lenient(&document).layout().balancers.is_empty();
        hidden.retain(|leaf| !(has_balancers && leaf.starts_with("/router")));
        let spread = ["/workers/strategy", "/workers/ejection"];
        let local = document.pointer("/system/cluster/reads") == Some(&json!("local"));
        hidden.retain(|leaf| local || !spread.iter().any(|end| leaf.ends_with(end)));
        let ruled_out = ["/backup", "/fencing/lease", "/fencing/stonith", "/failback_after_us"];
        let decision = document.pointer("/system/master_standby/decision");
        let managed = decision.is_some_and(|decision| decision.get("manager").or(decision.get("sentinels")).is_some());
        hidden.retain(|leaf| !(managed && ruled_out.iter().any(|end| leaf.ends_with(end))));
        hidden.retain(|leaf| is_offered(&document, leaf));
        missing.extend(hidden.iter().map(|leaf| format!("{name}: {leaf}")));
    }
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_field_shows_its_value() {
    for (name, document) in test_documents() {
        for field in all_fields(&document) {
            let value = document.pointer(&field.pointer).unwrap();
            let fits = match &field.control {
                Control::Number(unit) => unit.read(&unit.show(value)) == *value,
                Control::Flag => value.is_boolean(),
                Control::Text(_) => value.is_string(),
                Control::Choice(choices) => chosen(choices, value).is_some(),
                Control::Set(choices, _) => {
                    let holds =
                        |member: &Value| choices.iter().filter(|choice| choice.contents == *member).count() == 1;
                    value.as_array().unwrap().iter().all(holds)
                }
                Control::Present(_) | Control::List(_) | Control::Item(_) => true,
            };
            assert!(fits, "{name}: {} shows another value than {value}", field.pointer);
            assert!(
                !matches!(&field.control, Control::Item(item) if item.title.is_empty()),
                "{name}: {}",
                field.pointer
            );
        }
    }
}

#[test]
fn every_option_has_a_field() {
    let mut scenario = Scenario::default();
    let Setup::MasterStandby(setup) = &mut scenario.system else { panic!("the default scenario has standbys") };
    setup.fencing.lease = Some(Lease::default());
    setup.fencing.stonith = Some(Stonith::default());
    setup.backup = Some(Backup::default());
    setup.failback_after_us = Some(1);
    scenario.faults.random.push(RandomFaults::default());
    scenario.faults.recurring.push(recurring_fault());
    let mut single = Scenario { system: Setup::SingleNode(SingleNode::default()), ..Scenario::default() };
    single.router = Router::Dns(Dns::default());
    let mut pool = Pool::default();
    pool.balancer.ejection = Some(ha_lab_engine::scenario::Ejection::default());
    pool.worker.warm_up = Some(ha_lab_engine::scenario::WarmUp::default());
    let mut pool = Scenario { system: Setup::Pool(pool), ..Scenario::default() };
    pool.clients.retry_budget = Some(RetryBudget::default());
    let mut pool = to_value(&pool);
    pool.as_object_mut().unwrap().remove("router"); // it has a balancer
    let mut weighted = pool.clone();
    weighted["system"]["pool"]["balancer"]["strategy"] = json!("weighted");
    weighted["system"]["pool"]["balancer"]["weights"] = json!([2, 1, 1]);
    let through_the_log = Cluster { data: ha_lab_engine::scenario::DataPath::ThroughTheLog, ..Cluster::default() };
    let mut ensemble = to_value(&Scenario { system: Setup::Cluster(through_the_log), ..Scenario::default() });
    ensemble["system"]["cluster"]["cold_start"] = json!(true);
    ensemble["system"]["cluster"]["logs"] = json!([3, 2, 1]);
    let documents = [to_value(&scenario), to_value(&single), pool, weighted, ensemble];
    for document in documents.into_iter().chain(clusters()) {
        let mut missing = hidden(&document);
        // Options that conflict with a manager's lease are not offered.
        let ruled_out = ["/backup", "/fencing/lease", "/fencing/stonith", "/failback_after_us"];
        let managed = document.pointer("/system/master_standby/decision/manager").is_some();
        missing.retain(|pointer| !(managed && ruled_out.iter().any(|end| pointer.ends_with(end))));
        missing.retain(|pointer| is_offered(&document, pointer));
        assert!(missing.is_empty(), "{missing:?}");
    }
}

/// Switches on everything that is optional in a service, through the form alone.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_option_of_a_service_has_a_field() {
    for ingress in 1..=3 {
        let mut draft = Draft::of(&Scenario::default());
        draft.set("/network/zones", json!([[{ "node": 0 }], []]));
        let is_part_of_service = |pointer: &str| {
            ["/service", "/ingress", "/clients", "/network/geography"].iter().any(|root| pointer.starts_with(root))
        };
        let next_switch = |draft: &Draft| {
            all_fields(draft.document()).into_iter().find_map(|field| {
                let value = draft.document().pointer(&field.pointer)?;
                let is_off = is_part_of_service(&field.pointer) && (value.is_null() || *value == json!([]));
                match field.control {
                    Control::Present(on) if is_off => Some((field.pointer, on)),
                    Control::List(Some(item)) if is_off => Some((field.pointer, json!([item]))),
                    Control::Choice(choices) if is_off => {
                        Some((field.pointer, choices[ingress.min(choices.len() - 1)].contents.clone()))
                    }
                    _ => None,
                }
            })
        };
        while let Some((pointer, value)) = next_switch(&draft) {
            draft.set(&pointer, value);
            assert_eq!(draft.problems, [], "{pointer}");
        }
        let scenario = draft.scenario().unwrap();
        let dependency = scenario.service.as_ref().and_then(|service| service.dependency).unwrap();
        assert!(scenario.ingress.is_some() && dependency.call.bulkhead.is_some());
        let document = to_value(&scenario);
        let mut missing = hidden(&document);
        missing.retain(|pointer| is_offered(&document, pointer));
        assert!(missing.is_empty(), "{missing:?}");
        assert!(all_fields(&document).iter().all(|field| !field.label.name.is_empty()));
    }
}

#[test]
fn a_zone_keeps_its_name_when_another_is_removed() {
    let mut draft = Draft::of(&Scenario::default());
    draft.set("/network/zones", json!([[{ "node": 0 }], [{ "node": 1 }]]));
    draft.set("/network/geography", json!({ "zones": [{ "name": "east" }, { "name": "west" }] }));
    draft.set("/network/zones", json!([[{ "node": 1 }]]));
    draft.set("/network/zones", json!([[{ "node": 1 }], []]));
    let zones = draft.scenario().unwrap().network.geography.unwrap().zones;
    assert_eq!(zones.iter().map(|zone| zone.name.as_str()).collect::<Vec<_>>(), ["west", ""]);
}

fn recurring_fault() -> Recurring {
    let action = Action::Slow { on: Target::Node(1), permille: 3_000 };
    Recurring { action, mttf_us: 1_000_000, mttr_us: 1_000_000, distribution: Distribution::Fixed }
}

#[test]
fn only_reversible_actions_are_offered_as_recurring() {
    let mut scenario = Scenario::default();
    scenario.faults.recurring.push(recurring_fault());
    for field in all_fields(&to_value(&scenario)) {
        let (true, Control::Choice(kinds)) = (field.pointer == "/faults/recurring/0/do", &field.control) else {
            continue;
        };
        let action = |kind: &Choice| serde_json::from_value::<Action>(kind.contents.clone()).expect("an action");
        assert!(kinds.len() > 12 && kinds.iter().all(|kind| action(kind).undo().is_some()));
        return;
    }
    panic!("the action has a field");
}

/// Returns a master under a manager's lease, and workers under etcd and ZooKeeper.
fn clusters() -> Vec<Value> {
    use ha_lab_engine::scenario::{Decision, Manager, ManagerLease, Zookeeper};
    let etcd = Cluster::default();
    let zookeeper = Cluster { manager: Manager::Zookeeper(Zookeeper::default()), ..Cluster::default() };
    let decision = Decision::Manager(ManagerLease::default());
    let pair = Setup::MasterStandby(MasterStandby { decision, ..MasterStandby::default() });
    let document_with = |system| to_value(&Scenario { system, ..Scenario::default() });
    let mut all =
        vec![document_with(pair), document_with(Setup::Cluster(etcd)), document_with(Setup::Cluster(zookeeper))];
    for cluster in &mut all[1..] {
        cluster.as_object_mut().unwrap().remove("router"); // it has balancers
        cluster["system"]["cluster"]["reads"] = json!("local"); // enables the balancing options
    }
    all
}

/// Returns the document's errors after replacing the value at `pointer`.
fn problems_with(document: &Value, pointer: &str, contents: Value) -> Vec<Problem> {
    let mut draft = document.clone();
    *draft.pointer_mut(pointer).unwrap() = contents;
    parse(&draft.to_string()).map_or_else(|problems| problems.0, |_| Vec::new())
}

#[test]
fn every_choice_is_valid_on_its_own() {
    let pool = Scenario { system: Setup::Pool(Pool::default()), ..Scenario::default() };
    let documents: Vec<_> = [Scenario::default(), pool].iter().map(to_value).chain(clusters()).collect();
    for (document, page) in documents.iter().flat_map(|document| Page::ALL.iter().map(|page| (document.clone(), *page)))
    {
        for field in fields(&document, page, Lang::En) {
            let contents = match field.control {
                Control::Choice(choices) => choices.into_iter().map(|choice| choice.contents).collect(),
                Control::Present(contents) => vec![contents],
                _ => continue,
            };
            for contents in contents {
                let problems = problems_with(&document, &field.pointer, contents);
                assert!(problems.is_empty(), "{}: {problems:?}", field.pointer);
            }
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_choice_in_a_schedule_is_valid() {
    for (name, document) in sample_every(5, test_documents()) {
        let mut draft = document.clone();
        if draft["network"]["zones"] == json!([]) {
            let kind = if variant(&draft["system"]) == "stateless" { "kubernetes_node" } else { "node" };
            draft["network"]["zones"] = json!([[{ kind: 0 }]]);
        }
        for field in fields(&draft, Page::Schedule, Lang::En) {
            let Control::Choice(choices) = &field.control else { continue };
            for choice in choices {
                let problems = problems_with(&draft, &field.pointer, choice.contents.clone());
                // Choosing the machine at the other end of a link is the only expected error.
                let is_end =
                    ["/from", "/to", "/between/0", "/between/1"].iter().any(|end| field.pointer.ends_with(end));
                let is_same = |problem: &Problem| {
                    ["two different machines", "two different zones"].contains(&&*problem.expected.to_string())
                };
                let is_fine = problems.iter().all(|problem| is_end && is_same(problem));
                assert!(is_fine, "{name}: {} = {}: {problems:?}", field.pointer, choice.contents);
            }
        }
    }
}

#[test]
fn changing_an_action_keeps_its_target() {
    let mut document = to_value(&Scenario::default());
    document["faults"]["scheduled"] = json!([{ "at_us": 1_000_000, "do": { "freeze": { "on": { "node": 1 } } } }]);
    let choose = |document: &Value, tag: &str| {
        let shown = fields(document, Page::Schedule, Lang::En);
        let action_field = shown.iter().find(|field| field.pointer == "/faults/scheduled/0/do").unwrap();
        let Control::Choice(choices) = &action_field.control else { panic!("a choice") };
        choices.iter().find(|choice| variant(&choice.contents) == tag).unwrap().contents.clone()
    };
    assert_eq!(choose(&document, "gray"), json!({ "gray": { "on": { "node": 1 }, "hang": false } }));
    assert_eq!(choose(&document, "cut")["cut"]["from"], json!({ "node": 1 }));
    document["faults"]["scheduled"][0]["do"] = json!({ "freeze": { "on": { "site": 0 } } });
    assert_eq!(choose(&document, "gray")["gray"]["on"], json!("master"), "a client group can't have a gray failure");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn lists_grow_and_shrink_one_by_one() {
    for (name, document) in sample_every(5, test_documents()) {
        for list in all_fields(&document).iter().filter(|field| matches!(field.control, Control::List(_))) {
            let (at, longer) = change_list(&document, list).expect("no list is full");
            assert_eq!(at, list.pointer);
            assert_eq!(problems_with(&document, &at, longer.clone()), [], "{name}: {at}");
            let mut draft = document.clone();
            *draft.pointer_mut(&at).unwrap() = longer;
            let shown = all_fields(&draft);
            let index = document.pointer(&at).unwrap().as_array().unwrap().len();
            let item = format!("{at}/{index}");
            let is_item = |field: &&Field| field.pointer == item && matches!(field.control, Control::Item(_));
            let item = shown.iter().find(is_item).expect("the new item is shown");
            let (_, shorter) = change_list(&draft, item).unwrap();
            assert_eq!(document.pointer(&at).unwrap(), &shorter, "{name}: {at}");
        }
    }
}

#[test]
fn a_full_list_rejects_new_items() {
    let mut document = to_value(&Scenario::default());
    document["network"]["zones"] = json!([[], [], [], [], [], [], [], []]);
    let shown = fields(&document, Page::Machines, Lang::En);
    let list = shown.iter().find(|field| field.pointer == "/network/zones").unwrap();
    assert_eq!(list.control, Control::List(None));
    assert_eq!(change_list(&document, list), None);
}

#[test]
fn a_machine_belongs_to_one_zone_only() {
    let mut document = to_value(&Scenario::default());
    document["network"]["zones"] = json!([[{ "node": 0 }, { "node": 1 }], []]);
    let toggle = |document: &mut Value, zone: &str, name: &str| {
        let shown = fields(document, Page::Machines, Lang::En);
        let matches = |field: &&Field| field.pointer == zone && matches!(field.control, Control::Set(..));
        let field = shown.iter().find(matches).unwrap();
        let Control::Set(choices, _) = &field.control else { unreachable!() };
        let index = choices.iter().position(|choice| choice.name == name).unwrap();
        let (at, value) = toggled(document, field, index).unwrap();
        *document.pointer_mut(&at).unwrap() = value;
    };
    toggle(&mut document, "/network/zones/1", "A");
    assert_eq!(document["network"]["zones"], json!([[{ "node": 1 }], [{ "node": 0 }]]));
    toggle(&mut document, "/network/zones/1", "A");
    assert_eq!(document["network"]["zones"], json!([[{ "node": 1 }], []]));
    toggle(&mut document, "/machines/down", "B");
    assert_eq!(
        document["machines"]["down"],
        json!([{ "node": 1 }]),
        "zones and the initially down machines are independent"
    );
}

#[test]
fn a_removed_machine_is_still_shown_where_it_is_used() {
    let mut document = to_value(&Scenario::default());
    document["system"]["master_standby"]["standbys"] = json!(1);
    document["faults"]["scheduled"] = json!([{ "at_us": 1, "do": { "freeze": { "on": { "node": 2 } } } }]);
    document["network"]["zones"] = json!([[{ "node": 2 }]]);
    let all = all_fields(&document);
    let problems = parse(&document.to_string()).unwrap_err();
    assert_eq!(problems.0.len(), 2);
    for problem in &problems.0 {
        let field = &all[field_of(&all, &problem.path).unwrap_or_else(|| panic!("{}: at no field", problem.path))];
        let (Control::Choice(choices) | Control::Set(choices, _)) = &field.control else { panic!("{field:?}") };
        assert_eq!(choices.last().unwrap().name, "C (not in this system)");
    }
}

#[test]
fn an_error_is_shown_at_its_field() {
    let cases = [
        (json!([{ "at_us": -1, "do": "heal" }]), "/faults/scheduled/0/at_us"),
        (json!([{ "at_us": "soon", "do": "heal" }]), "/faults/scheduled/0/at_us"),
        (json!([{ "between_us": [2, 1], "do": "heal" }]), "/faults/scheduled/0/between_us/0"),
        (json!([{ "between_us": [1, "x"], "do": "heal" }]), "/faults/scheduled/0/between_us/1"),
        (
            json!([{ "at_us": 1, "do": { "slow": { "on": "master", "permille": 0 } } }]),
            "/faults/scheduled/0/do/slow/permille",
        ),
        (
            json!([{ "at_us": 1, "do": { "cut": { "from": "master", "to": "master", "both_ways": true } } }]),
            "/faults/scheduled/0/do/cut/to",
        ),
        (
            json!([{ "at_us": 1, "do": { "partition": { "groups": [["master"], []] } } }]),
            "/faults/scheduled/0/do/partition/groups",
        ),
        (json!([{ "at_us": 1, "do": { "restore_backup": { "on": "master" } } }]), "/faults/scheduled/0/do"),
    ];
    for (scheduled, expected) in cases {
        let mut document = to_value(&Scenario::default());
        document["faults"]["scheduled"] = scheduled;
        let problems = parse(&document.to_string()).unwrap_err();
        let shown = fields(&document, Page::Schedule, Lang::En);
        let found = field_of(&shown, &problems.0[0].path).map(|index| shown[index].pointer.as_str());
        assert_eq!(found, Some(expected), "{problems}");
    }
    // An error nested deep inside a choice belongs to the tab that shows its field.
    let document = to_value(&Scenario::default());
    assert_eq!(field_of(&fields(&document, Page::System, Lang::En), "system.master_standby.replication.mode"), None);
}

#[test]
fn numbers_are_read_as_they_are_shown() {
    for (unit, shown, stored) in
        [(Unit::Ms, "0.5", 500), (Unit::Seconds, "5", 5_000_000), (Unit::Ppm, "99.9", 999_000), (Unit::Count, "3", 3)]
    {
        assert_eq!(unit.read(shown), json!(stored));
        assert_eq!(unit.show(&json!(stored)), shown);
    }
    assert_eq!(Unit::Ms.read("soon"), json!("soon"));
    for (unit, text, stored, understood) in [
        (Unit::Ms, "1,5", 1_500, Some("1.5")),
        (Unit::Ms, "1.50", 1_500, None),
        (Unit::Ms, "30 s", 30_000_000, Some("30000")),
        (Unit::Seconds, "2 分钟", 120_000_000, Some("120")),
        (Unit::Count, "1e3", 1_000, None),
        (Unit::Count, "1,000", 1_000, Some("1000")),
        (Unit::Availability, "0.999", 999_000, Some("99.9")),
        (Unit::Availability, "0.5%", 5_000, None),
        (Unit::Ppm, "0.5", 5_000, None),
        (Unit::Times, "２.5×", 2_500, Some("2.5")),
    ] {
        assert_eq!(unit.read(text), json!(stored), "'{text}'");
        assert_eq!(unit.understood(text).as_deref(), understood, "'{text}'");
    }
    assert_eq!(Unit::Count.read("1.5"), json!("1.5"), "a count must be an integer");
    let message = Unit::Ms.not_read("1,500", Lang::En).unwrap();
    assert!(message.contains("1500") && message.contains("1.5"), "{message}");
    assert_eq!(Unit::Drift.show(&json!(-20_000)), "-0.02");
    assert_eq!(Unit::Seconds.between((0, 3_600_000_000), Lang::En), "a number from 0 to 3600 s");
    assert_eq!(Unit::Ppm.between((0, 1_000_000), Lang::Zh), "从 0 到 100% 的数字");
    assert_eq!(pointer("faults.random[0].mttf_us"), "/faults/random/0/mttf_us");
}
