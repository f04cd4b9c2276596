//! The menus: the header's, each machine's, and those for building a service. Other features supply most of their items.

use std::convert::Infallible;

use ha_lab_systems::ha::service::Tier;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::edit::build::{changed_cards, panel_area};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use yew::{Callback, Html, KeyboardEvent, html};

use crate::browser;
use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Menu, Slot, Slots};
use crate::widgets::button::{Button, on};
use crate::widgets::manual;
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/menu.css");
const ID: &str = "menu";
/// The distance between a menu and its button or the edge of the window.
const GAP: f64 = 6.0;

#[derive(Default)]
pub struct Menus {
    /// The menu that was open at the last render.
    shown: Option<Menu>,
}

impl Feature for Menus {
    type Msg = Infallible;

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        if matches!(event, Event::Rendered) {
            lab.menu().map(|menu| place(menu, lab));
            match (std::mem::replace(&mut self.shown, lab.menu()), lab.menu()) {
                (before, Some(menu)) if before != Some(menu) => browser::focus_in_place(browser::by_id(ID)),
                (Some(closed), None) if has_lost_focus() => browser::focus_in_place(browser::by_id(&closed.opener())),
                _ => {}
            }
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, slots: Slots) -> Option<Html> {
        let menu = lab.menu().filter(|_| slot == Slot::Menu)?;
        let supplied = |label: &str| (label.to_owned(), slots.all(Slot::MenuItems(menu)));
        let (label, items) = match menu {
            Menu::Main => (lab.lang().texts().menu.to_owned(), main_items(lab, &link.effects, slots)),
            Menu::Machine(machine) => (lab.names().heading(lab.lang(), machine), slots.all(Slot::MachineMenu(machine))),
            Menu::Build => supplied(lab.lang().build().build),
            Menu::AddTier => supplied(lab.lang().build().add_tier),
            Menu::Tier(tier) => supplied(ha_lab_text::stage::tiers::tier(lab.lang(), tier)),
            Menu::Zone(zone) => supplied(&lab.names().zone(lab.lang(), zone)),
        };
        let close = link.effects.clone();
        // The shortcuts don't see keys that are pressed in a field.
        let onkeydown = move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                event.prevent_default();
                close.emit(Effect::ToggleMenu(menu));
            }
        };
        Some(html! {
            <>
                <Styles css={STYLES} />
                <div class="popup-backdrop" onclick={on(&link.effects, Effect::ToggleMenu(menu))}></div>
                <div class="popup" id={ID} data-testid="menu" role="dialog" aria-label={label} tabindex="-1" {onkeydown}>{ items }</div>
            </>
        })
    }
}

fn main_items(lab: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let (t, about) = (lab.lang().texts(), ha_lab_text::guide::about::title(lab.lang()));
    let item = |test_id: &str, text, effect| {
        Button { test_id: test_id.to_owned(), text, ..Button::default() }.html(effects, effect)
    };
    html! {
        <>
            if lab.has_clients() {
                { slots.all(Slot::Toolbar) }
                <hr />
            }
            { item("words-open", lab.lang().guide().words, Effect::Open(Dialog::Glossary)) }
            { item("theme", if lab.env().dark { t.to_light } else { t.to_dark }, Effect::ToggleTheme) }
            { manual::link(lab.lang()) }
            { item("help", t.help, Effect::Open(Dialog::Help)) }
            { item("about", &about, Effect::Open(Dialog::About)) }
        </>
    }
}

/// Whether the focused element was removed from the page.
fn has_lost_focus() -> bool {
    browser::document().active_element().is_none_or(|element| element.tag_name() == "BODY")
}

/// Returns the bounds in the window of the cards that a tier's panel changes.
fn cards_in_window(lab: &Lab, tier: Tier) -> Option<Rect> {
    let cards = changed_cards(lab.plan(), &lab.player().world().config().layout, tier)?;
    let (picture, scale) = (browser::by_id(&lab.id("picture"))?.get_bounding_client_rect(), lab.scale());
    Some(Rect {
        x: picture.left() + cards.x * scale,
        y: picture.top() + cards.y * scale,
        w: cards.w * scale,
        h: cards.h * scale,
    })
}

/// Moves a menu below its button, or above it if there is no space. A tier's panel goes beside the tier.
fn place(menu: Menu, lab: &Lab) -> Option<()> {
    let button = browser::by_id(&menu.opener())?.get_bounding_client_rect();
    let popup: HtmlElement = browser::by_id(ID)?.dyn_into().ok()?;
    let window = browser::viewport();
    // The content's height, which doesn't depend on the limit that was set the last time.
    let content = popup.scroll_height() + popup.offset_height() - popup.client_height();
    let (width, height) = (f64::from(popup.offset_width()), f64::from(content).min(window.1 - 2.0 * GAP));
    let left = button.left().min(window.0 - width - GAP).max(GAP);
    let below = button.bottom() + GAP;
    let top = if below + height + GAP <= window.1 { below } else { (button.top() - GAP - height).max(GAP) };
    let cards = if let Menu::Tier(tier) = menu { cards_in_window(lab, tier) } else { None };
    let at_button = Rect { x: left, y: button.top(), w: width, h: height };
    let style = match cards.and_then(|cards| panel_area(at_button, cards, window)) {
        Some(area) if area.h < height => {
            format!("left:{}px;top:{}px;max-height:{}px", whole(area.x), whole(area.y), whole(area.h))
        }
        Some(area) => format!("left:{}px;top:{}px", whole(area.x), whole(area.y)),
        None => format!("left:{}px;top:{}px", whole(left), whole(top)),
    };
    popup.style().set_css_text(&style);
    Some(())
}
