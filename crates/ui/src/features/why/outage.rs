//! The dialog that answers "Why?" for an outage or a split brain. It pauses the run while it is open, and doesn't move the playhead.
//!
//! The explanation is shown at once. The suggestions are simulated a little in every frame, and appear as they are confirmed.

use ha_lab_engine::why::Cause;
use ha_lab_text::why::{link as describe, split_brain_title, what_if};
use ha_lab_text::{advice, clock, unbroken};
use ha_lab_view::analysis::diagnosis::{AdviceSearch, Diagnosis, Setting};
use yew::{Html, html};

use super::STYLES;
use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, MainView, Slot, Slots, Why};
use crate::widgets::button::{Button, on};
use crate::widgets::dialog;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

/// The real time per frame that simulating the suggestions may take. Nothing else moves while the dialog is open.
const SEARCH_BUDGET_MS: f64 = 12.0;

#[derive(Default)]
pub struct OutageAnswer {
    /// The answer while the dialog is open, if there has been an outage.
    answer: Option<Answer>,
    /// Whether the run continues when the dialog closes.
    was_playing: bool,
}

struct Answer {
    diagnosis: Diagnosis,
    /// The settings behind the longest phase.
    settings: Vec<Setting>,
    /// Whether there are none only because a challenge doesn't allow them.
    is_restricted: bool,
    search: AdviceSearch,
    /// The chain of events, while it is expanded.
    chain: Option<Vec<Cause>>,
}

#[derive(Clone, Copy)]
pub enum Msg {
    /// Opens the settings at the first one that helps, or else at the one behind the longest phase.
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
                let Some(setting) = answer.setting() else { return Vec::new() };
                vec![
                    Effect::Open(Dialog::Settings(setting.page)),
                    Effect::Publish(Event::SettingChosen(setting.pointer.clone())),
                ]
            }
            Msg::ToggleChain => {
                answer.chain = answer.chain.is_none().then(|| answer.diagnosis.chain(lab.player()));
                Vec::new()
            }
            Msg::ShowEvent(order) => vec![Effect::CloseDialog, Effect::Why(Why::Event(order))],
            Msg::ShowDiagram => {
                vec![Effect::CloseDialog, Effect::Highlight(None), Effect::ShowMainView(MainView::Spacetime)]
            }
        }
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::DialogChanged) && lab.dialog() == Some(Dialog::Why) {
            self.was_playing |= lab.pace().playing;
            lab.pause();
            self.answer = Answer::of(lab);
        } else if matches!(event, Event::DialogChanged) {
            if std::mem::take(self).was_playing {
                lab.play();
            }
        } else if let (Event::Frame { .. }, true, Some(answer)) = (event, self.is_busy(lab), &mut self.answer) {
            let (offers, deadline_ms) = (answer.search.advice().offers.len(), browser::now_ms() + SEARCH_BUDGET_MS);
            answer.search.advance(|| browser::now_ms() > deadline_ms);
            if answer.search.is_done() || answer.search.advice().offers.len() > offers {
                lab.request_render();
            }
        }
        Vec::new()
    }

    fn is_busy(&self, _: &Lab) -> bool {
        self.answer.as_ref().is_some_and(|answer| !answer.search.is_done())
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        let t = lab.lang().why();
        (slot == Slot::Dialog(Dialog::Why)).then(|| {
            let body = html! {
                <div class="body why-answer" tabindex="0" data-testid="why-answer">
                    <Styles css={STYLES} />
                    if let Some(answer) = &self.answer { { answer.view(lab, link) } } else { <p>{ t.no_outage }</p> }
                </div>
            };
            let title = if lab.explains_split_brain() { split_brain_title(lab.lang()) } else { t.title };
            dialog::Content { class: "slim", title, body, ..Default::default() }.html(lab, &link.effects, slots)
        })
    }
}

impl Answer {
    fn of(lab: &Lab) -> Option<Self> {
        let (player, challenge, lang) = (lab.player(), lab.challenge(), lab.lang());
        let diagnosis = if lab.explains_split_brain() {
            Diagnosis::of_split_brain(player)?
        } else {
            Diagnosis::of(player, lab.outage())?
        };
        let settings = diagnosis.settings_in(player, challenge, lang);
        Some(Self {
            is_restricted: challenge.is_some() && settings.is_empty() && !diagnosis.settings(player, lang).is_empty(),
            search: AdviceSearch::new(player, &diagnosis, challenge, lang),
            settings,
            diagnosis,
            chain: None,
        })
    }

    fn setting(&self) -> Option<&Setting> {
        self.search.advice().offers.first().map(|offer| &offer.setting).or(self.settings.first())
    }

    /// Renders the changes that have been found to help, or says why there are none.
    fn advice(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let (found, is_done) = (self.search.advice(), self.search.is_done());
        let verdict = found.verdict(lab.lang()).filter(|_| is_done || !found.offers.is_empty());
        let offers = found.offers.iter().enumerate().map(|(index, offer)| {
            let alternative = &offer.setting.alternative;
            let (test_id, class) =
                if index == 0 { ("why-what-if".into(), "primary") } else { (format!("why-what-if-{index}"), "") };
            html! {
                <p class="why-offer">
                    { Button { test_id, class, text: &what_if(lab.lang(), &alternative.name), ..Button::default() }
                        .html(&link.effects, Effect::Compare(Box::new(alternative.scenario.clone()))) }
                    <span>{ terms(lab, &unbroken(&offer.gain(lab.lang()))) }</span>
                </p>
            }
        });
        html! {
            <div class="why-advice" data-testid="why-advice" aria-live="polite">
                if let Some(verdict) = verdict { <p>{ unbroken(&verdict) }</p> }
                { for offers }
                if !is_done { <p data-testid="why-simulating">{ advice::simulating(lab.lang()) }</p> }
            </div>
        }
    }

    fn view(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        let t = lab.lang().why();
        let mut sentences = self.diagnosis.sentences(&self.settings, lab.names(), lab.lang());
        if self.is_restricted {
            sentences[2] = advice::not_in_challenge(lab.lang()).into();
        }
        // Only a lab of its own can start a comparison or change its settings.
        let can_change = !lab.is_stage_only();
        html! {
            <>
                { for sentences.iter().map(|sentence| html! { <p>{ terms(lab, &unbroken(sentence)) }</p> }) }
                if let Some(warning) = self.diagnosis.limit_warning(lab.names(), lab.lang()) {
                    <p data-testid="why-limit"><b>{ warning }</b></p>
                }
                if can_change { { self.advice(lab, link) } }
                <div class="why-actions">
                    if can_change && self.setting().is_some() {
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
                                    <span>{ unbroken(&describe(lab.lang(), cause, lab.names())) }</span>
                                </button>
                            </li>
                        }) }
                    </ol>
                }
            </>
        }
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::SimTime;

    use super::*;

    fn asked(name: &str, seconds: u64, why: Why) -> (OutageAnswer, Lab) {
        let (mut feature, mut lab) = (OutageAnswer::default(), Lab::with_builtin(name));
        lab.seek_silently(SimTime::from_us(seconds * 1_000_000));
        lab.ask_why(why);
        feature.on_event(&Event::DialogChanged, &mut lab, &Link::noop());
        (feature, lab)
    }

    fn offers(feature: &OutageAnswer) -> usize {
        feature.answer.as_ref().expect("an answer").search.advice().offers.len()
    }

    #[test]
    fn a_change_is_offered_only_after_frames_have_simulated_it() {
        for (name, seconds, why) in [("dns-long-ttl", 40, Why::Outage), ("split-brain", 20, Why::SplitBrain)] {
            let (mut feature, mut lab) = asked(name, seconds, why);
            assert!(lab.dialog() == Some(Dialog::Why) && feature.is_busy(&lab) && offers(&feature) == 0, "{name}");
            lab.mark_rendered();
            feature.on_event(&Event::Frame { played: false }, &mut lab, &Link::noop());
            assert!(lab.dirty() && !feature.is_busy(&lab) && offers(&feature) > 0, "{name}");
            assert_eq!(lab.player().now().us(), seconds * 1_000_000);
        }
    }

    #[test]
    fn closing_the_dialog_ends_the_simulations() {
        let (mut feature, mut lab) = asked("dns-long-ttl", 40, Why::Outage);
        lab.set_dialog(None);
        feature.on_event(&Event::DialogChanged, &mut lab, &Link::noop());
        assert!(!feature.is_busy(&lab));
    }
}
