//! The panel of a tier, with the few settings that matter most. Each change applies at once.

use ha_lab_systems::ha::service::Tier;
use ha_lab_text::{Lang, about, expected, location, should_be, tiers};
use ha_lab_view::edit::build::{Counter, Picker, Step, TierPanel};
use ha_lab_view::form::{Draft, Field, field_of};
use serde_json::Value;
use yew::{Event, Html, html};

use super::{Msg, menus};
use crate::core::{Dialog, Effect, Lab, Link, Menu};
use crate::widgets::button::{Button, on};
use crate::widgets::fields;
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;

pub struct Panel {
    tier: Tier,
    contents: TierPanel,
    draft: Draft,
    fields: Vec<Field>,
    /// For each counter: why it can't go down, and why it can't go up.
    limits: Vec<[Option<String>; 2]>,
    can_remove: bool,
}

impl Panel {
    pub fn of(lab: &Lab, tier: Tier) -> Self {
        let (contents, draft) =
            (TierPanel::of(lab.player().scenario(), tier, lab.lang()), Draft::of(lab.player().scenario()));
        let refusal = |step: &Step| step.refusal(lab.player(), lab.lang());
        Self {
            tier,
            fields: contents.fields(draft.document(), lab.lang()),
            limits: contents.counters.iter().map(|counter| [&counter.fewer, &counter.more].map(refusal)).collect(),
            can_remove: refusal(&Step::RemoveTier(tier)).is_none(),
            contents,
            draft,
        }
    }

    /// Sets a field of the draft.
    pub fn set(&mut self, pointer: &str, value: Value, lang: Lang) {
        self.draft.set(pointer, value);
        self.fields = self.contents.fields(self.draft.document(), lang);
    }

    /// Returns the step that applies the draft, if it is valid and differs from the running scenario.
    pub fn step(&self, lab: &Lab) -> Option<Step> {
        self.draft.scenario().filter(|scenario| scenario != lab.player().scenario()).map(Box::new).map(Step::Configure)
    }

    pub fn view(&self, lab: &Lab, refusal: Option<&str>, link: &Link<Msg>) -> Html {
        let (t, lang, problems) = (lab.lang().build(), lab.lang(), &self.draft.problems);
        let on_field = link.reform(Msg::Field);
        let field = |(index, field): (usize, &Field)| {
            let own: Vec<_> = problems
                .iter()
                .filter(|problem| field_of(&self.fields, &problem.path) == Some(index))
                .cloned()
                .collect();
            html! {
                <div key={format!("{}{}", field.pointer, field.label.name)} title={field.label.explain}>
                    { fields::view(lab, std::slice::from_ref(field), (self.draft.document(), &own), None, &on_field) }
                </div>
            }
        };
        let elsewhere = problems.iter().find(|problem| field_of(&self.fields, &problem.path).is_none());
        let elsewhere = elsewhere
            .map(|problem| about(lang, &location(lang, problem), &should_be(lang, &expected(lang, &problem.expected))));
        let text_button =
            |test_id: &str, text| Button { test_id: test_id.to_owned(), class: "text", text, ..Button::default() };
        let close = Button {
            test_id: "panel-done".into(),
            class: "quiet icon",
            icon: Some(Icon::Cross),
            title: t.done,
            ..Button::default()
        };
        html! {
            <div class="tier-panel" data-testid="tier-panel">
                <Styles css={fields::STYLES} />
                <div class="tier-head">
                    <h2>{ tiers::tier(lang, self.tier) }</h2>
                    { close.html(&link.effects, Effect::ToggleMenu(Menu::Tier(self.tier))) }
                </div>
                <>{ for self.contents.pickers.iter().map(|picker| select(picker, link)) }</>
                <>{ for self.contents.counters.iter().zip(&self.limits).enumerate().map(|(index, (counter, limits))| {
                    stepper(lab, (index, counter), limits, link)
                }) }</>
                // A checkbox or a selection reports a change at once, and a number when you press Enter or leave its field.
                <div onchange={link.reform(|_: Event| Msg::Commit)}>{ for self.fields.iter().enumerate().map(field) }</div>
                { menus::refusal(refusal.or(elsewhere.as_deref())) }
                <div class="tier-foot">
                    { text_button("all-settings", t.all_settings).html(&link.effects, Effect::Open(Dialog::Settings(self.contents.page))) }
                    if self.can_remove { { text_button("remove-tier", t.remove_tier).html(link, Msg::Take(Step::RemoveTier(self.tier))) } }
                </div>
            </div>
        }
    }
}

fn select(picker: &Picker, link: &Link<Msg>) -> Html {
    let (id, selected) = (format!("pick-{}", picker.id), picker.selected());
    let steps: Vec<Option<Step>> = picker.choices.iter().map(|(_, step)| step.clone()).collect();
    let onchange = link.filter_reform(move |event: Event| steps.get(selected_index(&event))?.clone().map(Msg::Adjust));
    let option = |(index, (name, _)): (usize, &(String, _))| html! { <option selected={index == selected}>{ name.clone() }</option> };
    html! {
        <div class="field" key={picker.id}>
            <label class="label" for={id.clone()}>{ picker.name }</label>
            <div class="input" data-verbatim={(picker.id == "product").then_some("")}>
                <select data-testid={id.clone()} {id} data-index={selected.to_string()} onchange={move |event| _ = onchange.emit(event)}>
                    { for picker.choices.iter().enumerate().map(option) }
                </select>
            </div>
        </div>
    }
}

fn stepper(lab: &Lab, (index, counter): (usize, &Counter), limits: &[Option<String>; 2], link: &Link<Msg>) -> Html {
    let t = lab.lang().build();
    let button = |id: &str, sign: &'static str, name: &'static str, step: &Step, refusal: &Option<String>| {
        html! {
            <button type="button" data-testid={format!("{id}-{index}")} aria-label={about(lab.lang(), counter.name, name)}
                title={refusal.clone().unwrap_or_else(|| name.to_owned())} aria-disabled={refusal.as_ref().map(|_| "true")}
                onclick={on(link, Msg::Adjust(step.clone()))}>{ sign }</button>
        }
    };
    html! {
        <div class="field">
            <span class="label">{ counter.name }</span>
            <div class="input stepper">
                { button("fewer", "−", t.fewer, &counter.fewer, &limits[0]) }
                <output>{ counter.count }</output>
                { button("more", "+", t.more, &counter.more, &limits[1]) }
            </div>
        </div>
    }
}
