//! Checks every table against the scenario format, and the mapping of the settings that combine.

use serde_json::json;

use super::super::timings::{set, timings};
use super::super::{parse, to_text};
use super::*;

type Given<'a> = &'a [(&'a str, &'a str)];

fn typical(product: &Product) -> Value {
    product.deployment(product.typical_nodes()).unwrap()
}

fn apply(name: &str, given: Given<'_>) -> Result<Applied, Box<SettingError>> {
    let product = product(name).unwrap();
    product.apply(&typical(product), given)
}

/// Returns a field of a typical deployment with these settings.
fn field(name: &str, given: Given<'_>, path: &str) -> Value {
    let document = apply(name, given).unwrap().document;
    parse(&to_text(&document)).unwrap();
    ha_lab_typed::Path::of(path).get(&document).cloned().unwrap_or_default()
}

fn problem(name: &str, given: Given<'_>) -> SettingProblem {
    apply(name, given).unwrap_err().problem
}

#[test]
fn the_presets_match_the_golden_file() {
    let golden: Vec<Value> = serde_json::from_str(include_str!("golden_presets.json")).unwrap();
    for golden in golden {
        let timing = timings().iter().find(|timing| golden["name"] == timing.name).unwrap();
        assert_eq!(timing.settings, golden["settings"], "{}", timing.name);
        assert_eq!(timing.balancer.as_ref(), golden.get("balancer"), "{}", timing.name);
        assert!(golden["of"] == timing.of && golden["complete"] == timing.complete, "{}", timing.name);
    }
}

#[test]
fn every_file_is_listed_and_no_name_is_ambiguous() {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../assets/products")).unwrap();
    assert_eq!(folder.count(), products().len());
    for table in products() {
        for name in table.aliases.iter().chain([&table.name]) {
            assert_eq!(product(&name.to_uppercase()).unwrap().name, table.name);
        }
        for setting in &table.settings {
            for name in setting.aliases.iter().chain([&setting.name]) {
                assert_eq!(table.setting(name).unwrap().name, setting.name);
            }
            assert!(!setting.help.en.is_empty() && !setting.help.zh.is_empty() && !setting.source.en.is_empty());
        }
        assert!(table.not_modelled.iter().all(|name| table.setting(name).is_none()), "{}", table.name);
        assert!(table.fixed.keys().all(|name| table.not_modelled.contains(name)), "{}", table.name);
    }
}

#[test]
fn every_deployment_is_valid_and_has_the_defaults() {
    for product in products() {
        let range = product.node_range();
        assert!(product.deployment(range.start() - 1).is_none() && product.deployment(range.end() + 1).is_none());
        for nodes in range {
            let document = product.deployment(nodes).unwrap();
            let scenario = parse(&to_text(&document)).unwrap_or_else(|problems| panic!("{}: {problems}", product.name));
            let layout = scenario.config(1).layout;
            assert_eq!((layout.data.len(), scenario.product.as_ref()), (nodes, Some(&product.name)));
            assert!(product.describes(&document) && product.read(&document).iter().all(|reading| reading.is_default));
        }
    }
}

/// Returns settings that meet a setting's condition.
fn condition(setting: &Setting) -> Vec<(&str, &str)> {
    match setting.needs.as_deref() {
        Some("synchronous_mode ≠ off") => vec![("synchronous_mode", "on")],
        Some("maxconn ≠ 0") => vec![("maxconn", "10")],
        Some("limit_req ≠ 0") => vec![("limit_req", "10")],
        Some("min-replicas-to-write ≠ 0") => vec![("min-replicas-to-write", "1")],
        needs => needs.and_then(|needs| needs.split_once(" = ")).into_iter().collect(),
    }
}

/// Returns other values than the current one. Numbers go both ways, because a rule may forbid one.
fn other_values(reading: &Reading<'_>) -> Vec<String> {
    let setting = reading.setting;
    let all = match &setting.unit {
        // The other levels differ only with synchronous replicas.
        _ if setting.name == "synchronous_commit" => vec!["off".to_owned(), "remote_apply".to_owned()],
        _ if setting.name == "repl-backlog-size" => vec![setting.format(&1_048_576.into())],
        Unit::BufferLimit => vec![setting.format(&json!([4_096, 2_048, 60]))],
        Unit::Flag => vec!["true".to_owned(), "false".to_owned()],
        Unit::OneOf(choices) => choices.clone(),
        Unit::SavePoints => vec!["\"\"".to_owned(), "5 1 60 100".to_owned()],
        Unit::PerNode => vec!["3 1 2".to_owned()],
        Unit::Nodes => vec!["B".to_owned()],
        // Suspicions are processed every 15 s, so a small change has no effect.
        _ if setting.name == "group_replication_member_expel_timeout" => vec!["30s".to_owned()],
        // Only a difference between the nodes matters.
        _ if setting.name == "auth_group" => vec!["[0, 1, 1]".to_owned()],
        _ if setting.name == "retry-on" => {
            vec!["conn-failure empty-response".to_owned(), "all-retryable-errors".to_owned()]
        }
        Unit::SomeOf(_) => {
            ["off", "error", "error timeout http_500 http_502 http_503 http_504 non_idempotent"].map(Into::into).into()
        }
        Unit::Signed => vec!["-20".to_owned(), "20".to_owned()],
        // A single try is the same as `proxy_next_upstream off`.
        _ if setting.name == "proxy_next_upstream_tries" => vec!["2".to_owned()],
        unit => {
            let (now, (min, max)) = (setting.read(&reading.text).unwrap().as_u64().unwrap(), setting.limits().unwrap());
            let step = unit.time().map_or(1, |(_, unit_us)| unit_us);
            let step = if now > 20 * step { now / 2 } else { step };
            let numbers =
                [now + step, now.saturating_sub(step)].into_iter().filter(|other| (min..=max).contains(other));
            numbers.map(|number| setting.format(&number.into())).collect()
        }
    };
    all.into_iter().filter(|text| *text != reading.text).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_setting_changes_the_system_and_reads_back_the_same() {
    for product in products() {
        for setting in &product.settings {
            let name = setting.name.as_str();
            let start = match name {
                "on-marked-down" => product.preset().over(&json!({ "version": 1 })),
                _ => product.apply(&typical(product), &condition(setting)).unwrap().document,
            };
            let read =
                |document| product.read(document).into_iter().find(|reading| reading.setting == setting).unwrap();
            let changed: Vec<(String, Value)> = other_values(&read(&start))
                .into_iter()
                .filter_map(|text| match product.apply(&start, &[(name, &text)]) {
                    Ok(applied) => Some((text, applied.document)),
                    Err(error) if matches!(error.problem, SettingProblem::Rule { .. }) => None,
                    Err(error) => panic!("{error:?}"),
                })
                .collect();
            assert!(!changed.is_empty(), "{name}");
            for (text, document) in &changed {
                let config = |document| {
                    parse(&to_text(document)).unwrap_or_else(|problems| panic!("{name}: {problems}")).config(1)
                };
                assert_ne!(config(document), config(&start), "{name}: {text}");
                assert_eq!(read(document).text, *text, "{name}");
                if name != "on-marked-down" {
                    let listed = product.changed_settings(document);
                    let given: Vec<_> = listed.iter().map(|(name, text)| (*name, text.as_str())).collect();
                    assert_eq!(config(&apply(&product.name, &given).unwrap().document), config(document), "{name}");
                }
            }
        }
    }
}

#[test]
fn a_value_at_a_limit_is_valid_or_rejected_by_name() {
    for product in products() {
        let document = typical(product);
        for setting in &product.settings {
            for limit in setting.limits().into_iter().flat_map(<[u64; 2]>::from) {
                let text = setting.format(&limit.into());
                let given = [condition(setting), vec![(&setting.name, &text)]].concat();
                match product.apply(&document, &given) {
                    Ok(applied) => assert_eq!(parse(&to_text(&applied.document)).err(), None, "{given:?}"),
                    Err(error) => assert!(matches!(error.problem, SettingProblem::Rule { .. }), "{error:?}"),
                }
            }
        }
    }
}

#[test]
fn patroni_lowers_the_timeouts_that_were_not_given() {
    let adjusted = |given| apply("patroni", given).unwrap().adjusted;
    let pair = |name: &str, text: &str| (name.to_owned(), text.to_owned());
    assert_eq!(adjusted(&[("ttl", "25")]), [pair("loop_wait", "5s")]);
    assert_eq!(adjusted(&[("ttl", "20s")]), [pair("loop_wait", "1s"), pair("retry_timeout", "9s")]);
    assert_eq!(adjusted(&[("loop_wait", "20"), ("ttl", "40")]), []);
    let error = apply("patroni", &[("failsafe_mode", "on"), ("ttl", "20"), ("loop_wait", "10")]).unwrap_err();
    let values = vec![pair("ttl", "20s"), pair("loop_wait", "10s"), pair("retry_timeout", "10s")];
    assert_eq!(error.problem, SettingProblem::Rule { rule: "loop_wait + 2 × retry_timeout ≤ ttl".into(), values });
    assert_eq!(error.index, 2);
}

#[test]
fn combined_settings_reach_their_fields() {
    let etcd = [("--election-timeout", "2500"), ("heartbeat_interval", "0.2s")];
    let ticks = json!({ "tick_us": 200_000, "election_ticks": 12, "heartbeat_ticks": 1 });
    assert_eq!(field("etcd", &etcd, "system.cluster.manager.etcd.timing.ticks"), ticks);
    assert_eq!(apply("etcd", &etcd).unwrap().adjusted, [("election-timeout".into(), "2400ms".into())]);

    let vrrp = [("advert_int", "2"), ("priority", "128"), ("preempt_delay", "10")];
    assert_eq!(field("keepalived", &vrrp, "system.master_standby.decision.alone.canvass_us"), 500_000);
    assert_eq!(field("keepalived", &vrrp, "system.master_standby.failback_after_us"), 16_500_000);

    let check = json!({ "interval_us": 500_000, "timeout_us": 500_000, "fall": 2, "rise": 4, "deep": false });
    assert_eq!(
        field("haproxy", &[("inter", "500"), ("fall", "2"), ("rise", "4")], "system.pool.balancer.check"),
        check
    );
    assert_eq!(
        field("haproxy", &[("timeout check", "2s"), ("inter", "5s")], "system.pool.balancer.check.timeout_us"),
        2_000_000
    );

    assert_eq!(field("corosync", &[("token", "10000")], "system.master_standby.decision.alone.canvass_us"), 12_000_000);
    let lag = "system.master_standby.decision.manager.agent.maximum_lag_on_failover";
    assert_eq!(field("patroni", &[("maximum_lag_on_failover", "16MB")], lag), 2_048);
    let all_replicas = [("synchronous_mode", "true"), ("synchronous_node_count", "2")];
    assert_eq!(field("patroni", &all_replicas, "system.master_standby.replication.mode"), "sync");
}

#[test]
fn a_setting_without_effect_is_rejected() {
    assert_eq!(problem("patroni", &[("use_pg_rewind", "true")]), SettingProblem::NotModelled);
    assert_eq!(problem("haproxy", &[("on-marked-down", "shutdown-sessions")]), SettingProblem::NotApplicable);
    let strict = problem("patroni", &[("synchronous_mode_strict", "true")]);
    assert_eq!(strict, SettingProblem::Needs("synchronous_mode ≠ off".into()));
    assert!(apply("patroni", &[("synchronous_mode_strict", "false")]).is_ok(), "the default is true of the simulation");
    assert!(matches!(problem("redis", &[("sentinels", "1")]), SettingProblem::Rule { .. }));
}

#[test]
fn a_mistake_comes_with_its_fix() {
    let closest = |name| match problem("patroni", &[(name, "1")]) {
        SettingProblem::Unknown { closest, .. } => closest,
        other => panic!("{other:?}"),
    };
    assert_eq!(
        ["loop_wiat", "failsafe", "colour"].map(closest),
        [Some("loop_wait".into()), Some("failsafe_mode".into()), None]
    );
    assert_eq!(
        problem("patroni", &[("ttl", "10")]),
        SettingProblem::OutOfRange { min: "20s".into(), max: "3600s".into() }
    );
    for text in ["", "soon", "-30", "30 parsecs", "1e30"] {
        assert_eq!(problem("patroni", &[("ttl", text)]), SettingProblem::Invalid(Unit::Seconds), "{text}");
    }
    assert!(matches!(problem("patroni", &[("ttl", "1,500")]), SettingProblem::Ambiguous(_)));
}

#[test]
fn settings_follow_a_preset_into_another_system_and_leave_the_rest_alone() {
    let patroni = set(&typical(product("patroni").unwrap()), "system.master_standby.replication.mode", "sync".into());
    let etcd = product("etcd").unwrap();
    let changed = etcd.apply(&patroni, &[("election-timeout", "2s")]).unwrap().document;
    let ticks = "system.master_standby.decision.manager.ensemble.etcd.timing.ticks.election_ticks";
    assert_eq!(changed, set(&patroni, ticks, 20.into()));
    let changed = product("haproxy").unwrap().apply(&patroni, &[("inter", "1s")]).unwrap().document;
    assert_eq!(changed, set(&patroni, "router.proxy.check_us", 1_000_000.into()));
    assert!(!etcd.describes(&patroni));
}

/// A service whose other parts have settings of the same names as its tiers' products.
fn service() -> Value {
    json!({ "version": 1, "router": { "proxy": {} }, "service": { "load_balancers": { "balancers": 3 } }, "ingress": { "dns": {} } })
}

#[test]
fn every_setting_of_a_tier_changes_only_that_tier_and_reads_back_the_same() {
    let scenario = |document: &Value| parse(&to_text(document)).unwrap_or_else(|problems| panic!("{problems}"));
    for table in products().iter().filter_map(Product::in_service) {
        let installed = table.install(&service());
        assert_eq!((service_products(&installed), table.changed_settings(&installed)), (vec![table], Vec::new()));
        assert_eq!(scenario(&installed).config(1).layout.service.load_balancers.len(), 3);
        for setting in table.settings.iter().filter(|setting| setting.name != "on-marked-down") {
            let start = table.apply(&installed, &condition(setting)).unwrap().document;
            let read =
                |document: &Value| table.read(document).into_iter().find(|reading| reading.setting == setting).unwrap();
            for text in other_values(&read(&start)) {
                let changed = table.apply(&start, &[(&setting.name, &text)]).unwrap().document;
                let (before, after) = (scenario(&start), scenario(&changed));
                assert!(
                    before != after && (before.system, before.router) == (after.system, after.router),
                    "{}",
                    setting.name
                );
                assert_eq!(read(&changed).text, text, "{}", setting.name);
                let listed = table.changed_settings(&changed);
                let given: Vec<_> = listed.iter().map(|(name, text)| (*name, text.as_str())).collect();
                assert_eq!(
                    scenario(&table.apply(&installed, &given).unwrap().document),
                    scenario(&changed),
                    "{given:?}"
                );
            }
        }
    }
}

#[test]
fn a_preset_replaces_the_tier_that_its_product_can_be() {
    let over = |name, document: &Value| product(name).unwrap().preset().over(document);
    let scenario = |document: &Value| parse(&to_text(document)).unwrap();
    let haproxy = over("haproxy", &service());
    assert_eq!(scenario(&over("haproxy", &over("nginx", &haproxy))), scenario(&haproxy), "nothing of nginx is left");
    assert_eq!(haproxy["router"], service()["router"]);
    let pair = set(&service(), "ingress.keepalived.advert_us", 5_000_000.into());
    let defaults = set(&service(), "ingress.keepalived", json!({}));
    let (changed, defaults) = (scenario(&over("keepalived", &pair)), scenario(&defaults));
    assert_eq!((changed.ingress, changed.system), (defaults.ingress, defaults.system));
}

#[test]
fn words_and_negative_numbers_are_read_as_people_type_them() {
    let typed = [("proxy_next_upstream", "http_502, timeout error invalid_header")];
    let in_effect = "error timeout http_500 http_502 http_503 http_504";
    assert_eq!(apply("nginx", &typed).unwrap().adjusted, [("proxy_next_upstream".into(), in_effect.into())]);
    assert!(matches!(problem("nginx", &[("proxy_next_upstream", "error timout")]), SettingProblem::Invalid(_)));
    assert!(matches!(problem("nginx", &[("backup", "3")]), SettingProblem::Rule { .. }));

    let keepalived = product("keepalived").unwrap().in_service().unwrap();
    let weight = |text| keepalived.apply(&keepalived.install(&service()), &[("weight", text)]);
    assert_eq!(weight("−20").unwrap().document["ingress"]["keepalived"]["track_script"]["weight"], -20);
    assert_eq!(
        weight("-300").unwrap_err().problem,
        SettingProblem::OutOfRange { min: "-253".into(), max: "253".into() }
    );
    assert_eq!(
        keepalived.apply(&service(), &[("advert_int", "2")]).unwrap_err().problem,
        SettingProblem::NotApplicable
    );
}
