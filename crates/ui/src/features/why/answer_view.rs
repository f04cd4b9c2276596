//! Renders the answer to "Why?", and the numbers of its causes on the stage.

use ha_lab_engine::causes::Harm;
use ha_lab_engine::event_chain::Cause;
use ha_lab_text::analysis::why::{causes as say, link as describe};
use ha_lab_text::playback::limit;
use ha_lab_text::{clock, unbroken};
use ha_lab_view::analysis::why::{Answer, question};
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::stage::causes::anchors;
use yew::{Html, html};

use super::STYLES;
use super::answer::{AnswerPanel, Msg};
use crate::core::{Effect, Lab, Link, Why};
use crate::widgets::button::{Button, on};
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

/// Renders the answer, or the questions that can be asked while the run plays.
pub fn view(state: &AnswerPanel, lab: &Lab, link: &Link<Msg>) -> Html {
    let answer = state.search(lab).map(|search| (search.answer(), search.is_done()));
    let asked = answer.as_ref().map(|(answer, _)| answer.harm.kind());
    let class = if asked.is_some() { "quiet why-link" } else { "primary" };
    let ask = |harm: Harm| {
        let (test_id, text) = (format!("why-harm-{}", harm.kind().name()), question(lab.player(), &harm, lab.lang()));
        Button { test_id, class, text, ..Button::default() }
            .html(&link.effects, Effect::Why(Why::Harm(Some(harm.kind()))))
    };
    let questions: Html =
        Harm::recent(lab.player()).into_iter().filter(|harm| Some(harm.kind()) != asked).map(ask).collect();
    html! { <>
        <Styles css={STYLES} />
        if let Some((answer, is_done)) = &answer {
            <section class="why-answer" data-testid="why-answer">
                <h2 data-testid="why-title">{ answer.title }</h2>
                if let Some(duration) = &answer.duration { <p class="why-remark" data-testid="why-duration">{ duration.clone() }</p> }
                { findings(answer, *is_done, lab, link) }
                { links(answer, questions, state.chain.as_deref(), lab, link) }
            </section>
        } else {
            <p class="why-questions">{ questions }</p>
        }
    </> }
}

fn findings(answer: &Answer, is_done: bool, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, t) = (lab.lang(), say::texts(lab.lang()));
    // A lesson's step decides what its stage shows, and a repair would give away what happens next.
    let is_lesson = lab.env().is_lesson;
    let causes = answer.needed().iter().enumerate().map(|(index, cause)| {
        let replay = Button {
            test_id: format!("why-replay-{index}"),
            class: "quiet why-link",
            text: t.replay,
            ..Button::default()
        };
        html! {
            <li>
                <b class="why-number" aria-hidden="true">{ index + 1 }</b>
                <span>{ unbroken(&say::cause(lang, &cause.applied, lab.names())) }</span>
                if !is_lesson { { replay.html(link, Msg::ReplayWithout(index)) } }
            </li>
        }
    });
    let offer = |button: Button, msg, result: String| {
        let button = if is_lesson {
            html! { <b>{ button.text.to_owned() }</b> }
        } else {
            button.html(link, msg)
        };
        html! { <p class="why-offer">{ button }<span>{ unbroken(&result) }</span></p> }
    };
    let repairs = answer.repairs.iter().flatten().enumerate().map(|(index, repair)| {
        let (class, text) = (if index == 0 { "primary" } else { "" }, &say::repair(lang, repair, lab.names()));
        let button = Button { test_id: format!("why-repair-{index}"), class, text, ..Button::default() };
        offer(button, Msg::Repair(index), say::outcome(lang, repair, answer.harm.kind()))
    });
    let preventions = answer.advice.offers.iter().enumerate().map(|(index, change)| {
        let test_id = if index == 0 { "why-what-if".into() } else { format!("why-what-if-{index}") };
        let button = Button { test_id, text: &change.setting.alternative.name, title: t.compare, ..Button::default() };
        offer(button, Msg::Try(index), change.gain(lang))
    });
    let verdict = answer.advice.verdict(lang);
    html! {
        <div aria-live="polite">
            if !answer.account.is_empty() { { account(answer, lab) } }
            if let Some(reached) = lab.player().metrics_recorder().reached_limits().first() {
                <p data-testid="why-limit"><b>{ limit::reached(lang, reached, lab.names()) }</b></p>
            }
            if answer.diagnosis.is_some() {
                <div data-testid="why-causes">
                    <h3>{ say::heading(lang, answer.needed().len()) }</h3>
                    <ol class="why-causes">{ for causes }</ol>
                    if let Some(remark) = &answer.remark { <p class="why-remark">{ unbroken(remark) }</p> }
                </div>
            }
            if let Some(found) = answer.repairs.as_ref().filter(|_| !is_lesson) {
                <div data-testid="why-repairs">
                    <h3>{ t.repairs }</h3>
                    { for repairs }
                    if found.is_empty() { <p class="why-remark">{ t.no_repair }</p> }
                </div>
            }
            if verdict.is_some() || !answer.advice.offers.is_empty() {
                <div data-testid="why-advice">
                    <h3>{ t.preventions }</h3>
                    { for preventions }
                    if let Some(verdict) = verdict { <p class="why-remark">{ unbroken(&verdict) }</p> }
                </div>
            }
            if !is_done { <p class="why-remark" data-testid="why-simulating">{ t.searching }</p> }
        </div>
    }
}

/// Renders the chain of waits line by line, and the text after it.
fn account(Answer { parts: (lines, rest), .. }: &Answer, lab: &Lab) -> Html {
    html! {
        <div data-testid="why-account">
            if !lines.is_empty() {
                <ol class="why-waits">{ for lines.iter().map(|line| html! { <li>{ terms(lab, &unbroken(line)) }</li> }) }</ol>
            }
            if !rest.is_empty() { <p>{ terms(lab, &unbroken(rest)) }</p> }
        </div>
    }
}

/// Renders the links to the other harms, and the chain of events.
fn links(answer: &Answer, questions: Html, chain: Option<&[Cause]>, lab: &Lab, link: &Link<Msg>) -> Html {
    let (t, class) = (lab.lang().why(), "quiet why-link");
    html! { <>
        <div class="why-actions">
            { questions }
            <button type="button" {class} data-testid="why-chain" aria-expanded={chain.is_some().to_string()}
                disabled={answer.diagnosis.is_none()} onclick={on(link, Msg::ToggleChain)}>{ t.chain }</button>
            if chain.is_some() {
                { Button { test_id: "why-diagram".into(), class, text: t.diagram, ..Button::default() }.html(link, Msg::ShowDiagram) }
            }
        </div>
        if let Some(chain) = chain {
            <ol class="why-chain" data-testid="why-events">
                { for chain.iter().map(|cause| html! {
                    <li key={cause.order}>
                        <button type="button" class="quiet" onclick={on(link, Msg::ShowEvent(cause.order))}>
                            <time>{ clock(cause.at.us()) }</time>
                            <span>{ unbroken(&describe(lab.lang(), cause, lab.names())) }</span>
                        </button>
                    </li>
                }) }
            </ol>
        }
    </> }
}

pub fn marks(answer: &Answer, lab: &Lab) -> Html {
    let marks = anchors(answer.needed(), lab.plan()).into_iter().map(|(index, at)| {
        let style = format!("left:{}px;top:{}px", whole(at.x), whole(at.y));
        html! { <b class="why-number why-mark" {style} data-testid={format!("why-mark-{index}")} aria-hidden="true">{ index + 1 }</b> }
    });
    marks.collect()
}
