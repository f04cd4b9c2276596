//! The button Build, which is on the first screen before the builder has loaded.

use std::convert::Infallible;

use yew::{Html, html};

use crate::core::{Effect, Feature, Lab, Link, Menu, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/builder.css");

#[derive(Default)]
pub struct BuildButton;

impl Feature for BuildButton {
    type Msg = Infallible;

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, _: Slots) -> Option<Html> {
        (slot == Slot::StageTools && lab.is_editable()).then(|| html! { <>
            <Styles css={STYLES} />
            <button type="button" class="build-open" id={Menu::Build.opener()} data-testid="build-open"
                aria-expanded={(lab.menu() == Some(Menu::Build)).to_string()} onclick={on(&link.effects, Effect::ToggleMenu(Menu::Build))}>
                { Icon::Plus.sized(14) }{ lab.lang().build().build }
            </button>
            if lab.is_building() && lab.plan().service.is_some() {
                <button type="button" data-testid="build-done" onclick={on(&link.effects, Effect::StopBuilding)}>
                    { lab.lang().texts().done_building }
                </button>
            }
        </> })
    }
}
