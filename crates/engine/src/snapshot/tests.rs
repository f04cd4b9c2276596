//! Snapshots round-trip and stay short, and invalid input is reported.

use ha_lab_sim::SimTime;

use super::*;
use crate::scenario::{Action, parse, presets};

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

#[test]
fn a_snapshot_of_a_built_in_scenario_is_short() {
    for preset in presets() {
        let scenario = parse(preset.json).expect("valid");
        let session =
            Session { seed: scenario.seed, now: at(20_000), scenario, actions: Vec::new(), undone: Vec::new() };
        let snapshot = Snapshot { session, hash: Some(7), shown: ViewState::default() };
        let text = snapshot.to_text();
        assert!(text.len() < 150, "{}: {text}", preset.name);
        assert_eq!(Snapshot::from_text(&text), Ok(snapshot), "{}", preset.name);
    }
}

/// A custom system with thirty actions still fits in a URL that any program can handle.
#[test]
fn a_link_keeps_changed_settings_and_user_actions() {
    let mut scenario = parse(preset("crash").expect("a built-in scenario").json).expect("valid");
    scenario.clients.client_groups = 3;
    let mut player = Player::with_seed(scenario, 99);
    for second in 1..=30_u32 {
        player.seek(at(u64::from(second) * 1_037));
        let on = Target::Node((second % 3) as u8);
        let action = match second % 3 {
            0 => Action::Slow { on, permille: 2_000 + second },
            1 => Action::ClockRate { on, ppb: 10_000 * i64::from(second) },
            _ => Action::Delay { between: (on, Target::ClientGroup(2)), latency_us: 1_000 * second, jitter_us: 0 },
        };
        player.act(action).expect("possible");
    }
    player.undo();
    player.seek(at(40_000));
    let view_state = ViewState { lang: Some("zh".into()), select: Some(Target::Node(1)), ..ViewState::default() };
    let snapshot = Snapshot { shown: view_state, ..Snapshot::of(&player) };
    let link = snapshot.to_link();
    assert!(link.len() < 1_000, "{} characters", link.len());
    let read = Snapshot::from_link(&link).expect("a valid link");
    assert_eq!(read, snapshot);
    let (mut again, now) = read.session.resume();
    again.seek(now);
    assert_eq!(Some(again.hash()), snapshot.hash, "the same actions lead to the same trace");
}

/// The fixture is a link made by an earlier release.
#[test]
fn a_link_of_an_older_release_opens() {
    let snapshot = Snapshot::from_link(include_str!("../../../../tests/data/link.txt")).expect("a valid link");
    assert_eq!((snapshot.session.seed, snapshot.session.now, snapshot.session.actions.len()), (42, at(12_500), 2));
}

#[test]
fn an_invalid_snapshot_is_rejected_with_the_reason() {
    for damaged in ["", "{", "[]", "7", r#"{"at": 1}"#, r#"{"moment": "1"}"#] {
        assert_eq!(Snapshot::from_text(damaged), Err(SnapshotError::Damaged), "{damaged}");
    }
    assert_eq!(Snapshot::from_text(r#"{"moment": 2}"#), Err(SnapshotError::Newer(2)));
    let unknown = Snapshot::from_text(r#"{"moment": 1, "of": "nothing", "at": 0}"#);
    assert_eq!(unknown, Err(SnapshotError::Unknown("nothing".into())));
    let unknown_action = Snapshot::from_text(r#"{"moment": 1, "of": "crash", "at": 0, "did": [[5, "dance"]]}"#);
    assert!(matches!(unknown_action, Err(SnapshotError::Session(_))), "{unknown_action:?}");
    assert_eq!(Snapshot::from_text(&" ".repeat(MAX_BYTES + 1)), Err(SnapshotError::TooLong));
    let deep = format!(r#"{{"moment": 1, "but": {}"#, "[".repeat(100_000));
    assert_eq!(Snapshot::from_text(&deep), Err(SnapshotError::Damaged));
    for cut in ["", "1.", "1.abc", "nonsense", "1.eyJ"] {
        assert_eq!(Snapshot::from_link(cut), Err(SnapshotError::Damaged), "{cut}");
    }
    assert_eq!(Snapshot::from_link("2.abc"), Err(SnapshotError::Newer(2)));
}

/// A thousand-character link can decompress to a thousand times its size.
#[test]
fn a_decompression_bomb_is_rejected() {
    use base64::Engine as _;
    let bomb = miniz_oxide::deflate::compress_to_vec(&vec![b' '; 40 * MAX_BYTES], 10);
    let link = format!("1.{}", base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(bomb));
    assert_eq!(Snapshot::from_link(&link), Err(SnapshotError::Damaged));
}

#[test]
fn a_file_is_named_after_its_scenario() {
    let mut scenario = parse(preset("split-brain").expect("a built-in scenario").json).expect("valid");
    assert_eq!(file_name(&scenario), "split-brain");
    scenario.title.en = "Two sites: what if / the link dies?".into();
    assert_eq!(file_name(&scenario), "two-sites-what-if-the-link-dies");
    scenario.title = crate::scenario::Text { en: String::new(), zh: "双活机房".into() };
    assert_eq!(file_name(&scenario), "双活机房");
    assert_eq!(file_name(&Scenario { title: crate::scenario::Text::default(), ..scenario }), "own-system");
}

/// A comparison is a snapshot with a second scenario.
#[test]
fn a_link_keeps_the_compared_run() {
    let base = parse(preset("async-loss").expect("a built-in scenario").json).expect("valid");
    let mut document = to_value(&base);
    document["system"]["master_standby"]["replication"]["mode"] = json!("sync");
    document["system"]["master_standby"]["standbys"] = json!(3);
    let changed = parse(&document.to_string()).expect("valid");
    let built_in = parse(preset("crash").expect("a built-in scenario").json).expect("valid");
    let only = vec![(at(9_000), Action::MachineCrash { on: Target::Node(3) })];
    let snapshot = Snapshot::of(&Player::new(base.clone()));
    for (scenario, only) in [(changed, only), (built_in, Vec::new()), (base.clone(), Vec::new())] {
        let compared = ComparedRun { scenario, only };
        let link = snapshot.to_link_beside(&PresetDiff::of(&base), &compared);
        assert!(link.len() < 400, "{} characters", link.len());
        assert_eq!(ComparedRun::from_link(&link), Ok(Some(compared)));
        // A reader that doesn't support comparisons still opens the snapshot.
        assert_eq!(Snapshot::from_link(&link), Ok(snapshot.clone()));
    }
    assert_eq!(ComparedRun::from_link(&snapshot.to_link()), Ok(None));
}

#[test]
fn a_link_opens_with_the_punctuation_that_follows_it() {
    let snapshot = Snapshot::of(&Player::new(Scenario::default()));
    for end in [".", ")", "%20", "。", "). See you"] {
        assert_eq!(Snapshot::from_link(&format!("#m={}{end}", snapshot.to_link())).as_ref(), Ok(&snapshot), "{end}");
    }
}

#[test]
fn a_link_has_no_option_that_has_its_default() {
    let scenario = crate::scenario::read("load_balancers: 2\napp: 3\ndatabase: {type: cluster}").unwrap();
    let snapshot = Snapshot::of(&Player::new(scenario));
    let text = snapshot.to_text();
    assert!(["circuit_breaker", "arbiters", "bulkhead"].iter().all(|word| !text.contains(word)), "{text}");
    assert_eq!(Snapshot::from_text(&text), Ok(snapshot));
}
