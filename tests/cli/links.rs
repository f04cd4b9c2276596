//! Links on the command line: the page and `halab` mean the same moment.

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
    let word = address.strip_prefix("http://127.0.0.1:8080/#m=").expect("an address");
    let moment = Snapshot::from_link(word).expect("a link");
    assert_eq!((moment.session.seed, moment.session.now.us()), (7, 12_500_000));
    // As an address, as a word, and in a file.
    let path = file("link-of-a-moment.txt", &format!("{address}\n"));
    for link in [address, word, &path] {
        let run = json(&["run", link, "--json"]);
        assert_eq!((&run["seed"], &run["until_us"]), (&7.into(), &12_500_000.into()));
        assert_eq!(run["trace_hash"], format!("{:016x}", moment.hash.expect("it has one")));
        assert!(prints(&["check", link]).ends_with("is a valid moment: 00:12.500 of “The master crashes”.\n"));
    }
    let plain = json(&["run", "crash", "--seed", "7", "--until", "12.5s", "--json"]);
    assert_eq!(json(&["run", word, "--json"])["trace_hash"], plain["trace_hash"], "nothing was done by hand");
}

#[test]
fn what_was_done_by_hand_is_done_again() {
    let mut player = Player::with_seed(parse(preset("crash").expect("there is one").json).expect("valid"), 42);
    player.seek(SimTime::from_us(4_000_000));
    player.act(Action::Freeze { on: Target::Standby }).expect("possible");
    player.seek(SimTime::from_us(12_500_000));
    let moment = Snapshot::of(&player);
    let link = moment.to_link();
    let run = json(&["run", &link, "--json"]);
    assert_eq!(run["trace_hash"], format!("{:016x}", player.hash()));
    assert_eq!(prints(&["link", &link]).trim_end(), format!("#m={link}"));
    // Where many seeds are tried, it is a scenario in which the same things happen.
    assert_eq!(json(&["study", &link, "--runs", "1", "--json"])["seed"], 42);
}

#[test]
fn a_link_from_another_release_is_told_apart() {
    let moment = Snapshot::from_link(include_str!("../data/link.txt")).expect("a link");
    let path = file("other-release.json", &Snapshot { hash: Some(1), ..moment }.to_text());
    let output = halab(&["check", &path]);
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8(output.stdout).unwrap().contains("  differs  Another release made the link"));
}

#[test]
fn what_is_no_link_says_so() {
    let cut = "http://127.0.0.1:8080/#m=1.Rc3NCoAgEATgd5nzHkrqkK8iEktuF";
    let said = refuses(&["run", cut]);
    assert!(said.contains("the link is not a valid moment.\nfound \"http"), "{said}");
    assert!(
        said.contains("expected a whole link, as it was copied: a part of this one is missing or changed"),
        "{said}"
    );
    let newer = file("newer-moment.json", r#"{"moment": 3, "at": 0}"#);
    assert!(refuses(&["check", &newer]).contains("\nfound 3; expected at most 1: a newer release of the lab"));
    let lesson = file("no-moment.json", r#"{"lesson": 1, "steps": []}"#);
    assert!(refuses(&["run", &lesson]).contains("is a lesson, which has several moments: 'halab check' plays them."));
}
