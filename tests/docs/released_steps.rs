//! Saved progress and step links name a step by its number, so the steps of released lessons must not move.

use std::fs;
use std::path::Path;

use ha_lab_engine::lesson::{Lesson, built_in_lessons};
use ha_lab_engine::scenario::time_text;
use ha_lab_view::lesson::chapters;

/// A line for each released lesson: its name, and the [`moments`] of its steps.
const RELEASED: &str = include_str!("../data/released-steps.txt");

/// The steps that have the same subject at another moment: the lesson, and the released and the current moment.
const MOVED: [(&str, &str, &str); 7] = [
    ("first-ten-minutes", "30s 30s", "30s /3s"),
    ("first-ten-minutes", " 26s", " 30s"),
    ("first-lecture", " 13.4s", " 12.3s"),
    ("2-master-and-standbys", " 22.2s", " 24.5s"),
    ("first-lecture", " 40s", " 22s"),
    ("1-availability", " 25s", " 24.9s"),
    ("1-availability", "3600s /20s /20s", "3600s /9s /9s"),
];

pub fn lesson(name: &str) -> Lesson {
    if let Some(built_in) = built_in_lessons().iter().find(|lesson| lesson.name == name) {
        return Lesson::parse(built_in.json).expect(name);
    }
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("assets/course");
    Lesson::from_prose(&fs::read_to_string(folder.join(format!("{name}.en.md"))).expect(name), "").expect(name)
}

/// Returns the time of each step, after a `/` if the step has another scenario than the one before it.
fn moments(lesson: &Lesson) -> Vec<String> {
    let mut before = None;
    let sessions = lesson.steps.iter().map(|step| &step.snapshot.session);
    sessions
        .map(|session| {
            let mark = if before.replace(&session.scenario) == Some(&session.scenario) { "" } else { "/" };
            format!("{mark}{}", time_text(session.now.us()))
        })
        .collect()
}

#[test]
fn released_steps_keep_their_numbers() {
    assert_eq!(RELEASED.lines().count(), 17);
    for (name, released) in RELEASED.lines().filter_map(|line| line.split_once(' ')) {
        let moved = MOVED.iter().filter(|(lesson, ..)| *lesson == name);
        let released = moved.fold(released.to_owned(), |steps, (_, from, to)| steps.replacen(from, to, 1));
        let (released, mut current) = (released.split(' ').collect::<Vec<_>>(), moments(&lesson(name)));
        current.truncate(released.len());
        assert_eq!(current, released, "{name}: add steps at the end, or migrate saved progress and step links");
    }
}

/// A word from the heading or the remedy of each step of the chapters whose moments follow their evidence.
const TOPICS: [(&str, &str); 3] = [
    (
        "service",
        "machine nginx passive balancer keepalived Takeover crashes weight blocked address returns stale setting whole tier",
    ),
    (
        "overload",
        "spike useless limit shedding dependency cascading bulkhead database failover metastable breaker closes key stampede \
         coalescing avalanche jitter remedies",
    ),
    ("zones", "One RTO Two enough Three majority distance cities another Active-active Half compared zone"),
];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_steps_on_services_keep_their_topics() {
    for (name, topics) in TOPICS {
        let steps = lesson(name).steps;
        for (index, topic) in topics.split(' ').enumerate() {
            // A remedy is named in the explanation of the right choice, so that the heading doesn't give it away.
            let right = steps[index].turn.iter().flat_map(|turn| &turn.options).filter(|option| option.choice.right);
            let heading = right.fold(steps[index].text.en.lines().next().unwrap().to_owned(), |text, option| {
                text + &option.choice.why.en
            });
            assert!(heading.contains(topic), "{name}, step {}: {heading}", index + 1);
        }
    }
}

#[test]
fn the_chapters_on_elections_and_data_come_right_before_clusters() {
    let names: Vec<_> = chapters().iter().map(|chapter| chapter.name).collect();
    assert!(
        names.windows(5).any(|run| run == ["raft-election", "raft-log", "your-write", "lag", "3-clusters"]),
        "{names:?}"
    );
}

#[test]
fn the_chapters_on_services_come_right_before_the_cloud() {
    let names: Vec<_> = chapters().iter().map(|chapter| chapter.name).collect();
    let expected = ["5-code", "service", "overload", "zones", "kubernetes", "6-where-it-goes"];
    assert!(names.windows(6).any(|run| run == expected), "{names:?}");
}
