//! Snapshots round-trip and stay short, and invalid input is reported.

use ha_lab_sim::SimTime;

use super::*;
use crate::scenario::Action;

fn at(ms: u64) -> SimTime {
    SimTime::from_us(ms * 1_000)
}

#[test]
fn every_ready_scenario_at_its_end_is_a_few_words() {
    for preset in presets() {
        let scenario = parse(preset.json).expect("valid");
        let session =
            Session { seed: scenario.seed, now: at(20_000), scenario, actions: Vec::new(), undone: Vec::new() };
        let moment = Snapshot { session, hash: Some(7), shown: ViewState::default() };
        let text = moment.to_text();
        assert!(text.len() < 150, "{}: {text}", preset.name);
        assert_eq!(Snapshot::from_text(&text), Ok(moment), "{}", preset.name);
    }
}

/// A custom system with thirty actions still fits in a URL that any program can handle.
#[test]
fn what_was_changed_and_done_goes_along() {
    let mut scenario = parse(preset("crash").expect("there is one").json).expect("valid");
    scenario.clients.sites = 3;
    let mut player = Player::with_seed(scenario, 99);
    for second in 1..=30_u32 {
        player.seek(at(u64::from(second) * 1_037));
        let on = Target::Node((second % 3) as u8);
        let action = match second % 3 {
            0 => Action::Slow { on, permille: 2_000 + second },
            1 => Action::ClockRate { on, ppb: 10_000 * i64::from(second) },
            _ => Action::Delay { between: (on, Target::Site(2)), latency_us: 1_000 * second, jitter_us: 0 },
        };
        player.act(action).expect("possible");
    }
    player.undo();
    player.seek(at(40_000));
    let shown = ViewState { lang: Some("zh".into()), select: Some(Target::Node(1)), ..ViewState::default() };
    let moment = Snapshot { shown, ..Snapshot::of(&player) };
    let link = moment.to_link();
    assert!(link.len() < 1_000, "{} letters", link.len());
    let read = Snapshot::from_link(&link).expect("it is one");
    assert_eq!(read, moment);
    let (mut again, now) = read.session.resume();
    again.seek(now);
    assert_eq!(Some(again.hash()), moment.hash, "the same actions lead to the same trace");
}

/// The fixture is a link made by an earlier release.
#[test]
fn a_link_of_the_first_release_that_had_links_opens() {
    let moment = Snapshot::from_link(include_str!("../../../../tests/data/link.txt")).expect("it is one");
    assert_eq!((moment.session.seed, moment.session.now, moment.session.actions.len()), (42, at(12_500), 2));
}

#[test]
fn what_is_no_moment_says_why() {
    for damaged in ["", "{", "[]", "7", r#"{"at": 1}"#, r#"{"moment": "1"}"#] {
        assert_eq!(Snapshot::from_text(damaged), Err(SnapshotError::Damaged), "{damaged}");
    }
    assert_eq!(Snapshot::from_text(r#"{"moment": 2}"#), Err(SnapshotError::Newer(2)));
    let unknown = Snapshot::from_text(r#"{"moment": 1, "of": "nothing", "at": 0}"#);
    assert_eq!(unknown, Err(SnapshotError::Unknown("nothing".into())));
    let late = Snapshot::from_text(r#"{"moment": 1, "of": "crash", "at": 0, "did": [[5, "dance"]]}"#);
    assert!(matches!(late, Err(SnapshotError::Session(_))), "{late:?}");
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
fn a_text_that_swells_is_not_unpacked() {
    use base64::Engine as _;
    let bomb = miniz_oxide::deflate::compress_to_vec(&vec![b' '; 40 * MAX_BYTES], 10);
    let word = format!("1.{}", base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(bomb));
    assert_eq!(Snapshot::from_link(&word), Err(SnapshotError::Damaged));
}

#[test]
fn a_file_is_called_after_what_it_holds() {
    let mut scenario = parse(preset("split-brain").expect("there is one").json).expect("valid");
    assert_eq!(file_name(&scenario), "split-brain");
    scenario.title.en = "Two sites: what if / the link dies?".into();
    assert_eq!(file_name(&scenario), "two-sites-what-if-the-link-dies");
    scenario.title = crate::scenario::Text { en: String::new(), zh: "双活机房".into() };
    assert_eq!(file_name(&scenario), "双活机房");
    assert_eq!(file_name(&Scenario { title: crate::scenario::Text::default(), ..scenario }), "own-system");
}

/// A comparison is a snapshot with a second scenario.
#[test]
fn a_link_keeps_what_is_watched_beside_its_moment() {
    let one = parse(preset("async-loss").expect("there is one").json).expect("valid");
    let mut document = to_value(&one);
    document["system"]["master_standby"]["replication"]["mode"] = json!("sync");
    document["system"]["master_standby"]["standbys"] = json!(3);
    let changed = parse(&document.to_string()).expect("valid");
    let ready = parse(preset("crash").expect("there is one").json).expect("valid");
    let only = vec![(at(9_000), Action::MachineCrash { on: Target::Node(3) })];
    let moment = Snapshot::of(&Player::new(one.clone()));
    for (scenario, only) in [(changed, only), (ready, Vec::new()), (one.clone(), Vec::new())] {
        let beside = ComparedRun { scenario, only };
        let link = moment.to_link_beside(&PresetDiff::of(&one), &beside);
        assert!(link.len() < 400, "{} letters", link.len());
        assert_eq!(ComparedRun::from_link(&link), Ok(Some(beside)));
        // A reader that doesn't support comparisons still opens the snapshot.
        assert_eq!(Snapshot::from_link(&link), Ok(moment.clone()));
    }
    assert_eq!(ComparedRun::from_link(&moment.to_link()), Ok(None));
}
