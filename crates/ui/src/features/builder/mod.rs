//! Building a service on the stage: templates, the "+" buttons, the panels of tiers and zones, and dragging machines between zones.

mod button;
mod drag;
mod marks;
mod menus;
#[cfg(test)]
mod page_tests;
mod panel;
#[cfg(test)]
mod tests;

use std::cell::OnceCell;

use ha_lab_engine::scenario::{Action, Scenario};
use ha_lab_view::edit::Edit;
use ha_lab_view::edit::build::{Step, Template};
use yew::{Html, html};

pub use self::button::BuildButton;
use self::drag::{Drag, Pointer};
use self::marks::Additions;
use self::menus::ZoneForm;
use self::panel::Panel;
use crate::core::{Effect, Event, Feature, Lab, Link, Menu, Slot, Slots, builtin_scenarios};
use crate::widgets::fields;

#[derive(Default)]
pub struct Builder {
    /// What the "+" buttons of the current scenario do.
    additions: OnceCell<Additions>,
    /// The panel of the open tier.
    panel: OnceCell<Panel>,
    /// The typed name and region of the open zone.
    zone_form: Option<ZoneForm>,
    /// Why the last step in the open menu was refused.
    refusal: Option<String>,
    drag: Drag,
    /// Whether the tiers' panels act on the running system instead of editing the scenario.
    is_live: bool,
}

#[derive(Clone)]
pub enum Msg {
    /// Takes a step, and closes the menu.
    Take(Step),
    /// Takes a step, and keeps the tier's panel open.
    Adjust(Step),
    /// Acts on the running system, and keeps the tier's panel open.
    Act(Vec<Action>),
    SetLive(bool),
    Start(Template),
    /// Starts from the built-in scenario with this index.
    StartBuiltin(usize),
    Field(fields::Msg),
    /// Applies the panel's fields.
    Commit,
    TypeZone(ZoneForm),
    Pointer(Pointer),
    /// The open menu has changed its size, and is placed again at the next render.
    Resized,
}

impl Feature for Builder {
    type Msg = Msg;

    fn start(&mut self, _: &Lab, link: &Link<Msg>) {
        self.drag.listen(&link.reform(Msg::Pointer));
    }

    fn update(&mut self, msg: Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let committed = self.panel.get().filter(|_| matches!(msg, Msg::Commit)).and_then(|panel| panel.commit(lab));
        match committed.unwrap_or(msg) {
            Msg::Take(step) => return self.take(&step, lab, false),
            Msg::Adjust(step) => return self.take(&step, lab, true),
            Msg::Act(actions) => {
                return actions.into_iter().map(Effect::Act).chain(lab.menu().map(Effect::ToggleMenu)).collect();
            }
            Msg::SetLive(is_live) => (self.is_live, self.panel) = (is_live, OnceCell::new()),
            Msg::Start(template) => return start_from(template.scenario(), lab),
            Msg::StartBuiltin(index) => return start_from(builtin_scenarios()[index].clone(), lab),
            Msg::Field(fields::Msg::Set(pointer, value) | fields::Msg::Type(pointer, value)) => {
                if let Some(panel) = self.panel.get_mut() {
                    panel.set(&pointer, value, lab.lang());
                }
            }
            Msg::Field(fields::Msg::OpenItem(_)) | Msg::Commit | Msg::Resized => {}

            Msg::TypeZone(form) => (self.zone_form, self.refusal) = (Some(form), None),
            Msg::Pointer(pointer) => {
                if let Some(step) = self.drag.update(pointer, lab) {
                    return self.take(&step, lab, false);
                }
            }
        }
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        let is_outdated = matches!(event, Event::RunReplaced | Event::Renamed | Event::LanguageChanged);
        if is_outdated {
            self.additions.take();
            self.drag.cancel();
        }
        if is_outdated || matches!(event, Event::Applying(effect) if matches!(**effect, Effect::ToggleMenu(_))) {
            (self.panel, self.zone_form, self.refusal) = Default::default();
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, _: Slots) -> Option<Html> {
        if !lab.is_editable() {
            return None;
        }
        let stage = lab.plan().service.as_deref();
        Some(match slot {
            Slot::PictureTools | Slot::PictureMarks if !lab.is_building() => return None,
            Slot::PictureTools => marks::tools(lab, stage?, self.additions.get_or_init(|| Additions::of(lab)), link),
            Slot::PictureMarks => {
                let (stage, additions) = (stage?, self.additions.get_or_init(|| Additions::of(lab)));
                html! { <>{ marks::view(lab, stage, additions, link) }{ self.drag.view(lab, stage) }</> }
            }
            Slot::MachineMenu(machine) if stage.is_some() => self.with_refusal(&menus::machine(lab, machine, link)),
            Slot::MenuItems(Menu::Build) => self.with_refusal(&menus::start(lab, link)),
            Slot::MenuItems(Menu::AddTier) => self.with_refusal(&menus::tiers(lab, link)),
            Slot::MenuItems(Menu::Zone(zone)) => {
                self.with_refusal(&menus::zone(lab, zone, self.zone_form.as_ref(), link))
            }
            Slot::MenuItems(Menu::Tier(tier)) => {
                self.panel.get_or_init(|| Panel::of(lab, tier, self.is_live)).view(lab, self.refusal.as_deref(), link)
            }
            _ => return None,
        })
    }
}

impl Builder {
    fn take(&mut self, step: &Step, lab: &Lab, keeps_menu: bool) -> Vec<Effect> {
        match step.edit(lab.player(), lab.lang()) {
            Ok(edit) => {
                // An edit closes the menu, so it is opened again, unless its tier is gone.
                let has_tier = |menu: &Menu| matches!(menu, Menu::Tier(tier) if edit.leaves(*tier));
                let reopen = lab.menu().filter(|menu| keeps_menu && has_tier(menu)).map(Effect::ToggleMenu);
                [Effect::Edit(Box::new(edit))].into_iter().chain(reopen).collect()
            }
            Err(why) if lab.menu().is_some() => {
                self.refusal = Some(why);
                Vec::new()
            }
            Err(why) => vec![Effect::Notify(why)],
        }
    }

    fn with_refusal(&self, items: &Html) -> Html {
        html! { <>{ items.clone() }{ menus::refusal(self.refusal.as_deref()) }</> }
    }
}

/// Replaces the system by an edit, so that undo brings the old one back.
fn start_from(scenario: Scenario, lab: &mut Lab) -> Vec<Effect> {
    let speed = scenario.view.speed_permille;
    lab.play();
    vec![Effect::Edit(Box::new(Edit::start_from(scenario, lab.lang()))), Effect::ResetSpeed(speed)]
}
