//! Simulating years of the lab's system.
//!
//! 1. The dialog opens for the current scenario, with fields for the failure rates of its machines.
//! 2. Web Workers crash its master a few hundred times, at message level, to measure the failover.
//! 3. They simulate years at component level with those failover times.
//! 4. The longest outage can be replayed in the lab. A button, or undo, returns to the previous run.

#[cfg(test)]
mod page_tests;
mod study;
mod view;

use ha_lab_study::predict::Prediction;
use ha_lab_text::stage::script::no_formula;
use yew::{Callback, Html, html};

use self::study::Study;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots, Tab};
use crate::widgets::added_nodes::with_note;
use crate::widgets::button::Button;
use crate::widgets::dialog;
use crate::widgets::years::YearsMsg;

#[derive(Default)]
pub struct YearsDialog {
    /// The study for the scenario for which the dialog was last opened.
    study: Option<Study>,
}

#[derive(Clone)]
pub enum Msg {
    /// The text of the MTTF field.
    Mttf(String),
    /// The text of the MTTR field.
    Mttr(String),
    /// The text of the field for the share of common-cause failures.
    CommonCause(String),
    /// Toggles whether routers, storage and the manager fail too.
    ToggleAllFail,
    /// The index of the option for how many nodes must be up.
    Needed(usize),
    /// Replays the longest outage.
    ReplayLongestOutage,
    Years(YearsMsg),
}

impl Feature for YearsDialog {
    type Msg = Msg;

    fn update(&mut self, msg: Msg, _: &mut Lab, link: &Link<Msg>) -> Vec<Effect> {
        let Some(study) = &mut self.study else { return Vec::new() };
        let workers = link.reform(|message| Msg::Years(YearsMsg::Worker(message)));
        match msg {
            Msg::Mttf(text) => study.mttf = text,
            Msg::Mttr(text) => study.mttr = text,
            Msg::CommonCause(text) => study.common_cause = text,
            Msg::ToggleAllFail => study.all_fail ^= true,
            Msg::Needed(index) => study.needed = index as u8 + 1,
            Msg::ReplayLongestOutage => {
                return study.longest_outage().map(Box::new).map(Effect::StartExcursion).into_iter().collect();
            }
            Msg::Years(YearsMsg::Count(index)) => study.years.count_index = index,
            Msg::Years(YearsMsg::Seed(text)) => study.years.seed = text,
            Msg::Years(YearsMsg::Start) => study.start(&workers),
            Msg::Years(YearsMsg::Stop) => study.stop(),
            Msg::Years(YearsMsg::Worker(message)) => study.handle(message, &workers),
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::DialogChanged) {
            let scenario = lab.player().scenario();
            match (lab.dialog(), &mut self.study) {
                (Some(Dialog::Years), study) if study.as_ref().is_none_or(|study| study.scenario != *scenario) => {
                    *study = Prediction::covers(scenario).then(|| Study::new(scenario.clone()));
                }
                (None, Some(study)) => study.stop(),
                _ => {}
            }
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            Slot::Tab(Tab::Metrics) if !lab.is_half() => Some(buttons(lab, &link.effects)),
            Slot::Dialog(Dialog::Years) => {
                let t = lab.lang().years();
                let body = self.study.as_ref().map_or_else(
                    || html! { <p>{ no_formula(lab.lang(), lab.player().scenario()) }</p> },
                    |study| view::body(study, lab, link),
                );
                let description = &with_note(lab, t.lab_explain);
                let content = dialog::Content { title: t.lab_title, description, body, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            _ => None,
        }
    }

    fn is_frequent(msg: &Msg) -> bool {
        matches!(msg, Msg::Years(YearsMsg::Worker(_)))
    }
}

/// Renders the side panel's buttons that open the dialog and return from a replayed outage.
fn buttons(lab: &Lab, effects: &Callback<Effect>) -> Html {
    let t = lab.lang().years();
    html! {
        <p class="door">
            if lab.suspended().is_some() {
                { Button { test_id: "y-back".into(), class: "go", text: t.back, ..Button::default() }
                    .html(effects, Effect::EndExcursion) }
            }
            { Button { test_id: "y-open".into(), class: "small-text", text: t.from_lab, title: t.from_lab_explain, ..Button::default() }
                .html(effects, Effect::Open(Dialog::Years)) }
        </p>
    }
}
