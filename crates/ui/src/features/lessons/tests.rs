//! Tests of playing and editing a lesson.

use ha_lab_engine::lesson::Lesson;
use ha_lab_view::lesson::{Draft, Move, Playback};

use super::editor::DRAFT_KEY;
use super::player::stored_progress;
use super::*;
use crate::browser::Store;
use crate::core::Mode;
use crate::core::{Controls, MainView};

fn started(lab: &Lab) -> Lessons {
    let mut lessons = Lessons::default();
    lessons.start(lab, &Link::noop());
    lessons
}

fn step(lessons: &Lessons) -> usize {
    lessons.player.playback().unwrap().progress.step
}

#[test]
fn a_lesson_shows_its_first_step_and_continues_after_a_reload() {
    let mut lab = Lab::with_builtin("split-brain");
    let mut lessons = started(&lab);
    let effects = lessons.on_event(&Event::LessonChosen("first-ten-minutes", 0), &mut lab, &Link::noop());
    assert!(matches!(effects[..], [Effect::CloseDialog]));
    assert_eq!(*lab.player().scenario(), lessons.player.playback().unwrap().step().snapshot.session.scenario);

    // The first "Next" may only start playing towards the next step. The second one then skips there.
    lessons.update(Msg::Player(player::Msg::Next), &mut lab, &Link::noop());
    lessons.update(Msg::Player(player::Msg::Next), &mut lab, &Link::noop());
    assert!(step(&lessons) > 0);

    let mut reloaded = started(&lab);
    reloaded.player.restore(&mut lab, &Link::noop());
    assert_eq!(step(&reloaded), step(&lessons));
}

#[test]
fn adding_a_step_opens_the_editor_and_stores_the_draft() {
    let mut lab = Lab::with_builtin("crash");
    let mut lessons = started(&lab);
    lessons.update(Msg::Editor(editor::Msg::Draft(DraftMsg::AddStep)), &mut lab, &Link::noop());
    lessons.on_event(&Event::Saving, &mut lab, &Link::noop());
    assert!(lab.shows(Tab::Editor) && !lab.pace().playing);
    assert_eq!(stored_steps(), 1);
    assert_eq!(lessons.editor.draft.lesson.steps[0].snapshot.shown.tab, None, "the teacher's tab is not the students'");
}

fn stored_steps() -> usize {
    Draft::from_text(&Store::Local.get(DRAFT_KEY).unwrap()).unwrap().lesson.steps.len()
}

#[test]
fn neither_another_lesson_nor_another_tab_overwrites_the_draft() {
    let mut lab = Lab::with_builtin("crash");
    let (mut first, mut second) = (started(&lab), started(&lab));
    let other = Lesson::parse(r#"{"lesson": 2, "steps": [{"moment": {"scenario": "crash"}}]}"#).unwrap();
    let mut send = |tab: &mut Lessons, msg| {
        if matches!(msg, DraftMsg::EditCurrent) {
            tab.on_event(&Event::LessonOpened(other.clone().into()), &mut lab, &Link::noop());
        }
        tab.update(Msg::Editor(editor::Msg::Draft(msg)), &mut lab, &Link::noop());
        tab.on_event(&Event::Saving, &mut lab, &Link::noop());
        stored_steps()
    };
    assert_eq!(
        [
            send(&mut first, DraftMsg::AddStep),
            send(&mut second, DraftMsg::AddStep),
            send(&mut first, DraftMsg::AddStep)
        ],
        [1, 2, 3]
    );
    let messages = [
        DraftMsg::EditCurrent,
        DraftMsg::Replace(false),
        DraftMsg::Clear,
        DraftMsg::EditCurrent,
        DraftMsg::Replace(true),
    ];
    assert_eq!(messages.map(|msg| send(&mut second, msg)), [3, 3, 3, 3, 1]);
}

#[test]
fn the_author_chooses_between_two_tabs_unsaved_drafts() {
    for (takes_other, steps) in [(true, 1), (false, 2)] {
        Store::Local.remove(DRAFT_KEY);
        let mut lab = Lab::with_builtin("crash");
        let (mut first, mut second) = (started(&lab), started(&lab));
        let mut send = |tab: &mut Lessons, messages: &[DraftMsg]| {
            for msg in messages {
                tab.update(Msg::Editor(editor::Msg::Draft(msg.clone())), &mut lab, &Link::noop());
            }
        };
        send(&mut first, &[DraftMsg::AddStep]);
        send(&mut second, &[DraftMsg::AddStep, DraftMsg::AddText]);
        first.editor.save();
        second.editor.save();
        assert_eq!(stored_steps(), 1);
        send(&mut second, &[DraftMsg::Replace(takes_other)]);
        second.editor.save();
        assert_eq!((stored_steps(), second.editor.draft.lesson.steps.len()), (steps, steps));
    }
}

#[test]
fn two_tabs_add_to_the_solved_challenges() {
    let lab = Lab::with_builtin("crash");
    let (mut first, mut second) = (started(&lab), started(&lab));
    first.player.mark_solved(["one".to_owned()]);
    second.player.mark_solved(["two".to_owned()]);
    assert!(started(&lab).player.solved().iter().eq(["one", "two"]));
}

#[test]
fn lessons_with_the_same_title_have_their_own_progress() {
    let mut lab = Lab::with_builtin("crash");
    let mut first = opened(r#"{"moment": {"scenario": "crash"}}, {}"#, &mut lab);
    first.update(Msg::Player(player::Msg::Next), &mut lab, &Link::noop());
    let second = opened(r#"{"moment": {"scenario": "split-brain"}}, {}"#, &mut lab);
    assert_eq!(
        [&first, &second].map(|lessons| second.player.course().last(&lessons.player.playback().unwrap().key)),
        [1, 0]
    );
}

#[test]
fn only_a_chapter_has_a_program() {
    let en = include_str!("../../../../../assets/course/5-code.en.md");
    let lesson = Lesson::from_prose(en, "").unwrap();
    let step = lesson.steps.iter().position(|step| ha_lab_view::lesson::program::of(step).is_some()).unwrap();
    let has_javascript = |name: Option<&str>| {
        let mut playback = Playback::new(lesson.clone(), name.map(str::to_owned)).unwrap();
        playback.progress.step = step;
        javascript::original(&playback).is_some()
    };
    assert_eq!([Some("5-code"), Some("./5-code"), None].map(has_javascript), [true, false, false]);
}

#[test]
fn a_step_with_another_program_resets_the_run() {
    let lesson = Lesson::from_prose(include_str!("../../../../../assets/course/5-code.en.md"), "").unwrap();
    assert_eq!(lesson.steps[3].snapshot, lesson.steps[4].snapshot);
    let mut playback = Playback::new(lesson, None).unwrap();
    playback.make(Move::Show(3));
    assert_eq!(playback.next(), Some(Move::Show(4)));
    playback.make(Move::Show(4));
    assert_eq!(playback.back(), Some(Move::Show(3)));
}

#[test]
fn an_embedded_lab_plays_lessons_only_with_all_controls() {
    for (controls, plays) in [(Controls::All, true), (Controls::Few, false)] {
        let mut lab = Lab::with_builtin("crash");
        lab.switch_mode(Mode::Embedded(controls));
        let mut lessons = started(&lab);
        lessons.update(Msg::Player(player::Msg::OpenBuiltin("first-ten-minutes", 0)), &mut lab, &Link::noop());
        assert_eq!((lessons.player.playback().is_some(), lab.env().is_lesson), (plays, plays));
    }
}

/// Opens a lesson with these steps, and waits for its first moment.
fn opened(steps: &str, lab: &mut Lab) -> Lessons {
    let lesson = Lesson::parse(&format!(r#"{{"lesson": 2, "steps": [{steps}]}}"#)).unwrap();
    let mut lessons = started(lab);
    lessons.on_event(&Event::LessonOpened(lesson.into()), lab, &Link::noop());
    finish_seeking(&mut lessons, lab);
    lessons
}

fn finish_seeking(lessons: &mut Lessons, lab: &mut Lab) {
    while lab.is_seeking() {
        lab.advance(0, None);
    }
    lessons.on_event(&Event::Seeked, lab, &Link::noop());
}

#[test]
fn a_step_gets_its_selection_and_its_view_and_the_next_step_does_not() {
    let mut lab = Lab::with_builtin("crash");
    let steps = r#"{"moment": {"scenario": "crash", "at": "2s"}, "show": ["diagram"], "select": "C"}, {"show": []}"#;
    let mut lessons = opened(steps, &mut lab);
    assert_eq!((lab.selected(), lab.main_view()), (lab.player().world().config().layout.data[2], MainView::Spacetime));
    lessons.update(Msg::Player(player::Msg::Next), &mut lab, &Link::noop());
    assert_eq!(lab.main_view(), MainView::Stage);
    assert!(lab.env().is_lesson && lab.hides_schedule());
    lessons.update(Msg::Player(player::Msg::Close), &mut lab, &Link::noop());
    assert!(!lab.env().is_lesson && !lab.hides_schedule());
}

#[test]
fn going_back_to_an_open_question_forgets_the_future_and_a_number_key_answers_it() {
    let mut lab = Lab::with_builtin("crash");
    let steps = r#"{"moment": {"scenario": "crash", "at": "9s"}, "question": {"ask": {"en": "Who?"}, "forecast": "master"}},
        {"moment": {"at": "20s"}}"#;
    let mut lessons = opened(steps, &mut lab);
    for msg in [Msg::Player(player::Msg::Next), Msg::Player(player::Msg::Next), Msg::Player(player::Msg::Back)] {
        lessons.update(msg, &mut lab, &Link::noop());
        finish_seeking(&mut lessons, &mut lab);
    }
    assert_eq!((step(&lessons), lab.player().explored().us()), (0, 9_000_000));
    assert_eq!(["0", "2", "4"].map(|key| lessons.player.choice_for_key(key, &lab)), [None, Some(1), None]);
}

#[test]
fn seeking_ahead_stops_at_an_open_question_and_at_the_next_step() {
    let mut lab = Lab::with_builtin("crash");
    let steps = r#"{"moment": {"scenario": "crash", "at": "9s"}, "question": {"ask": {"en": "Who?"}, "forecast": "master"}},
        {"moment": {"at": "20s"}}"#;
    let mut lessons = opened(steps, &mut lab);
    for expected_us in [9_000_000, 20_000_000] {
        lab.seek_up_to(SimTime::from_us(30_000_000), lessons.seek_limit(&lab));
        assert_eq!(lab.destination().us(), expected_us);
        lessons.update(Msg::Player(player::Msg::Next), &mut lab, &Link::noop());
    }
}

#[test]
fn why_is_limited_to_a_challenge_only_while_its_system_is_on_the_stage() {
    let mut lab = Lab::with_builtin("crash");
    let challenge = r#""challenge": {"goal": {"until": "60s", "lost_writes": 0}, "free": ["router"]}"#;
    let mut lessons = opened(&format!(r#"{{"moment": {{"scenario": "async-loss"}}, {challenge}}}"#), &mut lab);
    let asking = Event::Applying(Box::new(Effect::Why(crate::core::Why::Harm(None))));
    lessons.on_event(&asking, &mut lab, &Link::noop());
    assert!(lab.challenge().is_some());
    lab.limit_advice_to(None);
    lessons.on_event(&Event::PanelChanged, &mut lab, &Link::noop());
    assert!(lab.challenge().is_some());
    lab.open_scenario(ha_lab_engine::scenario::Scenario::default());
    lessons.on_event(&asking, &mut lab, &Link::noop());
    assert!(lab.challenge().is_none());
}

#[test]
fn details_is_closed_during_a_lesson_and_returns_after_it() {
    let mut lab = Lab::with_builtin("crash");
    let mut lessons = opened(r#"{"moment": {"scenario": "crash", "at": "2s"}}"#, &mut lab);
    assert!(!lab.details());
    lessons.update(Msg::Player(player::Msg::Close), &mut lab, &Link::noop());
    assert!(lab.details());
}

#[test]
fn a_stored_step_that_names_a_tab_opens_details_and_shows_its_text() {
    let mut lab = Lab::with_builtin("crash");
    let mut step = ha_lab_engine::lesson::Step::of(lab.snapshot());
    step.snapshot.shown.tab = Some("node".into());
    let lesson = Lesson { steps: vec![step], ..Lesson::default() };
    started(&lab).on_event(&Event::LessonOpened(lesson.into()), &mut lab, &Link::noop());
    assert!(lab.details() && lab.shows(Tab::Lesson));
}

#[test]
fn the_presenter_has_the_slide_until_they_ask_for_more() {
    let mut lab = Lab::with_builtin("crash");
    lab.switch_mode(Mode::Presenter);
    let mut lessons = opened(r#"{"moment": {"scenario": "crash"}}, {}"#, &mut lab);
    assert!(lab.env().mode == Mode::Slide && !lab.has_controls());
    lessons.on_event(&Event::Applying(Box::new(Effect::ShowTab(Tab::Settings))), &mut lab, &Link::noop());
    lab.show_tab(Tab::Settings);
    assert!(lab.shows(Tab::Settings) && lab.has_controls());
    // The clicker first takes the tab off the projector.
    lessons.update(Msg::Player(player::Msg::Next), &mut lab, &Link::noop());
    assert_eq!((lab.tab(), step(&lessons)), (Some(Tab::Lesson), 0));
    lessons.update(Msg::Editor(editor::Msg::Draft(DraftMsg::AddStep)), &mut lab, &Link::noop());
    lessons.on_event(&Event::Saving, &mut lab, &Link::noop());
    assert!(lab.shows(Tab::Editor) && lessons.player.playback().is_some(), "the audience keeps its lesson");
}

#[test]
fn the_audience_sees_what_the_presenter_has_opened_in_the_papers_raft() {
    use ha_lab_view::families::OwnStageView;
    use ha_lab_view::lesson::{Projection, SyncMessage};

    let mut lab = Lab::with_builtin("crash");
    lab.switch_mode(Mode::Audience);
    let mut lessons = opened(r#"{"moment": {"scenario": "raft-figure-8", "at": "2s"}}"#, &mut lab);
    for raft in [OwnStageView { message: Some(3), toggles_sequence: true, shows_rules: true }, OwnStageView::default()]
    {
        let mut projection = Projection::default();
        projection.own_stage = raft;
        let received = presenter::Msg::Received(SyncMessage::Project(projection).to_text());
        lessons.update(Msg::Presenter(received), &mut lab, &Link::noop());
        assert_eq!(lab.own_stage_view(), raft);
    }
}

#[test]
fn an_added_node_can_be_predicted_and_selected() {
    let mut lab = Lab::with_builtin("crash");
    lab.act(ha_lab_engine::scenario::Action::AddNode);
    let scenario = lab.player().as_scenario().to_json();
    let steps = format!(
        r#"{{"moment": {{"scenario": {scenario}, "at": "9s"}}, "select": "D",
        "question": {{"ask": {{"en": "Who?"}}, "forecast": "master"}}}},
        {{"moment": {{"at": "20s"}}}}"#
    );
    let lessons = opened(&steps, &mut lab);
    assert_eq!(prediction::candidates(lab.lang(), lessons.player.playback().unwrap().step()).len(), 4);
    assert_eq!(lab.selected(), lab.player().run().layout().data[3]);
}

#[test]
fn answers_without_a_version_are_migrated_only_for_built_in_lessons() {
    let mut progress = ha_lab_view::lesson::Progress { step: 2, ..Default::default() };
    progress.answers.insert(1, ha_lab_view::lesson::Answers::new(3));
    let (old, name) = (serde_json::to_string(&progress).unwrap(), Some("first-ten-minutes"));
    let (migrated, _) = stored_progress::read(&old, name).unwrap();
    assert_eq!((migrated.step, migrated.answers.len()), (2, 0), "that step had no question");
    assert_eq!(stored_progress::read(&old, None), Some((progress.clone(), 0)));
    assert_eq!(stored_progress::read(&stored_progress::write(&progress), name), Some((progress, 0)));
}

#[test]
fn a_tab_of_the_release_at_bf3ef34_keeps_its_answers_and_says_which_it_cannot() {
    let answer = |chosen, votes| {
        format!(r#"{{"chosen":{chosen},"votes":[{votes}],"revealed":false,"drawn":null,"stands":false,"came":null}}"#)
    };
    let answers = format!(r#""2":{},"4":{},"8":{}"#, answer(0, "[0,0,0]"), answer(0, "[0,0]"), answer(1, "[0,0]"));
    Store::Tab.set("lesson", "=first-ten-minutes");
    Store::Tab.set("lesson-at", &format!(r#"{{"step":8,"on_the_way":false,"answers":{{{answers}}}}}"#));
    let mut lab = Lab::with_builtin("crash");
    let mut lessons = started(&lab);
    lessons.player.restore(&mut lab, &Link::noop());
    let playback = lessons.player.playback().unwrap();
    let chosen = playback.progress.answers.iter().map(|(step, answers)| {
        &*playback.lesson.steps[*step].question.as_ref().unwrap().choices[answers.chosen.unwrap()].text.en
    });
    // These were "All of them" and "They are lost, and nobody is told". Step 2 asks another question now.
    assert_eq!(chosen.collect::<Vec<_>>(), ["All of them, merged", "It is lost without an error"]);
    assert!(
        matches!(&lessons.player.take_effects()[..], [Effect::Notify(text)] if text == lab.lang().lesson().answers_dropped)
    );
}

#[test]
fn leaving_a_lesson_brings_the_users_system_back_with_its_history() {
    let mut lab = Lab::with_own_service();
    let own = lab.player().scenario().clone();
    let mut lessons = opened(r#"{"moment": {"scenario": "split-brain"}}"#, &mut lab);
    lessons.update(Msg::Player(player::Msg::OpenBuiltin("first-ten-minutes", 0)), &mut lab, &Link::noop());
    let of_lesson = lab.player().scenario().clone();
    lessons.update(Msg::Player(player::Msg::Close), &mut lab, &Link::noop());
    assert_eq!((lab.player().scenario(), lab.notice()), (&own, Some(lab.lang().own_systems().is_back)));
    lab.redo();
    assert_eq!(*lab.player().scenario(), of_lesson);
    lab.undo();
    lab.undo();
    assert_eq!(lab.player().scenario().network.zones.len() + 1, own.network.zones.len());
}

#[test]
fn a_lessons_run_stays_if_the_user_had_no_work() {
    let mut lab = Lab::with_builtin("crash");
    for seed in [7, 8] {
        let steps = format!(r#"{{"moment": {{"scenario": {{"version": 1, "seed": {seed}}}}}}}"#);
        opened(&steps, &mut lab).update(Msg::Player(player::Msg::Close), &mut lab, &Link::noop());
        assert_eq!((lab.player().seed(), lab.can_undo()), (seed, false));
    }
}

#[test]
fn a_scenario_that_was_opened_during_a_lesson_stays_and_undo_returns_to_the_users_system() {
    let mut lab = Lab::with_own_service();
    let (own, other) = (lab.player().scenario().clone(), Lab::with_builtin("failsafe").player().scenario().clone());
    let mut lessons = opened(r#"{"moment": {"scenario": "split-brain"}}"#, &mut lab);
    lab.open_scenario(other.clone());
    lessons.update(Msg::Player(player::Msg::Close), &mut lab, &Link::noop());
    assert_eq!(*lab.player().scenario(), other);
    lab.undo();
    assert_eq!(*lab.player().scenario(), own);
}

#[test]
fn a_configuration_that_is_pasted_into_a_step_is_stored_without_its_passwords() {
    use ha_lab_view::lesson::{Edit, Field};
    let mut lab = Lab::with_builtin("crash");
    let mut lessons = started(&lab);
    let paste = Edit::Type(Field::Text(0), lab.lang(), "port 6379\nrequirepass hunter2\n".into());
    for msg in [DraftMsg::AddStep, DraftMsg::Edit(paste)] {
        lessons.update(Msg::Editor(editor::Msg::Draft(msg)), &mut lab, &Link::noop());
    }
    lessons.on_event(&Event::Saving, &mut lab, &Link::noop());
    assert!(Store::Local.get(DRAFT_KEY).unwrap().contains("requirepass •••"));

    // An earlier release would have stored the password.
    let stored = Store::Local.get(DRAFT_KEY).unwrap();
    Store::Local.set(DRAFT_KEY, &stored.replace("•••", "hunter2").replace(r#","is_masked":true"#, ""));
    started(&lab);
    assert!(Store::Local.get(DRAFT_KEY).unwrap().contains("requirepass •••"));
}
