//! The built-in tasks: each has its goal in words, and accepts its solution at other times and in another order.

use ha_lab_engine::lesson::{Lesson, LessonTask, Step, TaskState};
use ha_lab_engine::player::Session;
use ha_lab_sim::Micros;
use ha_lab_test_support::sampling::on_all_cores;
use ha_lab_view::lesson::chapters;

/// How long a reader waits before the first action, and between actions that the solution takes together.
const DELAYS_US: [Micros; 4] = [0, 350_000, 2_300_000, 6_700_000];
const GAPS_US: [Micros; 3] = [0, 350_000, 1_900_000];

fn tasks() -> Vec<(String, Step)> {
    let lessons =
        crate::built_in_lessons::lessons().into_iter().map(|(path, text)| (path, Lesson::parse(&text).unwrap()));
    let chapters = chapters().iter().map(|chapter| (chapter.name.to_owned(), crate::course::chapter(chapter.name)));
    let steps = |(name, lesson): (String, Lesson)| {
        (1..).zip(lesson.steps).map(move |(number, step)| (format!("{name}, step {number}"), step))
    };
    lessons.chain(chapters).flat_map(steps).filter(|(_, step)| step.task.is_some()).collect()
}

/// Plays an attempt as the page does, which stops at the first verdict.
fn verdict(step: &Step, task: &LessonTask, attempt: Session) -> TaskState {
    let (mut player, start) = attempt.resume();
    let states = (0..1_500).map(|tenth| {
        player.play(start.after(tenth * 100_000), || false);
        task.state(step, &player)
    });
    states.into_iter().find(|state| matches!(state, TaskState::Met | TaskState::Missed)).unwrap_or(TaskState::Running)
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_task_has_a_goal_in_words_and_accepts_its_solution_later_and_reordered() {
    let (tasks, failures) = (tasks(), std::sync::Mutex::new(Vec::new()));
    assert!(tasks.len() >= 18);
    on_all_cores(tasks, |(name, step)| {
        let (task, start) = (step.task.as_ref().unwrap(), step.snapshot.session.now);
        assert!(!task.label.en.is_empty() && !task.label.zh.is_empty(), "{name}");
        let solved = task.solved_run(&step);
        let earlier = step.snapshot.session.actions.iter().filter(|(at, _)| *at <= start).count();
        let has_groups = solved.actions[earlier..].windows(2).any(|pair| pair[0].0 == pair[1].0);
        // A task may be to act before a scheduled fault.
        let scheduled = solved.scenario.faults.scheduled.iter().map(|entry| entry.span_us().0);
        let deadline = scheduled.filter(|at_us| *at_us > start.us()).min().unwrap_or(Micros::MAX);
        for delay_us in DELAYS_US.into_iter().filter(|delay_us| start.us() + delay_us < deadline) {
            let orders = GAPS_US.into_iter().flat_map(|gap_us| [(gap_us, false), (gap_us, true)]);
            for (gap_us, is_reversed) in orders.take(if has_groups { usize::MAX } else { 1 }) {
                let mut attempt = solved.clone();
                for group in attempt.actions[earlier..].chunk_by_mut(|one, next| one.0 == next.0) {
                    if is_reversed {
                        group.reverse();
                    }
                    (0..).zip(group).for_each(|(place, (at, _))| *at = at.after(delay_us + place * gap_us));
                }
                let state = verdict(&step, task, attempt);
                if state != TaskState::Met {
                    failures
                        .lock()
                        .unwrap()
                        .push(format!("{name}: {state:?} after {delay_us}, gap {gap_us}, reversed {is_reversed}"));
                }
            }
        }
    });
    assert_eq!(failures.into_inner().unwrap(), [""; 0]);
}

#[test]
fn the_manager_may_lose_any_two_of_its_servers() {
    let step = crate::course::chapter("3-clusters").steps.swap_remove(21);
    for (first, second) in [("M2", "M3"), ("M3", "M1")] {
        let mut attempt = step.snapshot.session.clone();
        for (after_us, name) in [(0, first), (350_000, second)] {
            let kill =
                ha_lab_engine::scenario::read_event(&format!("kill {name}"), &attempt.scenario).unwrap().remove(0);
            attempt.actions.push((attempt.now.after(after_us), kill));
        }
        assert_eq!(verdict(&step, step.task.as_ref().unwrap(), attempt), TaskState::Met, "{first} and {second}");
    }
}
