//! Links on the command line: `halab` reproduces the same run as the page.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target, parse, preset};
use ha_lab_engine::snapshot::Snapshot;
use ha_lab_sim::SimTime;
use ha_lab_test_support::cli::{halab, prints, refuses};
use serde_json::Value;

use super::file;

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&prints(arguments)).expect("JSON")
}

#[test]
fn a_link_leads_to_the_same_run() {
    let address = prints(&["link", "crash", "--at", "12.5s", "--seed", "7", "--page", "http://127.0.0.1:8080/"]);
    let address = address.trim_end();
    let payload = address.strip_prefix("http://127.0.0.1:8080/#m=").expect("an address");
    let snapshot = Snapshot::from_link(payload).expect("a link");
    assert_eq!((snapshot.session.seed, snapshot.session.now.us()), (7, 12_500_000));
    // As a URL, as the payload alone, and in a file.
    let path = file("link-of-a-moment.txt", &format!("{address}\n"));
    for link in [address, payload, &path] {
        let run = json(&["run", link, "--json"]);
        assert_eq!((&run["seed"], &run["until_us"]), (&7.into(), &12_500_000.into()));
        assert_eq!(run["trace_hash"], format!("{:016x}", snapshot.hash.expect("the link has a hash")));
        assert!(prints(&["check", link]).ends_with("is a valid moment: 00:12.500 of “The master crashes”.\n"));
    }
    let plain = json(&["run", "crash", "--seed", "7", "--until", "12.5s", "--json"]);
    assert_eq!(json(&["run", payload, "--json"])["trace_hash"], plain["trace_hash"], "the link has no manual actions");
}

#[test]
fn manual_actions_are_replayed() {
    let mut player = Player::with_seed(parse(preset("crash").expect("a built-in scenario").json).expect("valid"), 42);
    player.seek(SimTime::from_us(4_000_000));
    player.act(Action::Freeze { on: Target::Standby }).expect("there is a standby to freeze");
    player.seek(SimTime::from_us(12_500_000));
    let snapshot = Snapshot::of(&player);
    let link = snapshot.to_link();
    let run = json(&["run", &link, "--json"]);
    assert_eq!(run["trace_hash"], format!("{:016x}", player.hash()));
    assert_eq!(prints(&["link", &link]).trim_end(), format!("#m={link}"));
    // A study converts the link to a scenario with the same seed and actions.
    assert_eq!(json(&["study", &link, "--runs", "1", "--json"])["seed"], 42);
}

#[test]
fn a_link_from_another_release_is_detected() {
    let snapshot = Snapshot::from_link(include_str!("../data/link.txt")).expect("a link");
    let path = file("other-release.json", &Snapshot { hash: Some(1), ..snapshot }.to_text());
    let output = halab(&["check", &path]);
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8(output.stdout).unwrap().contains("  differs  Another release made the link"));
}

#[test]
fn an_invalid_link_is_rejected_with_the_reason() {
    let truncated = "http://127.0.0.1:8080/#m=1.Rc3NCoAgEATgd5nzHkrqkK8iEktuF";
    let error = refuses(&["run", truncated]);
    assert!(error.contains("the link is not a valid moment.\nfound \"http"), "{error}");
    assert!(
        error.contains("expected a whole link, as it was copied: a part of this one is missing or changed"),
        "{error}"
    );
    let newer = file("newer-moment.json", r#"{"moment": 3, "at": 0}"#);
    assert!(refuses(&["check", &newer]).contains("\nfound 3; expected at most 1: a newer release of the lab"));
    let lesson = file("no-moment.json", r#"{"lesson": 1, "steps": []}"#);
    assert!(refuses(&["run", &lesson]).contains("is a lesson, which has several moments: 'halab check' plays them."));
}
