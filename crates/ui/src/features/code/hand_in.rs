//! Handing the program in, as a file or a link.

use ha_lab_engine::lesson::{Student, limits};
use ha_lab_engine::scenario::read_back;
use ha_lab_levels::{Check, HandIn, Level, Progress, Report};
use ha_lab_systems::ha::script::MAX_CHARACTERS;
use yew::{Html, InputEvent, html};

use super::Msg;
use super::view::button;
use crate::browser::{self, STUDENT_KEY, Store};
use crate::core::request::SNAPSHOT_PREFIX;
use crate::core::{Effect, Lab, Link};
use crate::widgets::form::input_value;

/// The student's name and number, as they are typed.
#[derive(Clone, Default)]
pub struct Author(pub [String; 2]);

#[derive(Clone, Copy)]
pub enum Delivery {
    File,
    Link,
    /// Only the program, as a `.rhai` file.
    Source,
}

/// The levels that a program passes. The ticks show what any earlier program has passed.
#[derive(Default)]
pub struct Grade {
    known: Option<(String, u8)>,
    check: Option<(String, Check)>,
}

impl Grade {
    /// Returns the highest level that this program passes, if that is known.
    pub fn of(&self, source: &str) -> Option<u8> {
        self.known.as_ref().filter(|(known, _)| known == source).map(|(_, level)| *level)
    }

    /// Keeps the result of a check, unless that has left later levels untried.
    pub fn learn(&mut self, report: &Report, is_preview: bool) {
        let source = report.replay.as_ref().and_then(|replay| replay.scenario.script()).filter(|_| !is_preview);
        if let Some(source) = source.filter(|_| report.failed_runs > 0 || report.passed == Level::LAST.number()) {
            self.known = Some((source.to_owned(), report.passed));
        }
    }

    /// Checks a program against all levels, until `should_stop` returns true.
    pub fn advance(&mut self, source: &str, should_stop: &mut dyn FnMut() -> bool) {
        let started = self.check.take().filter(|(checked, _)| checked == source).map(|(_, check)| check);
        let Some(mut check) = started.or_else(|| Check::up_to(Level::LAST, source).ok()) else {
            self.known = Some((source.to_owned(), 0));
            return;
        };
        match check.advance(should_stop) {
            Some(report) => self.known = Some((source.to_owned(), report.passed)),
            None => self.check = Some((source.to_owned(), check)),
        }
    }
}

impl Author {
    pub fn stored() -> Self {
        let stored = Store::Local.get(STUDENT_KEY).and_then(|text| read_back::<(u8, String, String)>(&text).ok());
        stored.map_or_default(|(_, name, number)| Self([name, number]))
    }

    pub fn store(&self) -> Effect {
        Effect::Store(STUDENT_KEY, serde_json::json!([1, self.0[0], self.0[1]]).to_string())
    }

    fn student(&self) -> Student {
        Student::new(&self.0[0], &self.0[1])
    }

    pub fn deliver(&self, delivery: Delivery, progress: &Progress) -> Effect {
        let (hand_in, source) = (HandIn::new(self.student(), progress), &progress.source);
        match delivery {
            Delivery::File => {
                Effect::Download(hand_in.file_name(), browser::data_url("application/json", &hand_in.to_json(source)))
            }
            Delivery::Link => {
                Effect::CopyLink(format!("{}{SNAPSHOT_PREFIX}{}", browser::public_url(), hand_in.to_link(source)))
            }
            Delivery::Source => {
                Effect::Download("failover.rhai".into(), browser::data_url("application/octet-stream", source))
            }
        }
    }

    pub fn view(&self, source: &str, grade: Option<u8>, lab: &Lab, link: &Link<Msg>) -> Html {
        let (w, t) = (lab.lang().homework(), ha_lab_text::stage::script::editor(lab.lang()));
        let result = |level| ha_lab_levels::text::hand_in_result(lab.lang(), level);
        let field = |index: usize, id: &'static str, label: &'static str| {
            let author = self.clone();
            let oninput = link.reform(move |event: InputEvent| {
                let mut author = author.clone();
                author.0[index] = input_value(&event);
                Msg::Author(author)
            });
            let (value, maxlength) = (self.0[index].clone(), limits::NAME.to_string());
            html! { <label>{ label }<input type="text" data-testid={id} {value} {maxlength} spellcheck="false" {oninput} /></label> }
        };
        html! {
            <>
                <p>{ t.hand_in_explain }</p>
                <p data-testid="code-grade" role="status"><b>{ grade.map_or_else(|| t.checking_hand_in.to_owned(), result) }</b></p>
                <div class="code-actions">{ field(0, "code-name", w.name) }{ field(1, "code-number", w.number) }</div>
                if self.student().name.is_empty() {
                    <p class="fine">{ w.name_missing }</p>
                } else if source.chars().count() <= MAX_CHARACTERS {
                    <div class="code-actions">
                        { button("code-hand-in-save", "primary", w.save).html(link, Msg::Deliver(Delivery::File)) }
                        { button("code-hand-in-copy", "", lab.lang().texts().link_copy).html(link, Msg::Deliver(Delivery::Link)) }
                    </div>
                }
            </>
        }
    }
}
