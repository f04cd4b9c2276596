//! Tests of the values in `write x = …`.

use serde_json::json;

use super::super::{MistakeKind, Wanted, read, read_event};
use crate::scenario::{Action, ActionError, Run, Scenario, Target, parse, to_value, to_yaml};

fn write(value: &str) -> Action {
    Action::Write { value: value.to_owned(), from: None, on: None, delayed: false }
}

#[track_caller]
fn actions(yaml: &str) -> Vec<Action> {
    let scenario = read(yaml).unwrap_or_else(|error| panic!("{yaml}: {error:?}"));
    assert_eq!(read(&to_yaml(&scenario)).unwrap(), scenario, "{}", to_yaml(&scenario));
    assert_eq!(parse(&scenario.to_json()).unwrap(), scenario);
    scenario.faults.scheduled.into_iter().map(|entry| entry.action).collect()
}

#[test]
fn a_value_is_read_in_a_block_and_in_a_list_and_is_written_back() {
    for (typed, value) in [
        ("3", "3"),
        ("-2.50", "-2.50"),
        ("Ann", "Ann"),
        ("delayed", "delayed"),
        ("\"on B\"", "on B"),
        ("'it's'", "it's"),
        ("'say \"hi\" twice'", "say \"hi\" twice"),
        ("“你好，世界”", "你好，世界"),
        ("\"a, b\"", "a, b"),
        ("\"note: #1 [x] {it's}\"", "note: #1 [x] {it's}"),
        ("\"a = b\"", "a = b"),
    ] {
        let expected = [write(value), write("")];
        assert_eq!(actions(&format!("events:\n  - 1s: write x = {typed} # why\n  - 2s: write x")), expected);
        assert_eq!(actions(&format!("events: [1s: write x={typed}, 2s: write x]")), expected);
        assert_eq!(actions(&format!("events: [{{at: 1s, do: [write x = {typed}, write x]}}]")), expected);
    }
}

#[test]
fn a_value_goes_with_the_other_options_in_every_form() {
    let expected = [Action::Write {
        value: "1,5".to_owned(),
        from: Some(Target::ClientGroup(0)),
        on: Some(Target::Node(1)),
        delayed: true,
    }];
    for event in [
        "write x = \"1,5\" from clients1 on B delayed",
        "write delayed x on B from clients1 = '1,5'",
        "{write: {value: '1,5', from: clients1, on: B, delayed: true}}",
    ] {
        assert_eq!(actions(&format!("events: [1s: {event}]")), expected, "{event}");
    }
    assert_eq!(actions("events: [1s: {write: {value: 3}}, 2s: {write: {}}]"), [write("3"), write("")]);
    for (value, text) in [(json!(3), "3"), (json!(-3), "-3"), (json!(2.5), "2.5"), (json!("Ann"), "Ann")] {
        let document =
            json!({"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": {"write": {"value": value}}}]}});
        assert_eq!(actions(&document.to_string()), [write(text)]);
    }
    assert_eq!(to_value(&write("")), json!({"write": {}}));
}

#[test]
fn events_and_buttons_may_use_the_authors_name() {
    let yaml = "view: {buttons: [{label: Pay, do: write my balance = 3}]}
events: [1s: write My Balance = 3, 2s: write 余额 = 3, 3s: write x = 3, 4s: read my balance]
words: {x: {en: my balance, zh: 余额}}";
    assert_eq!(actions(yaml), [write("3"), write("3"), write("3"), Action::Read { from: None, on: None }]);
    assert_eq!(read(yaml).unwrap().view.buttons[0].actions, [write("3")]);
}

#[test]
fn an_invalid_value_is_refused_wherever_it_is_given() {
    let mistake = |event: &str| read_event(event, &Scenario::default()).unwrap_err().mistakes.remove(0).kind;
    for value in ["字".repeat(25), " a".to_owned(), "a\u{202e}b".to_owned()] {
        let event = format!("write x = \"{value}\"");
        assert!(matches!(mistake(&event), MistakeKind::Value { wanted: Wanted::WrittenValue, .. }), "{event}");
        assert!(matches!(Run::new(&Scenario::default(), 1).can(&write(&value)), Err(ActionError::OutOfRange(_))));
        let action = to_value(&write(&value));
        for document in [
            json!({"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": action}]}}),
            json!({"version": 1, "view": {"buttons": [{"label": {"en": "Go"}, "do": [action]}]}}),
        ] {
            assert!(parse(&document.to_string()).unwrap_err().to_string().contains("1 to 24 visible characters"));
        }
    }
    for event in ["write x =", "write x = ''"] {
        assert!(matches!(mistake(event), MistakeKind::Value { .. }), "{event}");
    }
    for event in ["write x = two words", "write x = \"open", "read x = 3"] {
        assert!(matches!(mistake(event), MistakeKind::Usage { .. }), "{event}");
    }
    assert!(matches!(mistake("write balance = 3"), MistakeKind::Needs(..)));
}
