//! Grades one solution by simulating it. Nothing that the solution says about its result or its variant is used.

use std::collections::BTreeMap;
use std::rc::Rc;

use ha_lab_engine::lesson::{Step, Student, TaskName, Verdict};
use ha_lab_engine::scenario::{Scenario, to_value};
use ha_lab_study::judge::{GradedRun, Submission, graded_scenario};
use ha_lab_text::lesson::homework::{task, variant};
use ha_lab_view::forms::settings::pointer;
use ha_lab_view::text::judge::unfit;

use super::solution::Work;
use crate::language::{lang, localized, pick, tr};
use crate::limits::LimitReport;
use crate::progress;

/// The result of a solution that could be read.
pub struct Grade {
    /// The variant that it was graded against, or `None` for the original.
    pub variant: Option<usize>,
    /// The challenge's own system and the one that was graded, unless the solution is another kind of system.
    pub systems: Option<[Scenario; 2]>,
    /// The values of the settings that the challenge leaves open, if any of them was changed.
    pub answer: Option<String>,
    /// The runs, or why there were none.
    pub runs: Result<Rc<Runs>, String>,
    /// The warning that it was made for another task.
    pub other_task: Option<String>,
    /// The warning that it was graded against another variant than its author may expect.
    pub other_variant: Option<String>,
}

/// The results of a solution's runs.
pub struct Runs {
    pub count: u64,
    pub failed: u64,
    pub worst: Option<WorstRun>,
    pub limits: LimitReport,
}

/// The run that missed the goal by the most.
pub struct WorstRun {
    pub link: String,
    pub missed: Vec<Verdict>,
}

impl Grade {
    /// Whether the solution met the goal in every run.
    pub fn meets_goal(&self) -> bool {
        self.runs.as_ref().is_ok_and(|runs| runs.failed == 0)
    }

    /// Returns a warning for each limit of the simulator that the runs have reached.
    pub fn limit_warnings(&self) -> impl Iterator<Item = String> {
        self.runs.iter().flat_map(|runs| runs.limits.warnings())
    }

    /// Returns the percentage of the runs that met the goal, rounded down. Work for another task scores 0, and so does an
    /// unchanged system that passes some runs by luck.
    pub fn score(&self) -> u64 {
        let counts = self.other_task.is_none() && (self.answer.is_some() || self.meets_goal());
        self.runs.as_ref().ok().filter(|_| counts).map_or(0, |runs| 100 * (runs.count - runs.failed) / runs.count)
    }
}

/// Grades the solutions to one challenge.
pub struct Grader<'a> {
    step: &'a Step,
    task: &'a TaskName,
    runs: u64,
    /// The results by variant and system. Many students have the same answer.
    known: BTreeMap<(Option<usize>, String), Rc<Runs>>,
}

impl<'a> Grader<'a> {
    pub fn new(step: &'a Step, task: &'a TaskName, runs: u64) -> Self {
        Self { step, task, runs, known: BTreeMap::new() }
    }

    /// Grades the work of a student. Returns `None` after Ctrl-C.
    pub fn grade(&mut self, name: &str, work: &Work, student: &Student) -> Option<Grade> {
        let (variant, other_variant) = self.variant(work, student);
        let step = self.step.in_variant(variant);
        let start = &step.snapshot.session.scenario;
        let graded = graded_scenario(&step, &work.scenario).ok();
        let runs = match Submission::new(&step, &work.scenario) {
            Ok(submission) => {
                let key = (variant, graded.as_ref().map_or_default(Scenario::to_json));
                if !self.known.contains_key(&key) {
                    self.known.insert(key.clone(), Rc::new(simulate(name, &submission, self.runs)?));
                }
                Ok(Rc::clone(&self.known[&key]))
            }
            Err(why) => Err(unfit(lang(), &why)),
        };
        let answer = graded.as_ref().filter(|graded| *graded != start).map(|graded| {
            let (document, free) = (to_value(graded), step.challenge.iter().flat_map(|challenge| &challenge.free));
            free.filter_map(|path| document.pointer(&pointer(path))).map(ToString::to_string).collect()
        });
        let other_task = self.other_task(work, &step);
        let other_variant = other_variant.filter(|_| other_task.is_none());
        Some(Grade {
            variant,
            systems: graded.map(|graded| [start.clone(), graded]),
            answer,
            runs,
            other_task,
            other_variant,
        })
    }

    /// Whether the work was made for this challenge. That needs no simulation.
    pub fn accepts(&self, work: &Work) -> bool {
        work.drill.is_none() && self.other_task(work, self.step).is_none()
    }

    /// Returns the variant that applies, and a warning if it may be unexpected.
    fn variant(&self, work: &Work, student: &Student) -> (Option<usize>, Option<String>) {
        let selected = self.step.variant_of(student);
        let Some(hand_in) = work.hand_in.as_ref().filter(|hand_in| !hand_in.student.number.is_empty()) else {
            // The number is from elsewhere, such as the file's name, so the author may have worked on the original.
            if selected.is_none() || has_environment_of(&self.step.in_variant(selected), &work.scenario) {
                return (selected, None);
            }
            let warning = pick(
                "It has no student number inside, so it was graded against the original task.",
                "其中没有学号，因此按原题评分。",
            );
            return (None, Some(warning.to_owned()));
        };
        let warning = (hand_in.variant != selected).then(|| {
            let (stated, selected) = (variant(lang(), hand_in.variant), variant(lang(), selected));
            tr!(
                "It says “{stated}”, but was graded against “{selected}”, which the student number selects.",
                "作业中写的是{stated}，但已按学号对应的{selected}评分。"
            )
        });
        (selected, warning)
    }

    /// Returns a warning unless the work started from this challenge's system and, if it names a task, names this one.
    fn other_task(&self, work: &Work, step: &Step) -> Option<String> {
        if work.drill.is_some() {
            return Some(tr!("It is the hand-in of a drill, not of this challenge.", "提交的是值班演练，不是本题。"));
        }
        let (scenario, own) = (&work.scenario, &step.snapshot.session.scenario);
        let title = localized(&scenario.title);
        let mut variants = std::iter::once(None).chain((1..=variant_count(self.step)).map(Some));
        let has_system = !title.is_empty() && scenario.title == own.title
            || variants.any(|variant| has_environment_of(&self.step.in_variant(variant), scenario));
        let named = work.hand_in.as_ref().map(|hand_in| &hand_in.task);
        // A teacher may renumber the challenges or correct a title after setting the homework.
        let is_named = |named: &TaskName| {
            named.challenge == self.task.challenge
                || named.title == self.task.title && !localized(&named.title).is_empty()
        };
        // Only the course's task has a lesson. A teacher's own challenge may start from the same system, and have the same number.
        let is_own_lesson = self.task.lesson.is_some()
            && named.is_some_and(|named| named.lesson != self.task.lesson && named.title != self.task.title);
        if has_system && named.is_none_or(is_named) && !is_own_lesson {
            return None;
        }
        let advice = if is_own_lesson { format!("{}{}", pick(" ", ""), lesson_advice()) } else { String::new() };
        let title = named.map_or(title, |named| task(lang(), named.challenge, &localized(&named.title)));
        Some(if title.is_empty() {
            pick("It was not made for this challenge.", "提交的不是本题。").to_owned()
        } else {
            tr!("It was made for “{title}”, not for this challenge.{advice}", "提交的是“{title}”，不是本题。{advice}")
        })
    }
}

pub fn lesson_advice() -> &'static str {
    pick("For your own lesson, add --lesson FILE.", "批改自编课程的挑战时，请加上 --lesson 文件。")
}

/// Returns the number of a challenge's variants.
pub fn variant_count(step: &Step) -> usize {
    step.challenge.as_ref().map_or(0, |challenge| challenge.variants.len())
}

/// Whether a solution has the challenge's clients, network and faults, and differs only in settings that are open.
fn has_environment_of(step: &Step, solution: &Scenario) -> bool {
    graded_scenario(step, solution).is_ok_and(|mut graded| {
        (graded.title, graded.story) = (solution.title.clone(), solution.story.clone());
        graded.seed = solution.seed;
        graded == *solution
    })
}

fn simulate(name: &str, submission: &Submission, count: u64) -> Option<Runs> {
    let label = tr!("{count} runs of {name}", "{name} 的 {count} 次运行");
    let runs = progress::track(&label, |progress| submission.seeds_watched(count, progress::cores(), progress));
    if (runs.len() as u64) < count {
        return None;
    }
    let limits = LimitReport::of(runs.iter().map(|run| run.limit_reached));
    let failed: Vec<GradedRun> = runs.into_iter().filter(|run| !run.holds()).collect();
    let worst = failed.iter().max_by_key(|run| (run.miss(), std::cmp::Reverse(run.world))).map(|run| WorstRun {
        link: submission.snapshot(run.world).to_link(),
        missed: run.verdicts.iter().filter(|verdict| !verdict.holds).copied().collect(),
    });
    Some(Runs { count, failed: failed.len() as u64, worst, limits })
}
