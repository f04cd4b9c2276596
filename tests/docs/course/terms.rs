//! No step uses a term of the glossary before the course has taught it. A step teaches a term by setting it in bold.

use std::collections::BTreeSet;

use ha_lab_engine::lesson::{Importance, Lesson, Panel, Step};
use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::Text;
use ha_lab_text::{Lang, Names};
use ha_lab_view::families::service::stage::GaugeChoice;
use ha_lab_view::guide::{Glossary, TermContext};
use ha_lab_view::lesson::marked::{Among, last_runs, of_step};
use ha_lab_view::lesson::subject::STAGE_SIZES;
use ha_lab_view::lesson::{Chapter, chapters, either};
use ha_lab_view::stage::View;
use ha_lab_view::stage::layout::scaling::{Zoom, fit_stage};
use ha_lab_view::stage::layout::{RouterKind, StageOptions};

use super::{built_in, chapter};

/// The glossary's spellings that need no teaching, because the course uses them in their everyday sense.
const COMMON_WORDS: &str = "available, backup, backups, conflicting writes, copies, degraded, detect, detection, distributed systems, \
    downtime, elect, false alarm, lost write, lost writes, member, members, outage, outages, overloaded, restoring, retries, \
    two masters, vote, votes, \
    备份, 成员, 冲突的写入, 丢失的写入, 复制, 副本, 过载, 机房, 检测, 落后, 投票, 选票, 中断, 重试";

/// A reader's way through lessons in one language.
#[derive(Clone)]
struct Reader<'a> {
    glossary: &'a Glossary,
    lang: Lang,
    known: BTreeSet<&'a str>,
}

impl<'a> Reader<'a> {
    fn new(glossary: &'a Glossary, lang: Lang) -> Self {
        Self { glossary, lang, known: BTreeSet::new() }
    }

    /// Returns the identifier and the spelling of each term in a text.
    fn terms(&self, text: &str, context: TermContext) -> Vec<(&'a str, String)> {
        let marks = self.glossary.marks_in(self.lang, text, context);
        marks
            .iter()
            .map(|mark| (self.glossary.terms[mark.term].id.as_str(), text[mark.at.clone()].to_owned()))
            .collect()
    }

    /// Reads texts that are on the screen together, and returns the terms in them that are still unknown.
    fn read(&mut self, texts: &[String], step: &Step) -> Vec<String> {
        let scenario = &step.snapshot.session.scenario;
        for bold in texts.iter().flat_map(|text| text.split("**").skip(1).step_by(2)) {
            let taught = self.terms(bold, TermContext::of(scenario));
            self.known.extend(taught.into_iter().map(|(id, _)| id));
        }
        let used = texts.iter().flat_map(|text| self.terms(&without_names(text), TermContext::of_lesson(scenario)));
        let is_common = |spelling: &str| COMMON_WORDS.split(", ").any(|word| word.eq_ignore_ascii_case(spelling));
        let unknown: BTreeSet<_> =
            used.filter(|(id, spelling)| !self.known.contains(id) && !is_common(spelling)).collect();
        unknown.into_iter().map(|(id, spelling)| format!("{id} ({spelling})")).collect()
    }

    /// Reads a lesson, and returns the terms that come too early. What an optional step teaches holds only until the next core step.
    fn take(&mut self, name: &str, lesson: &Lesson, pictures: &[[Vec<Text>; 2]]) -> Vec<String> {
        let (mut faults, mut on_detour) = (Vec::new(), None);
        // A chapter opens at its first core step, and its end links to the steps before that.
        let (steps, first) =
            (lesson.steps.iter().enumerate(), lesson.steps.iter().position(|it| it.importance == Importance::Core));
        for (index, step) in steps.cycle().skip(first.unwrap_or(0)).take(lesson.steps.len()) {
            let reader = match step.importance {
                Importance::Core => {
                    on_detour = None;
                    &mut *self
                }
                Importance::Optional => on_detour.get_or_insert_with(|| self.clone()),
                Importance::Unlisted => continue,
            };
            let lang = reader.lang;
            for (texts, picture) in texts(step).iter().zip(&pictures[index]) {
                let all: Vec<_> =
                    texts.iter().copied().chain(picture).map(|text| either(lang, text).to_owned()).collect();
                let unknown = reader.read(&all, step);
                faults.extend(
                    (!unknown.is_empty()).then(|| format!("{name}, step {}: {}", index + 1, unknown.join(", "))),
                );
            }
        }
        faults
    }
}

/// Removes the heading and the links, which name what comes later.
fn without_names(text: &str) -> String {
    let text = text.strip_prefix("## ").map_or(text, |rest| rest.split_once('\n').unwrap_or_default().1);
    let after_link = |part: &str| part.split_once("](").and_then(|(_, rest)| Some(rest.split_once(')')?.1.to_owned()));
    text.split('[').map(|part| after_link(part).unwrap_or_else(|| part.to_owned())).collect::<Vec<_>>().join(" ")
}

/// Returns a step's texts before the reader has answered, and those that the answer adds.
fn texts(step: &Step) -> [Vec<&Text>; 2] {
    let (mut before, mut after) = (vec![&step.text], Vec::new());
    let options = step.turn.iter().flat_map(|turn| &turn.options).map(|option| &option.choice);
    for choice in step.question.iter().flat_map(|question| &question.choices).chain(options) {
        before.push(&choice.text);
        after.push(&choice.why);
    }
    before.extend(step.question.iter().map(|question| &question.ask).chain(step.turn.iter().map(|turn| &turn.ask)));
    before.extend(step.task.iter().flat_map(|task| [&task.ask, &task.label]));
    after.extend(
        step.forecast().map(|forecast| &forecast.why).into_iter().chain(step.task.iter().map(|task| &task.why)),
    );
    [before, after]
}

/// Returns the texts of the stage and of the marked events at a step's moment, and when it stops.
fn pictures(lesson: &Lesson, index: usize) -> [Vec<Text>; 2] {
    let step = &lesson.steps[index];
    if step.is_text_only
        || step.panels().contains(&Panel::Calculator)
        || step.snapshot.session.scenario.paper_raft().is_some()
    {
        return Default::default();
    }
    let (mut first, now) = step.snapshot.session.clone().resume();
    first.seek(now);
    [vec![first], last_runs(&lesson.steps, index, || false)].map(|runs| {
        let mut texts = Vec::new();
        for run in &runs {
            let [en, zh] = Lang::ALL.map(|lang| on_stage(run, step, lang));
            texts.push(Text { en, zh });
            texts.extend(of_step(run, None, step, Among::All).into_iter().map(|mark| mark.label));
        }
        texts
    })
}

/// Returns the texts on a laptop's stage, each in a line.
fn on_stage(run: &Player, step: &Step, lang: Lang) -> String {
    let (config, names) = (run.world().config(), Names::of_player(run));
    let subject = step
        .subject
        .iter()
        .filter_map(|it| Some((run.run().resolve(it.machine).ok()?, GaugeChoice::parse(&it.shows, &names))));
    let focus = &subject.collect::<Vec<_>>();
    let options = StageOptions::of(run, &names).with_drawing(run, &names, &step.drawn()).read_only();
    let (stage, _) = fit_stage(&config.layout, RouterKind::from(&config.router), STAGE_SIZES[0], &options, Zoom::NONE);
    let picture = View { focus, is_in_lesson: true, ..View::new(run, &stage, &names, lang) }.picture();
    let of_cards = picture.cards.iter().flat_map(|card| card.texts(&names, lang));
    let of_hubs = picture.hubs.iter().filter_map(|hub| Some(hub.text.as_ref()?.0.to_string()));
    of_cards.chain(of_hubs).chain(picture.failures.iter().map(|it| it.text.clone())).collect::<Vec<_>>().join("\n")
}

fn glossary() -> Glossary {
    Glossary::parse(include_str!("../../../assets/texts/glossary.json")).unwrap()
}

fn take(readers: &mut [Reader; 2], name: &str, lesson: &Lesson) -> Vec<String> {
    let pictures: Vec<_> = (0..lesson.steps.len()).map(|index| pictures(lesson, index)).collect();
    readers.iter_mut().flat_map(|reader| reader.take(name, lesson, &pictures)).collect()
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_step_uses_a_term_before_it_is_taught() {
    let glossary = glossary();
    let newcomers = || Lang::ALL.map(|lang| Reader::new(&glossary, lang));
    let mut faults = take(&mut newcomers(), "first-lecture", &built_in("first-lecture"));
    let mut readers = newcomers();
    faults.extend(take(&mut readers, "first-ten-minutes", &built_in("first-ten-minutes")));
    // The other chapters build on the whole core path, and on each other in their order.
    let (core, others): (Vec<&Chapter>, Vec<_>) = chapters().iter().partition(|entry| entry.is_core());
    for entry in core.into_iter().chain(others) {
        faults.extend(take(&mut readers, entry.name, &chapter(entry.name)));
    }
    assert!(faults.is_empty(), "{} places:\n{}", faults.len(), faults.join("\n"));
}

#[test]
fn a_term_on_a_card_or_from_an_optional_step_is_not_taught() {
    let lesson = r#"{"lesson": 8, "steps": [
        {"moment": {"scenario": "crash", "at": "5s"}, "text": {"en": "A **master** has **standbys**. See [leases](?lesson=locks)."}},
        {"stage": false, "importance": "optional", "text": {"en": "A **witness** helps. The witness is small."}},
        {"stage": false, "text": {"en": "The master needs a witness."}}]}"#;
    let (glossary, lesson) = (glossary(), Lesson::parse(lesson).unwrap());
    let pictures: Vec<_> = (0..3).map(|index| pictures(&lesson, index)).collect();
    let faults = Reader::new(&glossary, Lang::En).take("it", &lesson, &pictures);
    assert_eq!(faults, ["it, step 1: proxy (Proxy)", "it, step 1: proxy (Proxy)", "it, step 3: witness (witness)"]);
}
