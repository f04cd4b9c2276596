//! The glossary links in the texts of the course and the built-in lessons.

use ha_lab_engine::lesson::{Lesson, Step, built_in_lessons};
use ha_lab_engine::scenario::{parse, preset};
use ha_lab_text::Lang;
use ha_lab_view::guide::{Glossary, TermContext};
use ha_lab_view::lesson::{Line, Span, chapters, either, lines};

fn glossary() -> Glossary {
    Glossary::parse(include_str!("../../../../assets/texts/glossary.json")).unwrap()
}

fn lessons() -> Vec<(&'static str, Lesson)> {
    let text =
        |file| std::fs::read_to_string(format!("{}/../../assets/course/{file}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let course = chapters()
        .iter()
        .map(|chapter| (chapter.name, Lesson::from_prose(&text(chapter.en), &text(chapter.zh)).unwrap()));
    course.chain(built_in_lessons().iter().map(|lesson| (lesson.name, Lesson::parse(lesson.json).unwrap()))).collect()
}

/// Returns the words of a step that get a link, in lowercase, each with its term.
fn links(glossary: &Glossary, step: &Step, lang: Lang) -> Vec<(String, String)> {
    let context = TermContext::of_lesson(&step.snapshot.session.scenario);
    let challenge = step.challenge.iter().flat_map(|challenge| challenge.hints.iter().chain([&challenge.solution]));
    let spans =
        [&step.text, &step.notes].into_iter().chain(challenge).flat_map(|text| lines(either(lang, text))).flat_map(
            |line| match line {
                Line::Words(spans) => spans,
                Line::List(items) => items.into_iter().flat_map(|item| item.spans).collect(),
                Line::Table(rows) => rows.concat().concat(),
                Line::Heading(_) | Line::Code(_) | Line::Formula(_) => Vec::new(),
            },
        );
    let mut links = Vec::new();
    for span in spans {
        if let Span::Plain(text) | Span::Strong(text) = span {
            let marks = glossary.marks_in(lang, text, context);
            links.extend(
                marks.iter().map(|mark| (text[mark.at.clone()].to_lowercase(), glossary.terms[mark.term].id.clone())),
            );
        }
    }
    links
}

#[test]
fn a_word_is_linked_only_where_it_has_the_terms_meaning() {
    let glossary = glossary();
    for (scenario, lang, text, expected) in [
        ("vip-split-brain", Lang::En, "The backup no longer hears the VRRP master.", &["vrrp-backup", "vrrp"][..]),
        ("poison-write", Lang::En, "The backup is restored.", &["backup"]),
        ("slow-dependency", Lang::En, "Slow requests hold every worker.", &["worker-pool"]),
        ("worker-crash", Lang::En, "Worker A is about to crash.", &["worker"]),
        ("crash", Lang::En, "Decide in advance. A copies it to B, as the event log shows.", &[]),
        ("crash", Lang::En, "It watches the queues drain. Write the term on the board.", &[]),
        ("crash", Lang::En, "Retries triple the load of three copies.", &["retry", "copies"]),
        ("crash", Lang::Zh, "每秒放入 70 个令牌，只能二选一。谁会发现链路中断？", &[]),
        ("crash", Lang::Zh, "预投票就是预投票。", &["pre-vote"]),
    ] {
        let context = TermContext::of_lesson(&parse(preset(scenario).unwrap().json).unwrap());
        let marks = glossary.marks_in(lang, text, context);
        assert_eq!(marks.iter().map(|mark| &glossary.terms[mark.term].id).collect::<Vec<_>>(), expected, "{text}");
    }
    assert_eq!(glossary.marks(Lang::En, "Decide").len(), 1, "the label of a phase keeps its link");
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn ambiguous_terms_are_linked_only_in_the_lessons_about_them() {
    const ONLY_IN: [(&str, &[&str]); 4] = [
        ("backup", &["1-availability", "6-where-it-goes", "outage-gitlab", "outage-github", "zones"]),
        ("vrrp-backup", &["service", "8-challenges"]),
        ("worker", &["3-clusters", "locks", "8-challenges", "first-lecture"]),
        ("fencing-token", &["2-master-and-standbys", "3-clusters", "locks"]),
    ];
    let (glossary, mut wrong) = (glossary(), Vec::new());
    for (name, lesson) in lessons() {
        for (number, step) in (1..).zip(&lesson.steps) {
            for (word, term) in Lang::ALL.into_iter().flat_map(|lang| links(&glossary, step, lang)) {
                if ONLY_IN.iter().any(|(id, lessons)| *id == term && !lessons.contains(&name)) {
                    wrong.push(format!("{name}, step {number}: “{word}” opens {term}"));
                }
            }
        }
    }
    assert_eq!(wrong, [""; 0]);
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn lease_stale_reads_and_epoch_are_linked_in_the_step_that_first_uses_them() {
    let (glossary, mut missing) = (glossary(), Vec::new());
    for (name, lesson) in lessons() {
        for (term, words) in
            [("lease", [" lease", "租约"]), ("stale-read", ["tale read", "陈旧读"]), ("epoch", ["epoch", "任期"])]
        {
            for (lang, word) in Lang::ALL.into_iter().zip(words) {
                let first = lesson.steps.iter().position(|step| either(lang, &step.text).contains(word));
                if let Some(index) =
                    first.filter(|index| links(&glossary, &lesson.steps[*index], lang).iter().all(|(_, id)| id != term))
                {
                    missing.push(format!("{name}, step {}: {word}", index + 1));
                }
            }
        }
    }
    assert_eq!(missing, [""; 0]);
}
