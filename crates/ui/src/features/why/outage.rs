//! The dialog that answers "Why?" for an outage. It pauses the run while it is open, and doesn't move the playhead.

use ha_lab_engine::why::Cause;
use ha_lab_text::why::{link as describe, what_if};
use ha_lab_text::{clock, unbroken};
use ha_lab_view::diagnosis::{Diagnosis, Setting};
use yew::{Html, html};

use super::STYLES;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, MainView, Slot, Slots, Why};
use crate::widgets::button::{Button, on};
use crate::widgets::dialog;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

#[derive(Default)]
pub struct OutageAnswer {
    /// The answer while the dialog is open, if there has been an outage.
    answer: Option<Answer>,
    /// Whether the run continues when the dialog closes.
    was_playing: bool,
}

struct Answer {
    diagnosis: Diagnosis,
    settings: Vec<Setting>,
    /// The chain of events, while it is expanded.
    chain: Option<Vec<Cause>>,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Opens the settings at the one behind the longest phase.
    ChangeSetting,
    ToggleChain,
    /// Goes to the event with this number, in the log and on the stage.
    ShowEvent(u64),
    ShowDiagram,
}

impl Feature for OutageAnswer {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let Some(answer) = &mut self.answer else { return Vec::new() };
        match msg {
            Msg::ChangeSetting => {
                let Some(setting) = answer.settings.first() else { return Vec::new() };
                vec![
                    Effect::Open(Dialog::Settings(setting.page)),
                    Effect::Publish(Event::SettingChosen(setting.pointer.clone())),
                ]
            }
            Msg::ToggleChain => {
                answer.chain = answer.chain.is_none().then(|| answer.diagnosis.chain(&lab.player));
                Vec::new()
            }
            Msg::ShowEvent(order) => vec![Effect::CloseDialog, Effect::Why(Why::Event(order))],
            Msg::ShowDiagram => {
                vec![Effect::CloseDialog, Effect::Highlight(None), Effect::ShowMainView(MainView::Spacetime)]
            }
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::DialogChanged) && lab.dialog == Some(Dialog::Why) {
            self.was_playing |= std::mem::take(&mut lab.pace.playing);
            self.answer = Diagnosis::of(&lab.player, lab.outage).map(|diagnosis| Answer {
                settings: diagnosis.settings(&lab.player, lab.lang),
                diagnosis,
                chain: None,
            });
        } else if matches!(event, Event::DialogChanged) {
            lab.pace.playing |= std::mem::take(self).was_playing;
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let t = lab.lang.why();
        (slot == Slot::Dialog(Dialog::Why)).then(|| {
            let body = html! {
                <div class="body why-answer" tabindex="0" data-testid="why-answer">
                    <Styles css={STYLES} />
                    if let Some(answer) = &self.answer { { answer.view(lab, link) } } else { <p>{ t.no_outage }</p> }
                </div>
            };
            dialog::Content { class: "slim", title: t.title, body, ..Default::default() }.html(
                lab,
                &link.effects,
                slots,
            )
        })
    }
}

impl Answer {
    fn view(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let t = lab.lang.why();
        let sentences = self.diagnosis.sentences(&self.settings, &lab.names, lab.lang);
        // Only a lab of its own can start a comparison or change its settings.
        let setting = self.settings.first().filter(|_| !lab.is_stage_only());
        html! {
            <>
                { for sentences.iter().map(|sentence| html! { <p>{ terms(lab, &unbroken(sentence)) }</p> }) }
                <div class="why-actions">
                    if let Some(Setting { alternative, .. }) = setting {
                        { Button { test_id: "why-what-if".into(), class: "primary", text: &what_if(lab.lang, &alternative.name),
                            ..Button::default() }.html(&link.effects, Effect::Compare(Box::new(alternative.scenario.clone()))) }
                        { Button { test_id: "why-change".into(), text: t.change, ..Button::default() }.html(link, Msg::ChangeSetting) }
                    }
                    <button type="button" data-testid="why-chain" aria-expanded={self.chain.is_some().to_string()}
                        onclick={on(link, Msg::ToggleChain)}>{ t.chain }</button>
                    if self.chain.is_some() {
                        { Button { test_id: "why-diagram".into(), text: t.diagram, ..Button::default() }.html(link, Msg::ShowDiagram) }
                    }
                </div>
                if let Some(chain) = &self.chain {
                    <ol class="why-chain" data-testid="why-events">
                        { for chain.iter().map(|cause| html! {
                            <li key={cause.order}>
                                <button type="button" class="quiet" onclick={on(link, Msg::ShowEvent(cause.order))}>
                                    <time>{ clock(cause.at.us()) }</time>
                                    <span>{ unbroken(&describe(lab.lang, cause, &lab.names)) }</span>
                                </button>
                            </li>
                        }) }
                    </ol>
                }
            </>
        }
    }
}
