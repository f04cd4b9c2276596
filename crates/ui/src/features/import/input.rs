//! What the user gives to an import: files, pasted text, and the answers to what the files leave open.

use std::ops::RangeInclusive;

use ha_lab_import::{Choice, CountSource, Import, NodeCount};
use ha_lab_text::{import, import_dialog};
use web_sys::HtmlTextAreaElement;
use yew::{Callback, Event, Html, InputEvent, TargetCast as _, html};

use super::{Importer, Msg};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::button::Button;
use crate::widgets::form::selected_index;
use crate::widgets::icons::Icon;
use crate::widgets::styles::class_list;

pub const PASTE_BOX: &str = "import-text";
pub const NODES: &str = "import-nodes";

/// Renders the invitation to add the first files.
pub fn invitation(state: &Importer, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().import_dialog();
    let can_drop = !lab.env().narrow && !lab.is_embedded();
    html! {
        <div class="im-invitation">
            <h3>{ if can_drop { t.drop_here } else { t.add_yours } }</h3>
            <p>{ t.products }</p>
            <div class="im-row">
                { ways_to_add(state, t.choose, lab, link) }
                { Button { test_id: "import-example".into(), text: t.example, ..Button::default() }.html(link, Msg::Example) }
            </div>
        </div>
    }
}

/// Renders the files with their products, and the buttons that add more.
pub fn files(state: &Importer, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().import_dialog();
    let item = |(index, (file, product)): (usize, (&ha_lab_import::File, Option<&'static str>))| {
        let title = &import_dialog::remove(lab.lang(), &file.name);
        let remove = Button {
            test_id: "import-remove".into(),
            class: "quiet icon",
            icon: Some(Icon::Cross),
            title,
            ..Button::default()
        };
        html! {
            <li class={product.is_none().then_some("skipped")}>
                <b>{ file.name.clone() }</b><span>{ product.unwrap_or(t.skipped) }</span>{ remove.html(link, Msg::Remove(index)) }
            </li>
        }
    };
    html! {
        <>
            <div class="im-row">
                <ul class="im-files" aria-label={t.files} data-testid="import-files">
                    { for state.files.list.iter().zip(state.files.products.iter().copied()).enumerate().map(item) }
                </ul>
                <div class="im-row">{ ways_to_add(state, t.add, lab, link) }</div>
            </div>
            if state.files.is_example() { <p class="fine">{ t.is_example }</p> }
        </>
    }
}

fn ways_to_add(state: &Importer, label: &'static str, lab: &Lab, link: &Link<Msg>) -> Html {
    let onchange = link.reform(|event: Event| Msg::Chosen(browser::take_files(&event.target_unchecked_into())));
    let (text, pressed) = (lab.lang().import_dialog().paste, Some(state.pasted.is_some()));
    html! {
        <>
            <label class="file">
                <input type="file" multiple=true data-testid="import-input" aria-label={label} {onchange} /><span>{ label }</span>
            </label>
            { Button { test_id: "import-paste".into(), class: "text", text, pressed, ..Button::default() }.html(link, Msg::TogglePasting) }
        </>
    }
}

/// Renders the box for pasting. Spell checking is off, because some browsers send the text to a server for that.
pub fn paste_box(text: &str, lab: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang().import_dialog();
    let oninput =
        link.reform(|event: InputEvent| Msg::Typed(event.target_unchecked_into::<HtmlTextAreaElement>().value()));
    let add = Button {
        test_id: "import-add".into(),
        class: "primary",
        text: t.add_pasted,
        disabled: text.trim().is_empty(),
        ..Button::default()
    };
    html! {
        <div class="im-paste">
            <label for={PASTE_BOX}>{ t.paste_label }</label>
            <textarea id={PASTE_BOX} data-testid={PASTE_BOX} rows="6" value={text.to_owned()} {oninput} spellcheck="false"
                autocapitalize="off" autocomplete="off" />
            { add.html(link, Msg::AddPasted) }
        </div>
    }
}

/// Renders the choice of sections, and of the numbers of machines.
pub fn questions(imported: &Import, lab: &Lab, link: &Link<Msg>) -> Html {
    let section = |(index, choice): (usize, &Choice)| {
        let names = choice.names.clone();
        let pick = link.reform(move |chosen: usize| Msg::Pick(index, names[chosen].clone()));
        let label = import_dialog::ask_section(lab.lang(), &choice.product.title);
        question("import-pick", label, true, &choice.names, choice.chosen, &pick)
    };
    let t = lab.lang().import_dialog();
    let count = |test_id, machines: &NodeCount, question: &str, statement: String, choose: Callback<usize>| {
        let is_open = machines.source == CountSource::Assumed;
        let label = if is_open { question.to_owned() } else { statement };
        number(test_id, label, is_open, &machines.range, Some(machines.count), &choose)
    };
    let (nodes, ask_nodes) =
        (&imported.nodes, if imported.sentinels.is_some() { t.ask_redis_nodes } else { t.ask_nodes });
    let sentinels = imported.sentinels.as_ref().map(|sentinels| {
        let statement = import::sentinel_count(lab.lang(), sentinels);
        count("import-sentinels", sentinels, t.ask_sentinels, statement, link.reform(Msg::Sentinels))
    });
    html! {
        <>
            { for imported.choices.iter().enumerate().map(section) }
            { count(NODES, nodes, ask_nodes, import::node_count(lab.lang(), nodes), link.reform(Msg::Nodes)) }
            { for sentinels }
        </>
    }
}

/// Renders the choice of a number of machines. Without a `count`, none is chosen.
pub fn number(
    test_id: &'static str,
    label: String,
    is_open: bool,
    range: &RangeInclusive<usize>,
    count: Option<usize>,
    choose: &Callback<usize>,
) -> Html {
    let (first, blanks) = (*range.start(), usize::from(count.is_none()));
    let options: Vec<_> =
        std::iter::repeat_n(String::new(), blanks).chain(range.clone().map(|count| count.to_string())).collect();
    let choose = choose.reform(move |index: usize| first + index.saturating_sub(blanks));
    question(test_id, label, is_open, &options, count.map_or(0, |count| count.saturating_sub(first)), &choose)
}

/// Renders a list to choose from. It stands out if the files leave the question open.
fn question(
    test_id: &'static str,
    label: String,
    is_open: bool,
    options: &[String],
    chosen: usize,
    choose: &Callback<usize>,
) -> Html {
    let onchange = choose.reform(|event: Event| selected_index(&event));
    html! {
        <label class={class_list(&[("im-question", true), ("open", is_open)])}>
            <span>{ label }</span>
            <select data-testid={test_id} data-index={chosen.to_string()} {onchange}>
                { for options.iter().map(|option| html! { <option>{ option.clone() }</option> }) }
            </select>
        </label>
    }
}
