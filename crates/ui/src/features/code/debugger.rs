//! Stepping from one handler call to the next, and what a call has done.

use ha_lab_levels::debugger::{self, Filter, Step};
use ha_lab_levels::{Replay, text};
use ha_lab_systems::ha::script;
use ha_lab_text::Names;
use ha_lab_text::stage::script::editor as texts;
use yew::{Html, html};

use super::Msg;
use super::view::{button, prose};
use crate::browser;
use crate::core::{Effect, Lab, Link};
use crate::widgets::button::{Button, on};
use crate::widgets::form::selected_index;

const DEBUGGER: &str = "code-debugger";

#[derive(Default)]
pub struct Debugger {
    pub filter: Filter,
    /// The call that the user has stepped to, and the number of their actions then.
    chosen: Option<(Step, usize)>,
    /// The call that has done the harm of the run on the stage, or else the last calls before it. `None` until the run gets there.
    at_harm: Option<(Option<Step>, Vec<Step>)>,
}

impl Debugger {
    pub fn forget_run(&mut self) {
        (self.chosen, self.at_harm) = (None, None);
    }

    pub fn has_explained(&self) -> bool {
        self.at_harm.is_some()
    }

    /// Finds the calls that explain a harm.
    pub fn explain(&mut self, replay: &Replay, lab: &Lab) {
        let culprit = debugger::culprit(lab.player(), replay);
        let last_calls = if culprit.is_none() { debugger::last_calls(lab.player(), replay.end) } else { Vec::new() };
        self.at_harm = Some((culprit, last_calls));
    }

    /// Returns the call at the playhead. `replay` is the run on the stage, if it is a check's.
    pub fn current(&self, replay: Option<&Replay>, lab: &Lab) -> Option<&Step> {
        let at = (lab.player().now(), lab.player().actions().len());
        let chosen = self.chosen.as_ref().filter(|(step, actions)| (step.at, *actions) == at).map(|(step, _)| step);
        chosen.or(self
            .at_harm
            .as_ref()
            .filter(|_| replay.is_some_and(|it| is_at_harm(it, lab)))
            .and_then(|it| it.0.as_ref()))
    }

    pub fn step(&mut self, is_forward: bool, replay: Option<&Replay>, lab: &mut Lab) -> Vec<Effect> {
        match debugger::step(lab.player(), self.current(replay, lab), is_forward, self.filter) {
            Some(step) => self.choose(step, lab),
            None => vec![Effect::Notify(texts(lab.lang()).no_step.into())],
        }
    }

    /// Goes to the one of the last calls that has this index.
    pub fn choose_last(&mut self, index: usize, lab: &mut Lab) -> Vec<Effect> {
        let step = self.at_harm.as_ref().and_then(|(_, calls)| calls.get(index)).cloned();
        step.map_or_default(|step| self.choose(step, lab))
    }

    fn choose(&mut self, step: Step, lab: &mut Lab) -> Vec<Effect> {
        lab.pause();
        // On a phone, the call would be below the edge of the panel.
        browser::by_id(DEBUGGER).filter(|_| lab.env().narrow).iter().for_each(web_sys::Element::scroll_into_view);
        vec![Effect::Seek(self.chosen.insert((step, lab.player().actions().len())).0.at)]
    }

    pub fn view(&self, replay: Option<&Replay>, lab: &Lab, link: &Link<Msg>) -> Html {
        let (lang, t) = (lab.lang(), texts(lab.lang()));
        let last_calls = self.at_harm.as_ref().filter(|_| replay.is_some()).map_or(&[][..], |(_, calls)| calls);
        let current = self.current(replay, lab);
        let row = |(index, step): (usize, &Step)| {
            let is_current = current.is_some_and(|it| (it.at, it.node()) == (step.at, step.node()));
            html! {
                <li><button type="button" data-testid={format!("code-call-{index}")} aria-pressed={is_current.to_string()}
                    onclick={on(link, Msg::LastCall(index))}>
                    <span>{ prose(&step.heading(lang)) }</span><span>{ ending(step, lang) }</span>
                </button></li>
            }
        };
        html! {
            <div class="code-debugger" id={DEBUGGER} role="group" aria-label={t.debugger}>
                { self.controls(lab, link) }
                <div aria-live="polite">{ current.map(|step| card(step, lab)) }</div>
                if !last_calls.is_empty() {
                    <p>{ t.last_calls }</p>
                    <ul class="code-rows" data-testid="code-calls">{ for last_calls.iter().enumerate().map(row) }</ul>
                }
            </div>
        }
    }

    fn controls(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let (t, filter) = (texts(lab.lang()), self.filter);
        let nodes = (0..lab.player().run().layout().data.len() as u8).map(|node| Names::data(node).to_string());
        let selected = filter.node.map_or(0, |node| usize::from(node) + 1);
        let option = |(index, name): (usize, String)| html! { <option selected={index == selected}>{ name }</option> };
        let onchange = link.reform(move |event: yew::Event| {
            Msg::Filter(Filter { node: selected_index(&event).checked_sub(1).map(|node| node as u8), ..filter })
        });
        html! {
            <div class="code-actions">
                { Button { title: t.step_back_explain, ..button("code-step-back", "", t.step_back) }.html(link, Msg::Step(false)) }
                { Button { title: t.step_explain, ..button("code-step", "", t.step) }.html(link, Msg::Step(true)) }
                <select data-testid="code-step-node" aria-label={t.debugger} data-index={selected.to_string()} {onchange}>
                    { for [t.all_nodes.to_owned()].into_iter().chain(nodes).enumerate().map(option) }
                </select>
                <label title={t.repeats_explain}>
                    <input type="checkbox" data-testid="code-step-repeats" checked={filter.has_repeats}
                        onchange={link.reform(move |_| Msg::Filter(Filter { has_repeats: !filter.has_repeats, ..filter }))} />
                    { t.repeats }
                </label>
            </div>
        }
    }
}

/// Whether the playhead is at a run's harm. An error stops the run a moment before the check notices it.
pub fn is_at_harm(replay: &Replay, lab: &Lab) -> bool {
    replay.harm.is_some() && (lab.player().now() == replay.end || script::error(lab.player().world()).is_some())
}

/// Says how a call has ended. The verdict above the debugger has an error's message.
fn ending(step: &Step, lang: ha_lab_text::Lang) -> Html {
    if step.observed.result.is_err() {
        ha_lab_text::stage::script::failed(lang).into()
    } else {
        prose(&step.ending(lang))
    }
}

fn card(step: &Step, lab: &Lab) -> Html {
    let (lang, node) = (lab.lang(), lab.player().run().layout().data[usize::from(step.node())]);
    let on_card = script::on(lab.player().world(), node).filter(|_| step.at == lab.player().now());
    let has_later_calls = on_card.is_some_and(|it| it.memory.variables != step.observed.after.variables);
    let row = |(label, value): (String, String)| html! { <><dt>{ label }</dt><dd>{ prose(&value) }</dd></> };
    html! {
        <div class="code-step" data-testid="code-call">
            <p><time>{ text::seconds(lang, step.at.us()) }</time><b>{ prose(&step.heading(lang)) }</b></p>
            <dl>{ for step.details(lang).into_iter().map(row) }</dl>
            <p>{ ending(step, lang) }</p>
            if has_later_calls { <p class="fine">{ texts(lang).later_calls }</p> }
        </div>
    }
}
