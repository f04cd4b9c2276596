//! Tests of keeping a text and a run in step.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Action, Target};
use ha_lab_sim::SimTime;
use ha_lab_text::Lang;

use super::*;
use crate::edit::{Change, Edit};

const TYPED: &str = "\
# Our cluster
database:
    product: patroni
    ttl: 30   # as in production
    loop_wait: 5 # faster

# The story
events:
- 15s: crash the DCS # all three
";

/// Returns an editor in which `TYPED` was applied, and its scenario.
fn applied() -> (ScenarioText, Scenario) {
    let mut editor = ScenarioText::default();
    editor.follow(&Scenario::default());
    editor.type_in(TYPED);
    let scenario = editor.apply(&Scenario::default()).unwrap();
    editor.follow(&scenario);
    assert_eq!(editor.text(), TYPED);
    (editor, scenario)
}

#[test]
fn a_built_in_story_is_left_out_and_a_comment_changes_nothing() {
    let (mut editor, running) = (ScenarioText::default(), Scenario::default());
    editor.follow(&running);
    assert_eq!(editor.text(), "title:\n  en: The master crashes\n  zh: 主节点崩溃\ndatabase:\n  nodes: 3\n");
    editor.type_in(&format!("# note\n{}", editor.text()));
    assert!(editor.apply(&running).is_none() && editor.is_applied());
}

#[test]
fn the_example_is_valid() {
    assert_eq!(read(EXAMPLE).err(), None);
}

#[test]
fn an_injected_fault_is_appended_and_undoing_it_restores_the_text() {
    let (mut editor, scenario) = applied();
    let mut player = Player::new(scenario.clone());
    player.seek(SimTime::from_us(20_000));
    player.act(Action::Freeze { on: Target::Node(1) }).unwrap();
    editor.follow(&player.as_scenario());
    assert_eq!(editor.text(), format!("{TYPED}- 20ms: freeze B\n"));
    assert!(!editor.can_restore());
    editor.follow(&scenario);
    assert_eq!(editor.text(), TYPED);
}

#[test]
fn changed_settings_keep_the_comments() {
    let (mut editor, _) = applied();
    editor.follow(&read(&format!("{}seed: 7", TYPED.replace("ttl: 30", "ttl: 40"))).unwrap());
    assert_eq!(editor.text(), TYPED.replace("ttl: 30", "ttl: 40s").replace("faster\n", "faster\nseed: 7\n"));
    let other = read("pool: haproxy").unwrap();
    editor.follow(&other);
    assert_eq!(read(editor.text()), Ok(other));
    assert!(
        ["Our cluster", "as in production", "all three"].iter().all(|comment| editor.text().contains(comment)),
        "{}",
        editor.text()
    );
    assert!(editor.can_restore());
    editor.restore();
    assert_eq!(editor.text(), TYPED);
}

#[test]
fn a_text_with_a_mistake_survives_a_change_of_the_lab() {
    let (mut editor, scenario) = applied();
    let wrong = TYPED.replace("crash", "crush");
    editor.type_in(&wrong);
    assert!(editor.apply(&scenario).is_none());
    assert_eq!(editor.error().map(ReadError::line), Some(9));
    assert_eq!(&wrong[editor.span_of(9).0..editor.span_of(9).1], "- 15s: crush the DCS # all three");
    let changed = Scenario { seed: 9, ..scenario };
    editor.follow(&changed);
    assert!(editor.is_outdated() && editor.text() == wrong);
    editor.revert(&changed);
    assert!(read(editor.text()) == Ok(changed) && editor.can_restore());
}

#[test]
fn a_typed_change_is_replayed_from_just_before_it_takes_effect() {
    let mut player = Player::new(read("events: [5s: freeze C]").unwrap());
    player.seek(SimTime::from_us(9_000_000));
    let resumes_at_s = |text: &str| match Edit::typed(&player, read(text).unwrap(), Lang::En).change {
        Change::Run(session) => session.now.us() / 1_000_000,
        Change::Names(_) => unreachable!("a text replaces the run"),
    };
    assert_eq!(resumes_at_s("title: Mine\nevents: [5s: freeze C, 30s: heal]"), 9);
    assert_eq!(resumes_at_s("events: [5s: freeze C, 8s: kill B]"), 7);
    assert_eq!(resumes_at_s("router: vip\nevents: [5s: freeze C]"), 4);
}

#[test]
fn a_warning_lasts_as_long_as_its_line() {
    let lines = |editor: &ScenarioText| editor.warnings().iter().map(|warning| warning.line).collect::<Vec<_>>();
    let (mut editor, running) = applied();
    editor.type_in("database: kafka\nevents:\n  - 15s: kill leader\n");
    let kafka = editor.apply(&running).unwrap();
    editor.follow(&kafka);
    assert_eq!(lines(&editor), [3]);
    editor.follow(&Scenario { seed: 9, ..kafka });
    assert_eq!(lines(&editor), [4], "the seed's line comes before it:\n{}", editor.text());
    editor.follow(&read("database: kafka").unwrap());
    assert!(editor.warnings().is_empty());
}
