//! Drill numbers, links, hand-ins and the files of kinds.

use ha_lab_drill::{Address, Diagnosis, Drill, GENERATOR, HandIn, Kind, LEVELS, Ticket, verify};
use ha_lab_engine::lesson::Student;
use ha_lab_engine::player::Session;
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::snapshot::{Snapshot, ViewState};
use ha_lab_sim::SimTime;
use ha_lab_test_support::is_updating;

use crate::with_orders;

const STORED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/data/drill-hand-in-1.json");

fn hand_in() -> HandIn {
    let ticket = Ticket::guided();
    let place = Drill::generate(&ticket).unwrap().places.remove(0);
    let mut shift = with_orders(&ticket, &[&format!("drain {place}"), "restart lb-2"]);
    shift.advance(15);
    shift.take_hint();
    shift.diagnose(Diagnosis { cause: "gray-failure".into(), place });
    HandIn::new(Student::new("Ada Lovelace", "2021007"), &shift.finish(Some("deep-checks")))
}

/// Returns a text of the scenario that a new option doesn't change.
fn as_in_a_link(scenario: &Scenario) -> String {
    let (actions, undone, now) = (Vec::new(), Vec::new(), SimTime::ZERO);
    let session = Session { seed: scenario.seed, scenario: scenario.clone(), actions, undone, now };
    Snapshot { session, hash: None, shown: ViewState::default() }.to_text()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_number_gives_the_same_drill_as_long_as_the_generator_has_this_version() {
    let mut hash = 0_u64;
    for (level, number) in LEVELS.into_iter().flat_map(|level| (1..=40).map(move |number| (level, number))) {
        let drill = Drill::generate(&Ticket::new(number, level)).unwrap();
        let scenarios = drill.preventions.iter().map(|(_, scenario)| scenario).chain([&drill.scenario]);
        let scenarios: String = scenarios.map(as_in_a_link).collect();
        let facts = format!("{} {:?} {:?} {scenarios}", drill.cause.id, drill.places, drill.response);
        hash = facts.bytes().fold(hash, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
    }
    assert_eq!(
        (GENERATOR, hash),
        (1, 6_577_561_365_633_365_399),
        "raise GENERATOR if the drills have changed, and update the hash"
    );
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_number_gives_the_same_drill_in_generator_2() {
    let mut hash = 0_u64;
    for (level, number) in LEVELS.into_iter().flat_map(|level| (1..=28).map(move |number| (level, number))) {
        let drill = Drill::generate(&Ticket::newest(number, level)).unwrap();
        let scenarios = drill.preventions.iter().map(|(_, scenario)| scenario).chain([&drill.scenario]);
        let scenarios: String = scenarios.map(as_in_a_link).collect();
        let response: Vec<String> = drill.response.iter().map(ToString::to_string).collect();
        let facts = format!("{} {:?} {response:?} {scenarios}", drill.cause.id, drill.places);
        hash = facts.bytes().fold(hash, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
    }
    assert_eq!(hash, 11_350_580_693_211_337_503, "a changed drill needs a new generator");
}

#[test]
fn a_class_can_get_one_cause_in_different_variants() {
    let assignment = Ticket::newest(77, 3);
    let own = |number: u32| assignment.for_student_with_same_cause(&Student::new("", &number.to_string()));
    let drills: Vec<Drill> = (1..=8).map(|number| Drill::generate(&own(number)).unwrap()).collect();
    assert!(drills.iter().all(|drill| drill.cause.id == assignment.built_in_kind().unwrap().name));
    assert!(drills.windows(2).all(|pair| pair[0].scenario != pair[1].scenario));
    let address = Address::SameCause(assignment);
    assert_eq!(Address::read(&address.fragment()), Ok(address));
}

#[test]
fn a_stored_hand_in_replays_to_its_score() {
    if is_updating() {
        std::fs::write(STORED, hand_in().to_json() + "\n").unwrap();
    }
    let document = serde_json::from_str(&std::fs::read_to_string(STORED).unwrap()).unwrap();
    assert_eq!(HandIn::from_value(&document).unwrap().unwrap().replay().unwrap().score().total(), 95);
}

/// Students have hand-ins like these, so never regenerate the file. Each line has a score and a hand-in.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn released_hand_ins_of_every_kind_and_level_keep_their_scores_or_are_flagged() {
    let (mut covered, mut flagged) = (Vec::new(), Vec::new());
    for line in include_str!("../../../../tests/data/drill-hand-ins-1.jsonl").lines() {
        let (score, document): (u32, serde_json::Value) = serde_json::from_str(line).unwrap();
        let (debrief, warning) = HandIn::from_value(&document).unwrap().unwrap().grade().expect(line);
        if warning.is_some() {
            flagged.push((debrief.drill.ticket.number, debrief.drill.ticket.level, score, debrief.score().total()));
        } else {
            assert_eq!(debrief.score().total(), score, "{line}");
        }
        covered.push((debrief.drill.cause.id, debrief.drill.ticket.level));
    }
    // The drill, the level and the two scores of those that are flagged.
    assert_eq!(flagged, [(3, 2, 63, 63), (9, 2, 35, 35), (1, 3, 66, 66), (5, 3, 47, 42)]);
    for kind in Kind::built_in() {
        assert!(kind.levels.iter().all(|level| covered.contains(&(kind.name.clone(), *level))), "{}", kind.name);
    }
}

/// Each line has a score and a hand-in with a needless action. Never regenerate the file.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn hand_ins_of_generator_2_keep_their_scores() {
    let lines: Vec<&str> = include_str!("../../../../tests/data/drill-hand-ins-2.jsonl").lines().collect();
    assert_eq!(lines.len(), 4);
    for line in lines {
        let (score, document): (u32, serde_json::Value) = serde_json::from_str(line).unwrap();
        let debrief = HandIn::from_value(&document).unwrap().unwrap().replay().expect(line);
        assert!(debrief.score().total() == score && debrief.score().safety > 0, "{line}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn a_hand_in_that_replays_differently_is_flagged() {
    let original = hand_in();
    let mut from_other_release = original.clone();
    from_other_release.trace.clear();
    let (debrief, warning) = from_other_release.grade().unwrap();
    assert_eq!((debrief.score().total(), warning.is_some()), (95, true));
    let edits: [fn(&mut HandIn); 5] = [
        |it| drop(it.attempt.orders.remove(0)),
        |it| it.attempt.orders[1].0 = u32::MAX,
        |it| it.attempt.prevention = Some("longer-queues".into()),
        |it| it.attempt.ticket.generator += 1,
        |it| it.attempt.ticket.level = 0,
    ];
    for edit in edits {
        let mut edited = original.clone();
        edit(&mut edited);
        assert!(edited.replay().is_err(), "{edited:?}");
    }
}

#[test]
fn addresses_read_back_and_name_no_cause() {
    let own = Ticket { kind: Some(Kind::built_in().remove(0).source), ..Ticket::new(5, 2) };
    let addresses = [Address::Home, Address::Guided, Address::Drill(own.clone()), Address::Assignment(own)];
    for address in addresses.into_iter().chain([Address::HandIn(Box::new(hand_in()))]) {
        assert!(!address.fragment().contains("gray"));
        assert_eq!(Address::read(&address.fragment()), Ok(address));
    }
    for damaged in ["#drill=x", "#drill=1&level=300", "#drill=class", "#drill=hand-in&data=1.AAAA", "#drill=1&own=x"] {
        assert!(Address::read(damaged).is_err(), "{damaged}");
    }
}

#[test]
fn students_keep_their_drill_and_get_different_ones() {
    let number = |assignment, student: &str| Ticket::new(assignment, 2).for_student(&Student::new("", student)).number;
    assert_eq!([number(77, "2021007"), number(77, "２０２１ 007")], [978_311; 2]);
    assert!(number(77, "2021007") != number(77, "2021008") && number(77, "2021007") != number(78, "2021007"));
}

#[test]
fn a_mistake_in_a_kind_has_its_line() {
    let source = Kind::built_in().remove(0).source;
    for (right, wrong, words) in [
        ("gray $app", "gary $app", "gary"),
        ("0s: gray", "soon: gray", "whole seconds"),
        ("drain $app]", "reboot $app]", "no action “reboot”"),
        ("[deep-checks", "[prayer", "no design change"),
        ("errors > 80", "errors >= 80", "Expected a clue"),
        ("[shop, two-zones]", "[mall]", "no system"),
        ("levels: [1, 2]", "levels: [4]", "1, 2 or 3"),
        ("chapter:", "chaptre:", "no key"),
    ] {
        let line = 1 + source.lines().position(|line| line.contains(right)).unwrap();
        let error =
            Drill::generate(&Ticket { kind: Some(source.replace(right, wrong)), ..Ticket::new(1, 1) }).unwrap_err();
        assert!(error.line == line && error.message.en.contains(words), "{wrong}: {error:?}");
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn an_unfair_kind_is_reported() {
    let source = Kind::built_in().remove(0).source;
    for (right, wrong, words) in [
        ("[drain $app]", "[drain $bystander]", "doesn't restore"),
        ("errors > 80", "errors < 80", "doesn't hold"),
        ("deep-checks, faster-checks", "faster-checks, deep-checks", "first prevention"),
        ("kind: gray-failure", "kind: my-own", "“gray-failure” fit"),
    ] {
        let (_, problems) = verify(&Ticket { kind: Some(source.replace(right, wrong)), ..Ticket::new(1, 1) }).unwrap();
        assert!(problems.iter().any(|problem| problem.message.en.contains(words)), "{wrong}: {problems:?}");
    }
}
