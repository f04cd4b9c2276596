//! The stage: the drawn system, with the buttons that kill machines and cut links.

mod alarms;
mod animation;
mod assumed;
mod caption;
mod card;
mod card_buttons;
pub mod families;
mod frame;
mod gauge;
mod legend;
mod lock;
mod machine_menu;
mod manager;
#[cfg(test)]
mod page_tests;
mod painter;
mod picture;
mod tiers;
mod wires;

use std::convert::Infallible;

use ha_lab_text::{text, unbroken};
use yew::{Callback, Html, html};

use self::animation::Animation;
use crate::browser;
use crate::core::{Controls, Dialog, Effect, Event, Feature, Key, Lab, Link, Mode, Page, Shortcut, Slot, Slots};
use crate::widgets::button::Button;
use crate::widgets::dialog;
use crate::widgets::notice::notice;
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// The picture and its animation.
#[derive(Default)]
pub struct Stage {
    /// The animations of the run and of its twin.
    animations: [Option<Animation>; 2],
}

impl Feature for Stage {
    type Msg = Infallible;

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        match event {
            Event::LayoutChanged => self.animations = Default::default(),
            // A timer that has just appeared is full until it is updated.
            Event::Rendered => {
                std::iter::once(&*lab).chain(lab.twin().map(|twin| &twin.lab)).for_each(animation::update_timers);
            }
            Event::Paint => {
                let runs = std::iter::once(&*lab).chain(lab.twin().map(|twin| &twin.lab));
                for (run, animation) in runs.zip(&mut self.animations) {
                    *animation = animation.take().filter(Animation::is_attached).or_else(|| Animation::attach(run));
                    if let Some(animation) = animation {
                        animation.paint(run);
                    }
                }
            }
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, slots: Slots) -> Option<Html> {
        match slot {
            // Until that stage has loaded.
            Slot::Main if lab.has_own_stage() => {
                Some(yew::html! { <main class="stage" id="stage" aria-busy="true"></main> })
            }
            Slot::Main => Some(view(lab, &link.effects, slots)),
            Slot::Picture => Some(picture::view(lab, &link.effects, slots)),
            Slot::Caption => Some(caption::view(lab, &link.effects)),
            Slot::Alarm => Some(alarms::alarm(lab, &link.effects)),
            _ => None,
        }
    }
}

fn view(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let has_own_caption = || lab.player().scenario().captions.iter().any(|cue| cue.say.is_some());
    let has_caption = match lab.env().mode {
        Mode::Audience | Mode::Slide => false,
        // The figure has the author's captions.
        _ if lab.is_sequence_alone() && (has_own_caption() || lab.is_plain()) => false,
        Mode::Embedded(Controls::None) => has_own_caption(),
        _ => !lab.plan().is_minimal() || has_own_caption(),
    };
    // In a wide window, a notice gets the space that the tools leave free.
    let is_beside_tools = lab.notice().is_some() && !lab.is_stage_only() && !lab.env().narrow;
    html! {
        <main class="stage" id="stage" tabindex="-1" data-testid="stage" aria-label={text!(lab.lang(), stage)}>
            if has_caption { { slots.top(Slot::Caption) } }
            { picture::view(lab, effects, slots) }
            if !lab.is_stage_only() {
                <div class="stage-tools">
                    { slots.all(Slot::StageTools) }
                    { slots.top(Slot::NextStep) }
                    <ul class="legend" aria-label={text!(lab.lang(), legend)}>{ slots.top(Slot::Legend) }</ul>
                    if is_beside_tools { <div class="notices">{ notice(lab, effects) }</div> }
                </div>
            }
            <div class="notices">if !is_beside_tools { { notice(lab, effects) } }</div>
        </main>
    }
}

/// What a small frame leaves out: the legend, the machines' menus and the scenario's description.
#[derive(Default)]
pub struct StageExtras {
    /// Whether the first link gets the focus once it has a button.
    focuses_link: bool,
}

pub enum Msg {
    /// Gives every link a button, or takes them away.
    ShowHandles(bool),
}

impl Feature for StageExtras {
    type Msg = Msg;

    fn update(&mut self, Msg::ShowHandles(is_shown): Msg, lab: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        lab.show_handles(is_shown);
        self.focuses_link = is_shown;
        Vec::new()
    }

    fn on_event(&mut self, event: &Event, _: &mut Lab, _: &Link<Msg>) -> Vec<Effect> {
        if matches!(event, Event::Rendered) && std::mem::take(&mut self.focuses_link) {
            browser::focus("link-0");
        }
        Vec::new()
    }

    fn shortcut(&self, key: &Key, lab: &Lab) -> Shortcut<Msg> {
        match key.name.as_str() {
            "c" if lab.page() == Page::Lab => Shortcut::Send(Msg::ShowHandles(true)),
            "Escape" if lab.shows_handles() => Shortcut::Send(Msg::ShowHandles(false)),
            _ => Shortcut::Unhandled,
        }
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Msg>, slots: Slots) -> Option<Html> {
        match slot {
            // The caption has a button for the description of every other scenario.
            Slot::Toolbar if lab.is_default_scenario() => {
                let button =
                    Button { test_id: "story".into(), text: text!(lab.lang(), read_story), ..Button::default() };
                Some(button.html(&link.effects, Effect::Open(Dialog::Description)))
            }
            Slot::Legend => Some(legend::view(lab)),
            Slot::MachineMenu(machine) => Some(machine_menu::items(lab, machine, &link.effects)),
            Slot::Dialog(Dialog::Description) => {
                let scenario = lab.player().scenario();
                let description = terms(lab, &unbroken(localized(lab.lang(), &scenario.story)));
                let body =
                    html! { <div class="body description" tabindex="0" data-verbatim=""><p>{ description }</p></div> };
                let title = localized(lab.lang(), &scenario.title);
                let content = dialog::Content { class: "slim", title, body, ..Default::default() };
                Some(content.html(lab, &link.effects, slots))
            }
            _ => None,
        }
    }
}
