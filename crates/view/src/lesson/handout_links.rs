//! The links of a printed handout, and which of them get a QR code.

use ha_lab_engine::lesson::Edition;

use super::{Playback, address, lesson_address};
use crate::export::qr;

/// The longest link that is printed as a code beside every step, where it is about 6 cm wide.
const MAX_BESIDE_STEP: usize = 1_200;

/// Where a handout has its QR codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Codes {
    /// Each step has a code that opens the lesson there.
    Steps,
    /// One large code opens the lesson.
    Lesson,
    /// The lesson fits no code, so each step's code opens only its run.
    Runs,
}

/// The links to a lesson and its steps.
#[derive(Clone, Debug)]
pub struct HandoutLinks {
    /// The query or fragment that holds the whole lesson, if it has no name.
    lesson: Option<String>,
    /// The [`address`] of each step.
    steps: Vec<String>,
}

impl HandoutLinks {
    /// Returns the links to an edition. A lesson with a name is public anyway, and is linked by that.
    pub fn new(playback: &Playback, edition: Edition) -> Self {
        Self {
            lesson: playback.name.is_none().then(|| lesson_address(&playback.lesson, None, edition)),
            steps: (0..playback.lesson.steps.len()).map(|step| address(playback, step)).collect(),
        }
    }

    /// Returns where the codes are, if the lab is at the URL `base`.
    pub fn codes(&self, base: &str) -> Codes {
        match self.lesson.as_ref().map(|lesson| base.len() + lesson.len()) {
            None | Some(..=MAX_BESIDE_STEP) => Codes::Steps,
            Some(..=qr::LONGEST_ON_PAPER) => Codes::Lesson,
            Some(_) => Codes::Runs,
        }
    }

    /// Returns the URL of a lesson that has no name.
    pub fn lesson(&self, base: &str) -> Option<String> {
        self.lesson.as_ref().map(|lesson| format!("{base}{lesson}"))
    }

    /// Returns the URL of a step.
    pub fn step(&self, base: &str, index: usize) -> String {
        let lesson = self.lesson.as_ref().filter(|_| self.codes(base) != Codes::Runs);
        match lesson.and_then(|lesson| lesson.split_once('#')) {
            Some(("", fragment)) => format!("{base}?step={}#{fragment}", index + 1),
            Some((query, fragment)) => format!("{base}{query}&step={}#{fragment}", index + 1),
            None => format!("{base}{}", self.steps[index]),
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::{Lesson, built_in_lessons};

    use super::*;

    const BASE: &str = "https://example.org/lab/";

    #[test]
    fn a_code_opens_an_own_lesson_at_its_step_without_what_the_edition_leaves_out() {
        for (lang, query) in [("en", "?step=2#"), ("zh", "?lang=zh&step=2#")] {
            let step =
                format!(r#"{{"moment": {{"scenario": "crash"}}, "text": {{"{lang}": "A"}}, "notes": {{"en": "B"}}}}"#);
            let lesson = Lesson::parse(&format!(r#"{{"lesson": 2, "steps": [{step}, {step}]}}"#)).unwrap();
            let links = HandoutLinks::new(&Playback::new(lesson.clone(), None).unwrap(), Edition::WithoutAnswers);
            let url = links.step(BASE, 1);
            assert!(url.starts_with(&format!("{BASE}{query}")), "{url}");
            assert_eq!(
                (links.codes(BASE), Lesson::from_link(&url)),
                (Codes::Steps, Ok(lesson.edition(Edition::WithoutAnswers)))
            );
        }
    }

    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn a_longer_lesson_has_one_code_and_the_longest_has_those_of_its_runs() {
        let lecture = built_in_lessons().iter().find(|lesson| lesson.name == "first-lecture").unwrap();
        let lecture = Lesson::parse(lecture.json).unwrap();
        let mut seen = Vec::new();
        for steps in 1..=lecture.steps.len() {
            let lesson = Lesson { steps: lecture.steps[..steps].to_vec(), ..lecture.clone() };
            let links = HandoutLinks::new(&Playback::new(lesson, None).unwrap(), Edition::Students);
            let codes = links.codes(BASE);
            let printed =
                if codes == Codes::Lesson { links.lesson(BASE).unwrap() } else { links.step(BASE, steps - 1) };
            assert!(printed.len() <= qr::LONGEST_ON_PAPER);
            assert_eq!(Lesson::from_link(&printed).is_ok(), codes != Codes::Runs);
            seen.push(codes);
        }
        seen.dedup();
        assert_eq!(seen, [Codes::Steps, Codes::Lesson, Codes::Runs]);
        let named =
            HandoutLinks::new(&Playback::new(lecture, Some("first-lecture".into())).unwrap(), Edition::Students);
        assert_eq!(
            (named.codes(BASE), named.step(BASE, 2)),
            (Codes::Steps, format!("{BASE}?lesson=first-lecture&step=3"))
        );
    }
}
