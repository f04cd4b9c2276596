//! Runs the checks of `halab check` on the lesson that is being sent, one step at a time.

use ha_lab_engine::lesson::Lesson;
use ha_lab_text::Lang;
use ha_lab_text::lesson::{check as i18n, editor};
use ha_lab_view::lesson::check;
use yew::{Html, html};

use super::Msg;
use crate::browser::{self, Timeout};
use crate::core::Link;

/// The time after which the check of a step is given up, because the page can't respond meanwhile.
const STEP_MS: f64 = 1_000.0;

#[derive(Default)]
pub struct SendCheck {
    checked_steps: usize,
    failures: Vec<String>,
    /// The steps that took too long.
    unchecked: Vec<String>,
    timer: Option<Timeout>,
}

impl SendCheck {
    pub fn start(link: &Link<Msg>) -> Self {
        Self { timer: Some(soon(link)), ..Self::default() }
    }

    /// Checks the next step.
    pub fn advance(&mut self, lesson: &Lesson, lang: Lang, link: &Link<Msg>) {
        let (index, deadline_ms) = (self.checked_steps, browser::now_ms() + STEP_MS);
        if index < lesson.steps.len() {
            let in_step = |text: &str| format!("{}{text}", editor::challenge(lang, index + 1, None));
            match check::failures(lesson, index, lang, &|| browser::now_ms() > deadline_ms) {
                Some(failures) => self.failures.extend(failures.iter().map(|failure| in_step(failure))),
                None => self.unchecked.push(in_step(i18n::texts(lang).too_slow)),
            }
            self.checked_steps += 1;
        }
        self.timer = (self.checked_steps < lesson.steps.len()).then(|| soon(link));
    }

    pub fn view(&self, lang: Lang) -> Html {
        let t = i18n::texts(lang);
        html! {
            <>
                if !self.failures.is_empty() {
                    <div class="error" role="alert" data-testid="send-failures">
                        <h3>{ t.has_failed }</h3>
                        <ul>{ for self.failures.iter().map(|failure| html! { <li>{ failure.clone() }</li> }) }</ul>
                    </div>
                }
                { for self.unchecked.iter().map(|step| html! { <p class="l-long">{ step.clone() }</p> }) }
                if self.timer.is_some() { <p class="fine" data-testid="send-checking">{ t.checking }</p> }
            </>
        }
    }
}

fn soon(link: &Link<Msg>) -> Timeout {
    let link = link.clone();
    Timeout::new(0, move || link.emit(Msg::CheckStep))
}
