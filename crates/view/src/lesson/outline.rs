//! How a lesson refers to one of its steps: by its position, and by its subject.

use ha_lab_engine::lesson::{Importance, Lesson, Step};
use ha_lab_text::{Lang, step_of};

use super::{Line, Markup, Span, blocks, either};

/// The most characters of a subject that is taken from a paragraph.
const SUBJECT_CHARS: usize = 60;

/// Returns "Step 3 of 12", which counts only the core steps, or "Optional" for any other.
pub fn position(lang: Lang, lesson: &Lesson, index: usize) -> String {
    let core = |steps: &[Step]| steps.iter().filter(|step| step.importance == Importance::Core).count();
    match lesson.steps[index].importance {
        Importance::Core => step_of(lang, core(&lesson.steps[..=index]), core(&lesson.steps)),
        _ => lang.lesson().optional.to_owned(),
    }
}

/// Returns what a step is about: its heading, or else the first sentence of what it asks or says, or its scenario's title.
pub fn subject(lang: Lang, lesson: &Lesson, index: usize) -> String {
    let (step, markup) = (&lesson.steps[index], Markup::of(lesson));
    if let Some(Line::Heading(heading)) = blocks(either(lang, &step.text), markup).first() {
        return (*heading).to_owned();
    }
    let asked = step.question.iter().map(|question| &question.ask);
    let asked = asked.chain(step.turn.iter().map(|turn| &turn.ask)).chain(step.task.iter().map(|task| &task.ask));
    let texts = asked.chain([&step.text, &step.snapshot.session.scenario.title]);
    let mut lines = texts.flat_map(|text| blocks(either(lang, text), markup));
    lines
        .find_map(|line| if let Line::Words(spans) = line { Some(first_sentence(&spans)) } else { None })
        .unwrap_or_default()
}

fn first_sentence(spans: &[Span]) -> String {
    let words = |span: &Span| match *span {
        Span::Plain(words) | Span::Strong(words) | Span::Code(words) | Span::Link(words, _) | Span::Emphasis(words) => {
            words.to_owned()
        }
        Span::Formula(_) => "…".to_owned(),
        Span::Picture(picture) => picture.description.to_owned(),
    };
    let text: String = spans.iter().map(words).collect();
    let sentence = text.split(". ").next().and_then(|start| start.split('。').next()).unwrap_or_default();
    let Some((end, _)) = sentence.char_indices().nth(SUBJECT_CHARS) else {
        return sentence.trim_end_matches('.').to_owned();
    };
    let start = &sentence[..end];
    format!("{}…", start.rsplit_once([' ', '，']).map_or(start, |(whole_words, _)| whole_words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_has_a_subject_without_a_heading_and_only_core_steps_are_counted() {
        let lesson = Lesson::parse(
            r###"{ "lesson": 4, "steps": [
                { "moment": { "scenario": "crash" }, "text": { "en": "## Leases\nThey expire." } },
                { "importance": "optional", "text": { "en": "A **lease** lasts 2.5 s. Then it expires.", "zh": "租约会过期。然后呢？" } },
                { "text": { "en": "A is down." }, "question": { "ask": { "en": "Who is next?" }, "forecast": "master", "until": "9s" } },
                {} ] }"###,
        )
        .unwrap();
        let subjects = [0, 1, 2, 3].map(|index| subject(Lang::En, &lesson, index));
        assert_eq!(subjects, ["Leases", "A lease lasts 2.5 s", "Who is next?", "The master crashes"]);
        assert_eq!(subject(Lang::Zh, &lesson, 1), "租约会过期");
        assert_eq!([1, 2].map(|index| position(Lang::En, &lesson, index)), ["Optional", "Step 2 of 3"]);
    }
}
