//! The course and the famous outages: claims about runs are simulated, numbers are computed, and both languages agree.

mod answers;
mod programs;
mod terms;

use std::fs;
use std::path::Path;

use ha_lab_engine::lesson::{Importance, Lesson};
use ha_lab_study::judge::Submission;
use ha_lab_study::{MergedResults, Scheduler, Task, WorkerMessage};
use ha_lab_test_support::cli::halab;
use ha_lab_view::lesson::{Line, Span, chapters, lines};
use serde_json::Value;

fn text(name: &str) -> String {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("assets/course").join(name);
    fs::read_to_string(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

pub fn chapter(name: &str) -> Lesson {
    let lesson = Lesson::from_prose(&text(&format!("{name}.en.md")), &text(&format!("{name}.zh.md")));
    lesson.unwrap_or_else(|problems| panic!("{name}: {problems}"))
}

fn built_in(name: &str) -> Lesson {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("assets/lessons/{name}.json"));
    Lesson::parse(&fs::read_to_string(file).expect(name)).unwrap_or_else(|problems| panic!("{name}: {problems}"))
}

/// Returns the rows of a text's table, without the header.
fn rows(text: &str) -> Vec<Vec<Vec<Span<'_>>>> {
    let table = lines(text).into_iter().find_map(|line| if let Line::Table(rows) = line { Some(rows) } else { None });
    table.expect("the step has a table").split_off(1)
}

/// Returns the exit status and output of `halab check`.
fn check(path: &str) -> (Option<i32>, String) {
    let output = halab(&["check", path]);
    (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8"))
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn claims_numbers_links_and_translations_of_every_chapter_hold() {
    assert!(chapters().len() >= 18, "twelve chapters, the challenges and five outages");
    let mut computed = 0;
    for entry in chapters() {
        let (status, output) = check(&format!("assets/course/{}", entry.en));
        assert_eq!(status, Some(0), "{output}");
        computed += output.matches("; computed: ").count();
        let lesson = chapter(entry.name);
        assert_eq!(lesson.steps.len(), entry.steps, "{}", entry.name);
        let core = (0..entry.steps).filter(|step| lesson.steps[*step].importance == Importance::Core);
        assert_eq!(core.collect::<Vec<_>>(), entry.core_steps, "{}", entry.name);
        assert!(!lesson.title.zh.is_empty(), "{} has both languages", entry.name);
        for question in lesson.steps.iter().filter_map(|step| step.question.as_ref()) {
            let reasons = question.choices.iter().map(|choice| &choice.why);
            let mut reasons = reasons.chain(question.forecast.iter().map(|forecast| &forecast.why));
            assert!(reasons.all(|why| !why.en.is_empty()), "every answer is explained: {}", question.ask.en);
        }
    }
    assert!(computed >= 10, "{computed} numbers were computed");
}

#[test]
fn check_reports_what_a_change_has_broken() {
    const EN: &str = r#"# A year
## One machine
```lab
{ "moment": { "scenario": "crash", "at": "11s" } }
```
```theory
{ "family": "single", "params": { "model": "single", "mttf_hours": 720, "mttr_hours": 1 },
  "says": { "downtime_minutes_per_year_365d": "729" } }
```
```claims
[ { "moment": { "at": "1s" }, "claim": { "master": "A" } } ]
```
```log
{ "A crashes": [10] }
```
Down for 729 minutes. See [this](?scenario=crash&at=9s) and [that](?lesson=5-code&step=2), not `calls[0](x)`.
"#;
    const ZH: &str = "停机 729 分钟。见[这里](?scenario=crash&at=9s)和[那里](?lesson=5-code&step=2)。";
    let changed = |from: &str, to: &str| {
        let stem = format!("{}/changed", env!("CARGO_TARGET_TMPDIR"));
        fs::write(format!("{stem}.en.md"), EN.replace(from, to)).unwrap();
        fs::write(format!("{stem}.zh.md"), format!("# 一年\n## 一台机器\n{ZH}").replace(from, to)).unwrap();
        check(&format!("{stem}.en.md"))
    };
    let (status, output) = changed("See", "Watch");
    assert_eq!(status, Some(0), "{output}");
    for (from, to, expected) in [
        ("=crash", "=crush", "The link ?scenario=crush&at=9s leads nowhere."),
        ("step=2", "step=99", "The link ?lesson=5-code&step=99 leads nowhere."),
        ("[这里]", "这里", "The link ?scenario=crash&at=9s is missing in Chinese."),
        (ZH, "", "The text is missing in Chinese."),
        ("729", "730", "downtime_minutes_per_year_365d: 730; computed: 729"),
        ("for 729", "for 7290", "The English text does not say 729."),
        ("机 729", "机 72", "The Chinese text does not say 729."),
        ("says", "said", "The theory block cannot be used: unknown field `said`"),
        ("\"A\"", "\"B\"", "At 00:01.000, Master: B; found: A"),
        ("[10]", "[9]", "“A crashes” in the seconds [9]; found: [10]"),
    ] {
        let (status, output) = changed(from, to);
        assert!(status == Some(1) && output.contains(&format!("FAILS  {expected}")), "{expected}\n{output}");
    }
}

/// The topics of the article that the course is based on, with one line for each of its six parts.
const CONTENTS: [&str; 6] = [
    "Why high availability",
    "Availability, Redundancy, Failure detection, Recovery, Load balancing, Fault tolerance, Distributed systems",
    "Master and standby, Standby formula, Clusters, Cluster managers, Cluster formula",
    "Standby code, Cluster code",
    "Cloud native, Edge computing, AI, Security, Privacy",
    "How to choose, Monitoring, Fault injection, User feedback",
];

#[test]
fn every_topic_of_the_article_leads_to_a_step_with_a_run() {
    let index = chapter("7-choosing").steps.pop().unwrap().text;
    let topics: Vec<_> = CONTENTS.iter().flat_map(|part| part.split(", ")).map(Span::Plain).collect();
    assert_eq!(rows(&index.en).iter().map(|row| row[0][0]).collect::<Vec<_>>(), topics);
    for row in [rows(&index.en), rows(&index.zh)].concat() {
        let Span::Link(heading, to) = row[1][0] else { panic!("no link in {row:?}") };
        let (name, number) = to.strip_prefix("?lesson=").and_then(|to| to.split_once("&step=")).unwrap();
        let step = chapter(name).steps.swap_remove(number.parse::<usize>().unwrap() - 1);
        let headings = [&step.text.en, &step.text.zh].map(|text| lines(text).remove(0));
        assert!(headings.contains(&Line::Heading(heading)), "{to} is {headings:?}, not {heading}");
        assert!(step.claim.is_some_and(|claim| !claim.facts.is_empty()), "{to} has a claim about its run");
    }
}

/// `halab check` compares the `log` block with the run. This test compares the table with the block.
#[test]
fn the_time_axis_of_each_outage_has_the_times_of_its_run() {
    for outage in chapters().iter().filter(|chapter| chapter.name.starts_with("outage-")) {
        let prose = text(outage.en);
        let block = prose.split("```log\n").nth(1).and_then(|rest| rest.split("```").next()).expect(outage.name);
        let block: Value = serde_json::from_str(block).unwrap();
        let mut logged: Vec<_> = block.as_object().unwrap().values().filter_map(|times| times[0].as_u64()).collect();
        logged.sort_unstable();
        assert!(logged.len() >= 3, "{}", outage.name);
        let axis = chapter(outage.name).steps.swap_remove(1).text;
        for text in [&axis.en, &axis.zh] {
            let seconds = rows(text).into_iter().filter_map(|row| match row[2][0] {
                Span::Plain(time) => time.split(' ').find_map(|word| word.parse::<u64>().ok()),
                _ => None,
            });
            assert_eq!(seconds.collect::<Vec<_>>(), logged, "{}", outage.name);
        }
    }
}

#[test]
fn a_chapter_that_is_saved_keeps_its_comparison() {
    let lesson = chapter("3-clusters");
    assert!(lesson.steps.iter().any(|step| step.beside.is_some()));
    assert_eq!(Lesson::parse(&lesson.to_json()), Ok(lesson));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_chapters_on_services_point_at_their_subjects_and_keep_their_turns_when_saved() {
    for name in ["service", "overload", "zones", "kubernetes"] {
        let lesson = chapter(name);
        let without_subject = lesson.steps.iter().filter(|step| step.subject.is_empty() && step.task.is_none()).count();
        assert!(without_subject <= 3, "{name}: {without_subject} steps have no subject");
        assert!(lesson.steps.iter().filter(|step| step.turn.is_some()).count() >= 3, "{name}");
        assert!(Lesson::parse(&lesson.to_json()) == Ok(lesson), "{name}");
    }
}

/// `halab check` compares the chapter's times with its runs. This test compares the settings that it quotes.
#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_chapter_on_kubernetes_quotes_the_settings_of_its_scenarios() {
    let steps = chapter("kubernetes").steps;
    for (number, setting) in [
        (2, "node_monitor_grace_period_us"),
        (3, "deployment/toleration_us"),
        (12, "deployment/startup_us"),
        (12, "deployment/liveness_probe/period_us"),
    ] {
        let step = &steps[number - 1];
        let scenario: Value = serde_json::from_str(&step.snapshot.session.scenario.to_json()).unwrap();
        let us = scenario.pointer(&format!("/service/kubernetes/{setting}")).and_then(Value::as_u64).expect(setting);
        for (text, unit) in [(&step.text.en, "seconds"), (&step.text.zh, "秒")] {
            assert!(text.contains(&format!(" {} {unit}", us / 1_000_000)), "{setting}: {text}");
        }
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn workers_and_the_command_line_judge_alike() {
    let steps = chapter("8-challenges").steps;
    let submissions: Vec<_> =
        steps.iter().filter_map(|step| Submission::new(step, &step.snapshot.session.scenario).ok()).collect();
    assert!(submissions.len() >= 12);
    for submission in submissions {
        let mut scheduler = Scheduler::new(Task::Judge(submission.case()));
        let [first, second] = [(); 2].map(|()| scheduler.hand_out().unwrap());
        for (number, job) in [second, first] {
            let WorkerMessage::Answer(answer) = WorkerMessage::read(&WorkerMessage::to(&job.to_json()).to_json())
            else {
                panic!("no answer")
            };
            scheduler.take(number, answer).unwrap();
        }
        assert_eq!(*scheduler.sum(), MergedResults::Judged(vec![submission.world(0), submission.world(1)]));
    }
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_core_chapter_has_a_task_and_no_position_of_a_button_usually_wins() {
    let (mut first, mut last, mut turns) = (0, 0, 0);
    for entry in chapters().iter().filter(|chapter| chapter.is_core()) {
        let steps = chapter(entry.name).steps;
        let core = || entry.core_steps.iter().map(|index| &steps[*index]);
        assert!(core().any(|step| step.task.is_some()), "{}", entry.name);
        for turn in core().flat_map(|step| &step.turn) {
            first += usize::from(turn.options[0].choice.right);
            last += usize::from(turn.options.last().unwrap().choice.right);
            turns += 1;
        }
    }
    assert!(2 * first.max(last) <= turns, "of {turns}, the first wins {first} and the last {last}");
}
