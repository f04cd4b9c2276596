//! The index of topics and the FAQ, on the course map.

use ha_lab_view::lesson::{SUMMARY, Topic, topics};
use yew::{Html, html};

use super::course_map::{open, translated};
use super::{Msg, chapter};
use crate::core::{Lab, Link};
use crate::widgets::button::Button;

pub fn view(lab: &Lab, link: &Link<Msg>) -> Html {
    let t = ha_lab_text::lesson::task::texts(lab.lang());
    let item = |(text, chapter, step): Topic| {
        html! { <li>{ Button { text: translated(lab.lang(), text), ..Button::default() }.html(link, open(chapter, step)) }</li> }
    };
    let questions = chapter::find(SUMMARY).into_iter().flat_map(|summary| {
        summary
            .headings
            .iter()
            .filter(|(step, _)| !summary.core_steps.contains(step))
            .map(|(step, text)| (*text, SUMMARY, *step))
    });
    html! {
        <>
            <details class="c-topics">
                <summary><h3>{ t.topics }</h3></summary>
                <ul class="c-index" data-testid="topics">{ for topics().iter().copied().map(item) }</ul>
            </details>
            <h3>{ t.faq }</h3><ul class="c-index c-faq" data-testid="faq">{ for questions.map(item) }</ul>
        </>
    }
}
