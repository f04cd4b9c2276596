//! The side panel's frame: its tabs, as in the ARIA pattern with automatic activation. Other features fill them.

#[cfg(test)]
mod page_tests;

use std::convert::Infallible;

use ha_lab_systems::ha::Part;
use ha_lab_text::analysis::why::why;
use ha_lab_text::inspector::panel::texts;
use litemap::LiteMap;
use yew::{Callback, Html, KeyboardEvent, html};

use crate::browser;
use crate::core::{Effect, Event, Feature, Lab, Link, Section, Slot, Slots, Tab};
use crate::widgets::button::{Button, on};
use crate::widgets::icons::Icon;
use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../../assets/styles/panel.css");

#[derive(Default)]
pub struct Panel {
    /// The tab and the section of Settings at the last render.
    rendered: Option<(Tab, Option<Section>)>,
    /// How far each tab was scrolled when the user left it, and in which section.
    scrolled: LiteMap<u8, (Option<Section>, i32)>,
    had_details: bool,
}

impl Feature for Panel {
    type Msg = Infallible;

    fn start(&mut self, lab: &Lab, _: &Link<Infallible>) {
        self.had_details = lab.details();
    }

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        match event {
            Event::PanelChanged => self.remember_place(),
            Event::Rendered => self.restore_place(lab),
            _ => {}
        }
        Vec::new()
    }

    fn view(&self, slot: Slot, lab: &Lab, link: &Link<Infallible>, slots: Slots) -> Option<Html> {
        if slot != Slot::Panel {
            return None;
        }
        let (tabs, shown) = (lab.tabs(), lab.tab()?);
        let has_bar = tabs.len() > 1 || shown == Tab::Editor || shown == Tab::Program && lab.env().narrow;
        // A leading tab stays on the page while it is hidden, so that its fields keep their cursors and undo histories.
        let bodies = tabs.iter().filter(|tab| tab.is_leading() || **tab == shown).map(|&tab| {
            let content = if tab.is_leading() { slots.top(Slot::Tab(tab)).unwrap_or_default() } else { slots.all(Slot::Tab(tab)) };
            html! {
                <div class={if tab.is_leading() { "tab leading" } else { "tab" }} key={name(tab)} id={body_id(tab)} hidden={tab != shown}
                    role={has_bar.then_some("tabpanel")} aria-labelledby={has_bar.then(|| id(tab))}
                    tabindex={(!tab.is_leading()).then_some("0")}>{ content }</div>
            }
        });
        let class = class_list(&[
            ("panel", true),
            ("large", lab.is_panel_large()),
            ("with-editor", tabs.contains(&Tab::Editor)),
            ("with-program", tabs.contains(&Tab::Program)),
        ]);
        Some(html! {
            <div {class} data-testid="panel" data-tab={name(shown)} role={has_bar.then_some("complementary")}
                aria-label={has_bar.then_some(texts(lab.lang()).panel)}>
                <Styles css={STYLES} />
                if has_bar { { bar(lab, &tabs, shown, &link.effects) } }
                <>{ for bodies }</>
            </div>
        })
    }
}

impl Panel {
    fn remember_place(&mut self) {
        let Some((tab, section)) = self.rendered else { return };
        if let Some(body) = browser::by_id(&body_id(tab)) {
            self.scrolled.insert(tab as u8, (section, body.scroll_top()));
        }
    }

    /// Scrolls a tab that has appeared to where it was left, and moves the keyboard's focus along.
    fn restore_place(&mut self, lab: &Lab) {
        let current = lab.tab().map(|tab| (tab, lab.section()));
        let (before, had_details) = (self.rendered, self.had_details);
        (self.rendered, self.had_details) = (current, lab.details());
        if (before, had_details) == (current, lab.details()) {
            return;
        }
        if let Some((tab, section)) = current
            && let Some(body) = browser::by_id(&body_id(tab))
        {
            let left = self.scrolled.get(&(tab as u8)).filter(|(other, _)| *other == section);
            body.set_scroll_top(left.map_or(0, |(_, top)| *top));
        }
        let is_focused =
            |selector| browser::focused().is_none_or(|element| element.matches(selector).unwrap_or_default());
        match current {
            Some((tab, _)) if lab.details() && is_focused(":is(.head, .time) button:focus-visible") => {
                browser::focus(&id(tab));
            }
            // A page that loads with the panel open leaves the focus alone.
            _ if before.is_none() || !had_details || !is_focused("body") => {}
            Some((tab, _)) if lab.details() => browser::focus(&id(tab)),
            _ => browser::focus_in_place(browser::document().query_selector("[data-testid='details']").ok().flatten()),
        }
    }
}

fn name(tab: Tab) -> &'static str {
    match tab {
        Tab::Lesson => "lesson",
        Tab::Editor => "editor",
        Tab::Program => "program",
        Tab::Why => "why",
        Tab::Metrics => "metrics",
        Tab::Log => "log",
        Tab::Machine => "node",
        Tab::Settings => "settings",
    }
}

fn id(tab: Tab) -> String {
    format!("tab-{}", name(tab))
}

fn body_id(tab: Tab) -> String {
    format!("tab-{}-body", name(tab))
}

fn label(lab: &Lab, tab: Tab) -> String {
    let (lang, t, p) = (lab.lang(), lab.lang().texts(), texts(lab.lang()));
    let fixed = match tab {
        Tab::Machine => return machine_name(lab),
        Tab::Lesson => p.lesson,
        Tab::Editor => p.editor,
        Tab::Program => p.program,
        Tab::Why => why(lang),
        Tab::Metrics if lab.is_half() => lang.compare().panel,
        Tab::Metrics => t.figures,
        Tab::Log => t.log_heading,
        Tab::Settings => t.settings,
    };
    fixed.to_owned()
}

/// Returns the selected machine's name, with its kind if the name is only a letter or two.
fn machine_name(lab: &Lab) -> String {
    let (lang, name) = (lab.lang(), lab.names().heading(lab.lang(), lab.selected()));
    match lab.part(lab.selected()) {
        Part::Data(_) | Part::Member(_) if name.chars().count() <= 2 => format!("{} {name}", lang.texts().node),
        _ => name,
    }
}

/// Renders the tabs, and the buttons that enlarge and close the panel.
fn bar(lab: &Lab, tabs: &[Tab], shown: Tab, effects: &Callback<Effect>) -> Html {
    let t = texts(lab.lang());
    let tab = |&tab: &Tab| {
        html! {
            <button type="button" role="tab" key={name(tab)} id={id(tab)} data-testid={id(tab)} aria-selected={(tab == shown).to_string()}
                aria-controls={(tab == shown).then(|| body_id(tab))} tabindex={if tab == shown { "0" } else { "-1" }}
                onclick={on(effects, Effect::ShowTab(tab))}><span>{ label(lab, tab) }</span></button>
        }
    };
    let (listed, on_arrow) = (tabs.to_vec(), effects.clone());
    let onkeydown = move |event: KeyboardEvent| {
        // The page may not have been rendered since the last key.
        let focused = browser::focused().map(|element| element.id());
        let from = listed.iter().copied().find(|tab| Some(id(*tab)) == focused).unwrap_or(shown);
        if let Some(tab) = neighbour(&listed, from, &event.key()).filter(|_| !event.alt_key() && !event.meta_key()) {
            event.prevent_default();
            browser::focus(&id(tab));
            on_arrow.emit(Effect::ShowTab(tab));
        }
    };
    let (title, close) = if shown == Tab::Editor || !lab.details() {
        (t.close_editor, Effect::CloseEditor)
    } else {
        (t.close, Effect::ToggleDetails)
    };
    let button = |test_id: &str, icon, title| Button {
        test_id: test_id.into(),
        class: "quiet icon",
        icon: Some(icon),
        title,
        ..Button::default()
    };
    let is_large = lab.is_panel_large();
    html! {
        <div class="tab-bar">
            <div role="tablist" aria-label={t.panel} {onkeydown}>{ for tabs.iter().map(tab) }</div>
            if lab.env().narrow {
                { Button { pressed: Some(is_large), ..button("panel-size", if is_large { Icon::Down } else { Icon::Up }, t.enlarge) }
                    .html(effects, Effect::TogglePanelSize) }
            }
            if lab.details() || lab.has_editor() { { button("panel-close", Icon::Cross, title).html(effects, close) } }
        </div>
    }
}

/// Returns the tab to which a key leads.
fn neighbour(tabs: &[Tab], from: Tab, key: &str) -> Option<Tab> {
    let (index, count) = (tabs.iter().position(|tab| *tab == from)?, tabs.len());
    Some(match key {
        "ArrowRight" => tabs[(index + 1) % count],
        "ArrowLeft" => tabs[(index + count - 1) % count],
        "Home" => tabs[0],
        "End" => tabs[count - 1],
        _ => return None,
    })
}
