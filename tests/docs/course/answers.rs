//! Every prediction stops on its answer: the event that gives it is marked, and its machine is in the picture.

use ha_lab_engine::lesson::{ForecastKind, Importance, Lesson, built_in_lessons};
use ha_lab_view::lesson::marked::{Among, last_runs, of_step};
use ha_lab_view::lesson::{Move, Playback, chapters};

use super::{built_in, chapter};

/// The longest that a run may play on after the last event that its step marks.
const MAX_DELAY_US: u64 = 2_000_000;

/// Returns what is wrong with the picture on which a step stops, if the run answers its question.
fn fault(lesson: &Lesson, index: usize) -> Option<String> {
    let (step, mut playback) =
        (&lesson.steps[index], Playback::new(lesson.clone(), Some("named, so that it isn't hashed".into()))?);
    playback.make(Move::Show(index));
    let stop = playback.outcome_time().filter(|_| step.importance != Importance::Unlisted)?;
    let runs = last_runs(&lesson.steps, index, || false);
    // The stage of the paper's Raft always shows its last step, and says what that did.
    if step.snapshot.session.scenario.paper_raft().is_some() {
        let last = runs[0]
            .key_events()
            .last()
            .filter(|last| last.at > step.snapshot.session.now && stop.since(last.at) <= MAX_DELAY_US);
        return last.is_none().then(|| "no step is taken just before it stops".to_owned());
    }
    let mut marks = of_step(&runs[0], runs.get(1), step, Among::All);
    if marks.len() < step.marked.len() {
        return Some(format!(
            "a marked event doesn't happen, only {:?}",
            marks.iter().map(|it| &it.label.en).collect::<Vec<_>>()
        ));
    }
    marks.retain(|mark| mark.at > step.snapshot.session.now);
    let (mut asked, now) = step.snapshot.session.clone().resume();
    asked.seek(now);
    if of_step(&asked, None, step, Among::All).iter().any(|early| marks.iter().any(|mark| mark.label == early.label)) {
        return Some("it marks its answer before it asks".to_owned());
    }
    let Some(last) = marks.last() else { return Some("it marks no event after its question".to_owned()) };
    // A drawn curve is compared with the whole run.
    let is_drawn = step.forecast().is_some_and(|forecast| forecast.of == ForecastKind::Availability);
    if stop.since(last.at) > MAX_DELAY_US && !is_drawn {
        return Some(format!("it stops at {} µs, long after its answer at {} µs", stop.us(), last.at.us()));
    }
    let hidden: Vec<_> = step.drawn().hide.iter().filter_map(|target| runs[0].run().resolve(*target).ok()).collect();
    let mut machines = marks.iter().flat_map(|mark| [mark.machine, mark.to]).flatten();
    machines.any(|machine| hidden.contains(&machine)).then(|| "it hides the machine of a marked event".to_owned())
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_prediction_stops_on_a_marked_event() {
    let of_chapters = chapters().iter().map(|entry| (entry.name, chapter(entry.name)));
    let lessons = of_chapters.chain(built_in_lessons().iter().map(|entry| (entry.name, built_in(entry.name))));
    let mut faults = Vec::new();
    for (name, lesson) in lessons {
        let of_step = |index| Some(format!("{name}, step {}: {}", index + 1, fault(&lesson, index)?));
        faults.extend((0..lesson.steps.len()).filter_map(of_step));
    }
    assert!(faults.is_empty(), "{} predictions:\n{}", faults.len(), faults.join("\n"));
}

#[test]
fn a_prediction_that_stops_too_early_or_too_late_is_found() {
    let with = |until: &str, more: &str| {
        let choices = r#"[{"text": {"en": "a"}, "right": true}, {"text": {"en": "b"}}]"#;
        let question = format!(r#""question": {{"ask": {{"en": "?"}}, "choices": {choices}, "until": "{until}"}}"#);
        let json = format!(
            r#"{{"lesson": 8, "steps": [{{"moment": {{"scenario": "crash", "at": "9s"}}, {question}{more}}}]}}"#
        );
        let lesson = Lesson::parse(&json).unwrap();
        assert_eq!(Lesson::parse(&lesson.to_json()).unwrap(), lesson);
        fault(&lesson, 0).unwrap_or_default()
    };
    let vote = r#", "mark": ["C votes for B"]"#;
    assert_eq!(with("13s", vote), "");
    assert!(with("13s", "").contains("marks no event"));
    assert!(with("11s", vote).contains("doesn't happen"));
    assert!(with("20s", vote).contains("long after"));
    assert!(with("13s", &format!(r#"{vote}, "hide": ["C"]"#)).contains("hides"));
}
