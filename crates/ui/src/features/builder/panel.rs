//! The panel of a tier, with the few settings that matter most. A change edits the scenario, or acts on the running system.

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_systems::ha::service::Tier;
use ha_lab_text::stage::tiers;
use ha_lab_text::{Lang, about, expected, location, should_be, unable_among};
use ha_lab_view::edit::build::{Counter, Picker, Step, TierPanel};
use ha_lab_view::forms::settings::{Draft, Field, field_of};
use serde_json::Value;
use yew::{Event, Html, html};

use super::{Msg, menus};
use crate::core::{Effect, Lab, Link, Menu, Section};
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
    /// Whether any of the fields can change while the system runs.
    can_be_live: bool,
    /// If changes act on the running system: the scenario with the settings that the run has.
    live: Option<Scenario>,
}

impl Panel {
    pub fn of(lab: &Lab, tier: Tier, is_live: bool) -> Self {
        let (scenario, lang) = (lab.player().scenario(), lab.lang());
        let contents = TierPanel::of(scenario, tier, lang);
        let can_be_live = !contents.live_fields(Draft::of(scenario).document(), lang).is_empty();
        let live = (is_live && can_be_live).then(|| scenario.clone().with_settings_of(lab.player().world().config()));
        let draft = Draft::of(live.as_ref().unwrap_or(scenario));
        let refusal = |step: &Step| step.refusal(lab.player(), lab.lang());
        let mut panel = Self {
            tier,
            fields: Vec::new(),
            limits: contents.counters.iter().map(|counter| [&counter.fewer, &counter.more].map(refusal)).collect(),
            can_remove: live.is_none() && refusal(&Step::RemoveTier(tier)).is_none(),
            contents,
            draft,
            can_be_live,
            live,
        };
        panel.update_fields(lang);
        panel
    }

    fn update_fields(&mut self, lang: Lang) {
        let fields = if self.live.is_some() { TierPanel::live_fields } else { TierPanel::fields };
        self.fields = fields(&self.contents, self.draft.document(), lang);
    }

    /// Sets a field of the draft.
    pub fn set(&mut self, pointer: &str, value: Value, lang: Lang) {
        self.draft.set(pointer, value);
        self.update_fields(lang);
    }

    /// Returns the message that applies the draft, if it is valid and changes something.
    pub fn commit(&self, lab: &Lab) -> Option<Msg> {
        let drafted = self.draft.scenario()?;
        match &self.live {
            Some(current) => {
                Some(current.actions_towards(&drafted)).filter(|actions| !actions.is_empty()).map(Msg::Act)
            }
            None => (drafted != *lab.player().scenario()).then(|| Msg::Adjust(Step::Configure(Box::new(drafted)))),
        }
    }

    /// Renders the choices of products, and the numbers of machines.
    fn machines(&self, lab: &Lab, link: &Link<Msg>) -> Html {
        if self.live.is_some() {
            return if self.tier == Tier::Apps { scaling(lab, link) } else { Html::default() };
        }
        let counter = |(index, (counter, [no_fewer, no_more])): (usize, (&Counter, &[Option<String>; 2]))| {
            let steps = [(&counter.fewer, no_fewer), (&counter.more, no_more)];
            stepper(
                lab,
                (index, counter.name, counter.count),
                steps.map(|(step, refusal)| (Msg::Adjust(step.clone()), refusal.clone())),
                link,
            )
        };
        let pickers: Html = self.contents.pickers.iter().map(|picker| select(picker, link)).collect();
        html! { <>{ pickers }<>{ for self.contents.counters.iter().zip(&self.limits).enumerate().map(counter) }</></> }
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
                <div key={fields::key(field)} title={field.label.explain}>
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
                if self.can_be_live { { live_switch(lab, self.live.is_some(), link) } }
                { self.machines(lab, link) }
                // A checkbox or a selection reports a change at once, and a number when you press Enter or leave its field.
                <div onchange={link.reform(|_: Event| Msg::Commit)}>{ for self.fields.iter().enumerate().map(field) }</div>
                { menus::refusal(refusal.or(elsewhere.as_deref())) }
                <div class="tier-foot">
                    { text_button("all-settings", t.all_settings)
                        .html(&link.effects, Effect::ShowSettings(Section::Form(self.contents.page))) }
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

fn live_switch(lab: &Lab, is_live: bool, link: &Link<Msg>) -> Html {
    let t = lab.lang().build();
    html! {
        <label class="tier-live">
            <input type="checkbox" data-testid="tier-live" checked={is_live} onclick={on(link, Msg::SetLive(!is_live))} />
            <span>{ t.live }<small>{ if is_live { t.live_explain } else { t.replay_explain } }</small></span>
        </label>
    }
}

/// Renders the number of the running system's app servers.
fn scaling(lab: &Lab, link: &Link<Msg>) -> Html {
    let count = lab.player().run().apps_in_use();
    let step = |apps| {
        let action = Action::Scale { apps };
        let refusal = lab.player().can(&action).err().map(|why| unable_among(lab.lang(), &why, lab.names()));
        (Msg::Act(vec![action]), refusal)
    };
    stepper(lab, (0, lab.lang().build().machines, count), [count.max(2) - 1, count + 1].map(step), link)
}

/// Renders a number with its two buttons. Each has a message, and may have a reason why it is refused.
fn stepper(
    lab: &Lab,
    (index, label, count): (usize, &'static str, u8),
    [fewer, more]: [(Msg, Option<String>); 2],
    link: &Link<Msg>,
) -> Html {
    let t = lab.lang().build();
    let button = |id: &str, sign: &'static str, name: &'static str, (msg, refusal): (Msg, Option<String>)| {
        html! {
            <button type="button" data-testid={format!("{id}-{index}")} aria-label={about(lab.lang(), label, name)}
                title={refusal.clone().unwrap_or_else(|| name.to_owned())} aria-disabled={refusal.as_ref().map(|_| "true")}
                onclick={on(link, msg)}>{ sign }</button>
        }
    };
    html! {
        <div class="field">
            <span class="label">{ label }</span>
            <div class="input stepper">
                { button("fewer", "−", t.fewer, fewer) }
                <output>{ count }</output>
                { button("more", "+", t.more, more) }
            </div>
        </div>
    }
}
