//! The caption, the timeline, "Why?", "What if", the inspector and the menus tell what happens in a service's tiers and zones.

use ha_lab_engine::event_chain::{self, CauseKind};
use ha_lab_engine::explain::{Condition, Explanation, Incident, WaitPhase, conditions_at};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Scenario, Target, parse, preset, to_value};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::{Event, MachineId, SimTime};
use ha_lab_systems::ha::note::Note;
use ha_lab_systems::ha::service;
use ha_lab_text::playback::explain::explanation;
use ha_lab_text::{Lang, Names};
use ha_lab_view::families::service::tier_facts::{MachineFacts, tier_rows};
use ha_lab_view::forms::actions;
use ha_lab_view::inspector::log_folding::fold;
use ha_lab_view::inspector::state_diagram::State;
use ha_lab_view::inspector::state_machine::StateMachine;
use ha_lab_view::playback::narration::Narration;

use crate::why::why;
use ha_lab_view::results::compare::Suggestions;
use ha_lab_view::timeline::marks::MarkWriter;
use serde_json::{Value, json};

const LB: Target = Target::LoadBalancer(0);

fn built_in(name: &str) -> Scenario {
    parse(preset(name).expect("a built-in scenario").json).expect("it is valid")
}

/// Returns `web-service` without scheduled faults, with these top-level fields replaced.
fn web_service(changes: &Value) -> Scenario {
    let mut document = to_value(&built_in("web-service"));
    document["faults"] = json!({});
    for (field, value) in changes.as_object().expect("an object") {
        document[field] = value.clone();
    }
    parse(&document.to_string()).unwrap_or_else(|problems| panic!("{problems}"))
}

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

fn played(scenario: Scenario, ms: u64) -> Player {
    let mut player = Player::new(scenario);
    player.seek(at(ms));
    player
}

/// Returns a run in which `action` has just happened, at 3 s.
fn after(scenario: Scenario, action: Action) -> Player {
    let mut player = played(scenario, 3_000);
    player.act(action).expect("the action applies");
    player
}

fn names(player: &Player) -> Names {
    Names::in_scenario(player.scenario(), player.world().config())
}

fn machine(player: &Player, target: Target) -> MachineId {
    player.run().resolve(target).expect("the machine exists")
}

/// Plays until a time, and returns each caption on the way.
fn captions(player: &mut Player, until_ms: u64) -> Vec<String> {
    let mut captions = Vec::new();
    for ms in (player.now().us() / 1_000..=until_ms).step_by(100) {
        player.seek(at(ms));
        captions.push(Narration::of(player).caption.text(Lang::En, &names(player)));
    }
    captions.dedup();
    captions
}

#[track_caller]
fn assert_in_order(texts: &[String], parts: &[&str]) {
    let mut rest = texts.iter();
    for part in parts {
        assert!(rest.any(|text| text.contains(part)), "“{part}” is missing or out of order: {texts:#?}");
    }
}

fn marks(player: &Player) -> Vec<String> {
    let names = names(player);
    let marks = MarkWriter::new(Lang::En, &names, player.run().layout()).marks(
        player.key_events().iter(),
        SimTime::ZERO,
        std::iter::empty(),
    );
    marks.iter().map(|mark| mark.labels(Lang::En)[0].clone()).collect()
}

/// Whether the causes of the last matching note lead back to an action of the user.
fn leads_to_the_action(player: &Player, matches: fn(&Note) -> bool) -> bool {
    let last =
        player.key_events().iter().rfind(|record| matches!(&record.event, Event::Note { note, .. } if matches(note)));
    event_chain::chain(player, last.expect("the note").order).last().is_some_and(|cause| cause.how == CauseKind::ByHand)
}

#[test]
fn the_virtual_ip_moves_after_a_load_balancer_fails() {
    for action in [Action::MachineCrash { on: LB }, Action::ServiceCrash { on: LB }] {
        let mut player = after(web_service(&json!({ "ingress": { "keepalived": {} } })), action);
        assert_in_order(
            &captions(&mut player, 10_000),
            &["Nobody answers at the virtual IP", "has moved to lb-2. The service is up again"],
        );
        assert_eq!(marks(&player)[1..], ["VIP → lb-2"]);
        let phases = player.metrics_recorder().outages()[0].phases;
        assert!(phases.detect_us > phases.redirect_us && phases.redirect_us > 0 && phases.repair_us == 0, "{phases:?}");
        assert!(why(&player).contains("the VRRP timeout"), "{}", why(&player));
        assert!(leads_to_the_action(&player, |note| matches!(note, Note::Service(service::Note::UsesFront { .. }))));
    }
}

#[test]
fn a_virtual_ip_that_was_held_twice_can_leave_a_stale_arp_entry() {
    let scenario = web_service(&json!({ "ingress": { "keepalived": {} } }));
    let is_stale =
        |player: &Player| conditions_at(player).iter().any(|condition| matches!(condition, Condition::StaleArp(..)));
    let mut player = after(scenario, Action::Cut { from: LB, to: Target::LoadBalancer(1), both_ways: true });
    assert_in_order(&captions(&mut player, 13_000), &["lb-1 and lb-2 both hold the virtual IP. The service is up."]);
    // It depends on whose advertisement comes first.
    let healed = |ms| {
        let mut healed = player.clone();
        healed.seek(at(ms));
        healed.act(Action::Heal).expect("a link is cut");
        healed.seek(at(ms + 4_000));
        healed
    };
    let mut stale = (13_000..14_000).step_by(200).map(healed).find(is_stale).expect("a stale entry");
    assert_in_order(
        &captions(&mut stale, 18_000),
        &["a stale ARP entry still sends clients to lb-2. No request succeeds."],
    );
    assert!(why(&stale).contains("ARP"), "{}", why(&stale));
    assert_eq!(Incident::at_playhead(&stale, None).unwrap().waits(&stale)[0].0, WaitPhase::StaleArp);
}

#[test]
fn a_lost_app_server_or_cache_is_not_blamed_on_the_database() {
    let mut player = after(web_service(&json!({})), Action::MachineCrash { on: Target::App(2) });
    let seen = captions(&mut player, 16_000);
    assert_in_order(&seen, &["still sends requests to app-3, but app-3 is down", "app-3 is out of rotation"]);
    assert!(seen.iter().all(|caption| !caption.contains("master")), "{seen:#?}");

    let mut player = after(web_service(&json!({})), Action::MachineCrash { on: Target::Cache(0) });
    assert_in_order(
        &captions(&mut player, 6_000),
        &["cache-1 is down. Without cache-1, more reads go to the database."],
    );
}

#[test]
fn clients_of_a_lost_zone_wait_for_the_dns_ttl() {
    let zones = json!([
        [LB, Target::App(0), Target::Node(0)],
        [Target::LoadBalancer(1), Target::App(1), Target::App(2), Target::Node(1), Target::Node(2)]
    ]);
    let mut network = to_value(&web_service(&json!({})))["network"].clone();
    (network["zones"], network["geography"]) = (zones, json!({}));
    let scenario = web_service(
        &json!({ "network": network, "ingress": { "dns": { "steering": "failover", "ttl_us": 60_000_000 } } }),
    );

    let mut player = after(scenario.clone(), Action::ZoneDown { zone: 0 });
    assert_in_order(
        &captions(&mut player, 14_000),
        &["Zone 1 is down. DNS still sends clients to lb-1", "until the TTL expires"],
    );
    assert_eq!(marks(&player), ["Zone 1 down", "B promoted"]);
    assert!(
        why(&player).contains("until the TTL expires") && why(&player).ends_with("cut the power of zone 1."),
        "{}",
        why(&player)
    );
    let setting = crate::advice::settings(&player).remove(0);
    assert_eq!((setting.name, setting.value.as_str()), ("DNS TTL", "1 min"));
    assert!(leads_to_the_action(&player, |note| matches!(note, Note::Health { up: false, .. })));

    let mut player = after(scenario, Action::CutZones { between: (0, 1) });
    player.act(Action::MoveTraffic { zone: Some(1) }).expect("there is an ingress");
    assert_in_order(&captions(&mut player, 7_000), &["zone 1 and zone 2 is cut, and zone 1 has no majority"]);
    assert_eq!(marks(&player)[..2], ["Zone link cut", "Traffic moved"]);
}

/// The first of each pair, a time in the overload, its caption, and the setting that cures it.
const OVERLOADS: [(&str, u64, &str, &str); 4] = [
    (
        "retry-storm",
        22_000,
        "The database has failed over, but retries keep the app servers overloaded.",
        "/database/circuit_breaker",
    ),
    ("cache-stampede", 22_000, "Cache misses overload the database", "/cache/coalesce"),
    ("slow-dependency", 22_000, "Slow calls to the dependency tie up", "/dependency/call/bulkhead"),
    ("traffic-spike", 20_000, "Requests arrive faster than the app servers can serve them.", "/app/nodes"),
];

#[test]
fn each_overload_is_named_steadily_and_its_cure_is_suggested() {
    for (name, from_ms, caption, cure) in OVERLOADS {
        let mut player = played(built_in(name), from_ms);
        let until_ms = from_ms + 4_500;
        let seen = captions(&mut player, until_ms);
        assert!(seen.iter().all(|seen| seen.starts_with(caption)), "{name}: {seen:#?}");
        let setting = crate::advice::settings(&player).remove(0);
        assert!(setting.pointer.ends_with(cure), "{name}: {}", why(&player));
        assert_eq!(Suggestions::of(&player, None, Lang::En).behind_outage[0].0, setting.alternative, "{name}");
        let availability =
            |player: &Player| player.metrics_recorder().run_availability(player.now()).expect("measured").fraction();
        assert!(availability(&played(setting.alternative.scenario, until_ms)) > availability(&player), "{name}");
    }
}

#[test]
fn protection_and_fallbacks_are_reported() {
    let mut player = played(built_in("traffic-spike-limited"), 13_000);
    assert_eq!(
        captions(&mut player, 18_000),
        ["The rate limit at the load balancer rejects the excess requests. Some requests fail."]
    );

    let mut player = played(built_in("slow-dependency-bulkhead"), 13_000);
    assert_in_order(
        &captions(&mut player, 18_000),
        &["A bulkhead limits the calls to the dependency. Some answers leave out"],
    );
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let in_chart: u64 = recorder.traffic(now).iter().map(|bucket| bucket.fallbacks).sum();
    assert!(in_chart > 0 && in_chart == player.metrics().fallbacks, "{in_chart}");
    assert!(
        ha_lab_view::results::status::fallback_share(&player)
            .is_some_and(|share| (0.1..0.5).contains(&share.fraction()))
    );
}

#[test]
fn a_breaker_goes_through_its_states_and_gets_two_marks() {
    let mut player = played(built_in("retry-storm-breaker"), 9_000);
    let app = machine(&player, Target::App(0));
    let mut states = Vec::new();
    for ms in (9_000..16_000).step_by(10) {
        player.seek(at(ms));
        let StateMachine { diagram, here, last, .. } =
            StateMachine::of(&player, &names(&player), app, 352.0).expect("a breaker");
        assert!(last.is_none_or(
            |step| Some(step.1) == here && diagram.arrows.iter().any(|arrow| (arrow.from, arrow.to) == step)
        ));
        states.extend(here);
    }
    states.dedup();
    assert!(
        states.starts_with(&[State::Closed, State::Open, State::HalfOpen]) && states.ends_with(&[State::Closed]),
        "{states:?}"
    );
    assert_eq!(marks(&player), ["A crashed", "Breaker open", "B promoted", "Breaker closed"]);

    let rows = fold(player.key_events().iter().rev(), None, usize::MAX);
    assert!(rows.len() < player.key_events().len());
    assert_eq!(rows.iter().map(|(_, more)| 1 + more).sum::<usize>(), player.key_events().len());
}

#[test]
fn the_inspector_and_the_table_show_each_tier() {
    let player = played(web_service(&json!({ "ingress": { "keepalived": {} } })), 3_000);
    let facts = |target| MachineFacts::of(&player, machine(&player, target), &names(&player), Lang::En);
    assert!(facts(LB).own.contains(&("VRRP state", "MASTER".into())));
    assert_eq!(facts(LB).backends.iter().map(|[name, ..]| name).collect::<Vec<_>>(), ["app-1", "app-2", "app-3"]);
    assert!(facts(Target::App(0)).own.contains(&("Writes to", "A".into())));
    assert!(facts(Target::Cache(0)).own.iter().any(|(name, value)| *name == "Hit rate" && value.ends_with('%')));
    let rows = tier_rows(&player, Lang::En);
    assert!(rows.len() == 4 && rows.iter().all(|row| !row.has_errors && row.values[0] != "0"), "{rows:?}");
    let said = explanation(Lang::En, &Explanation::of(&player), true, &names(&player));
    assert!(said[0].contains("The app servers use A"), "{said:?}");
}

#[test]
fn menus_offer_only_the_actions_that_apply() {
    let offered = |player: &Player, target| {
        let buttons = actions::on_machine(player.world().config(), machine(player, target), Lang::En);
        buttons.iter().map(|button| button.label.name).collect::<Vec<_>>()
    };
    let player = played(web_service(&json!({ "ingress": { "keepalived": {} } })), 1_000);
    for (action, on_balancer, on_app, on_node) in [
        ("Kill only the service", true, false, false),
        ("Drain", false, true, false),
        ("Gray failure", false, true, true),
        ("Destroy the disk", false, false, true),
    ] {
        let found = [LB, Target::App(0), Target::Node(0)].map(|target| offered(&player, target).contains(&action));
        assert_eq!(found, [on_balancer, on_app, on_node], "{action}");
    }
    for (id, _) in player.world().machines() {
        for (name, action) in actions::shortcuts(player.world(), id, Lang::En) {
            assert_eq!(player.can(&action), Ok(()), "{name}");
        }
    }
    let on_system = |name| {
        let player = Player::new(built_in(name));
        let buttons = actions::on_system(
            player.world().config(),
            player.scenario().network.zones.len(),
            &names(&player),
            Lang::En,
        );
        ["Cut the zone link", "Move the traffic"].map(|action| buttons.iter().any(|button| button.label.name == action))
    };
    assert_eq!([on_system("two-zones"), on_system("crash")], [[true; 2], [false; 2]]);
}

#[test]
fn seeking_undo_and_links_reproduce_a_service_exactly() {
    let state = |player: &Player| (player.hash(), player.metrics_recorder().clone(), Narration::of(player));
    let mut player = after(web_service(&json!({})), Action::MachineCrash { on: Target::Cache(0) });
    player.seek(at(29_000));
    player.act(Action::MachineCrash { on: Target::Master }).expect("the master runs");
    player.seek(at(36_000));
    let first = state(&player);
    player.seek(at(40_000));
    player.seek(at(36_000));
    assert!(state(&player) == first, "from the checkpoint at 30 s");
    player.undo();
    assert_ne!(player.hash(), first.0);
    player.redo();
    assert!(state(&player) == first, "after undo and redo");
    let (mut again, now) =
        Snapshot::from_link(&Snapshot::of(&player).to_link()).expect("a valid link").session.resume();
    again.seek(now);
    assert!(state(&again) == first, "from a link");
}

#[test]
fn a_node_that_is_added_during_a_partition_is_not_blamed_for_it() {
    let yaml = "events: [1s: partition A | B C P1 clients, 9s: add_node_beside C]";
    let mut player = played(ha_lab_engine::scenario::read(yaml).unwrap(), 12_000);
    assert!(why(&player).contains("with A on one side"), "{}", why(&player));
    let partitions = |player: &Player| marks(player).iter().filter(|mark| *mark == "Partition").count();
    assert_eq!(partitions(&player), 1);
    player.act(Action::Partition { groups: vec![vec![Target::Node(0)], vec![Target::Node(3)]] }).unwrap();
    assert_eq!(partitions(&player), 2);
}
