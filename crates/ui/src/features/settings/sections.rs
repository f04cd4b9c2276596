//! The choice of a section of Settings.

use ha_lab_text::Lang;
use ha_lab_text::inspector::panel::texts;
use ha_lab_view::forms::settings::{self, Draft, Page};
use yew::{Callback, Event, Html, html};

use super::Editing;
use crate::core::{Effect, Lab, Section};
use crate::widgets::button::Button;
use crate::widgets::fields::STYLES;
use crate::widgets::form::selected_index;
use crate::widgets::styles::Styles;

/// Returns the pages that have settings for the draft's system.
pub fn pages_of(draft: &Draft, lang: Lang) -> Vec<Page> {
    let has_settings =
        |page: &Page| *page == Page::Timings || !settings::fields(draft.document(), *page, lang).is_empty();
    Page::ALL.iter().copied().filter(has_settings).collect()
}

/// Renders the list of sections above the body of the shown one.
pub fn view(editing: &Editing, shown: Section, body: Html, lab: &Lab, effects: &Callback<Effect>) -> Html {
    let (lang, t) = (lab.lang(), texts(lab.lang()));
    let mut sections = vec![(Section::Main, t.main_settings)];
    sections.extend(editing.pages.iter().map(|page| (Section::Form(*page), page.name(lang.texts()))));
    sections.push((Section::Suggestions, t.suggestions));
    // A lesson's text describes its own scenario, and a comparison has two.
    let has_text = !lab.env().is_lesson && !lab.is_half();
    sections.extend(has_text.then_some((Section::Text, lang.text_view().title)));
    let selected = sections.iter().position(|(section, _)| *section == shown).unwrap_or(0);
    let options: Html = sections
        .iter()
        .map(|(section, name)| html! { <option selected={*section == shown}>{ *name }</option> })
        .collect();
    let on_choice = effects.clone();
    let onchange = move |event: Event| {
        if let Some((section, _)) = sections.get(selected_index(&event)) {
            on_choice.emit(Effect::ShowSettings(*section));
        }
    };
    let shortcut = |test_id: &str, text, section| {
        let button = Button {
            test_id: test_id.into(),
            class: "text",
            text,
            pressed: Some(shown == section),
            ..Button::default()
        };
        button.html(effects, Effect::ShowSettings(if shown == section { Section::Main } else { section }))
    };
    html! { <>
        <Styles css={STYLES} />
        <div class="tab-tools">
            <select data-testid="settings-section" aria-label={t.section} data-index={selected.to_string()} {onchange}>{ options }</select>
            if has_text { { shortcut("settings-text", lang.text_view().open, Section::Text) } }
        </div>
        { body }
    </> }
}
