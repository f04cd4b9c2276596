//! What opens above the page: scenarios, settings, faults, help.

use ha_lab_engine::scenario::{LARGEST, Problem};
use ha_lab_sim::MachineId;
use ha_lab_text::{expected, found, no_text, place, unbroken};
use ha_lab_typed::{Found, NoText, table_text_of, text_of};
use ha_lab_view::acts::{self, Act};
use ha_lab_view::form::Draft;
use ha_lab_view::saved;
use js_sys::Uint8Array;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{FileReader, HtmlDialogElement, HtmlInputElement, TextDecoder, TextDecoderOptions};
use yew::{Event, Html, InputEvent, TargetCast as _, html};

use super::app::{Ask, Msg};
use super::icons::Icon;
use super::keys::KEYS;
use super::lab::{Dialog, Lab, Unusable};
use super::panel::chosen;
use super::parts::{Button, colon, text};
use super::{browser, compare, guide, lesson, settings, share, years};

/// The id of a dialog's search field, if it has one.
pub const SEARCH: &str = "dialog-search";

/// The open dialog, if one is.
pub fn view(lab: &Lab, ask: &Ask) -> Html {
    lab.dialog.map_or_else(|| html! {}, |dialog| opened(lab, dialog, ask))
}

#[inline(never)]
fn opened(lab: &Lab, dialog: Dialog, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    match dialog {
        Dialog::Scenarios => frame(
            lab,
            ask,
            "",
            t.choose_scenario,
            t.choose_explain,
            guide::scenarios(lab, errors(lab), ask),
            files(lab, ask),
        ),
        Dialog::Settings(page) => settings::view(lab, page, ask),
        Dialog::Faults(machine) => frame(
            lab,
            ask,
            "",
            t.actions_more.trim_end_matches('…'),
            t.actions_explain,
            faults(lab, machine, ask),
            html! {},
        ),
        Dialog::Years => {
            let t = lab.lang.years();
            frame(lab, ask, "", t.lab_title, t.lab_explain, years::from_lab::body(lab, ask), html! {})
        }
        Dialog::Course => {
            let w = lab.lang.lesson();
            frame(lab, ask, "", w.to_course, w.course_explain, lesson::all(lab, ask), html! {})
        }
        Dialog::Lesson => {
            let (w, (body, foot)) = (lab.lang.lesson(), lesson::maker(lab, ask));
            frame(lab, ask, "", w.make, w.make_explain, body, foot)
        }
        Dialog::Story => {
            let scenario = lab.player.scenario();
            let said = guide::terms(lab, &unbroken(text(lab.lang, &scenario.story)));
            let story = html! { <div class="body tale" tabindex="0"><p>{ said }</p></div> };
            frame(lab, ask, "slim", text(lab.lang, &scenario.title), "", story, html! {})
        }
        Dialog::WhatIf => {
            let t = lab.lang.compare();
            frame(lab, ask, "", t.title, t.explain, compare::choose(lab, ask), compare::foot(lab, ask))
        }
        Dialog::Link => share::view(lab, ask),
        Dialog::Help => frame(lab, ask, "slim", t.help_title, "", help(lab, ask), html! {}),
        Dialog::Words => {
            let w = lab.lang.guide();
            frame(lab, ask, "", w.words, w.words_explain, guide::words(lab, ask), html! {})
        }
        Dialog::Runs => {
            let w = lab.lang.guide();
            frame(lab, ask, "", w.runs, w.runs_explain, guide::runs(lab, ask), html! {})
        }
    }
}

/// The card about a term that stands on the page itself; that of one in a dialog belongs to the dialog.
pub fn card(lab: &Lab, ask: &Ask) -> Html {
    if lab.dialog.is_none() && guide::is_open(lab) {
        guide::card(lab, ask)
    } else {
        html! {}
    }
}

/// A dialog with its title, body and foot.
#[inline(never)]
pub fn frame(lab: &Lab, ask: &Ask, class: &'static str, title: &str, explain: &str, body: Html, foot: Html) -> Html {
    let t = lab.lang.texts();
    let close = ask.clone();
    let outside = ask.clone();
    // A slip of the mouse throws no settings away.
    let has_changes = lab.draft.as_ref().is_some_and(Draft::is_changed);
    html! {
        <dialog id="dialog" class={class} aria-label={title.to_owned()} data-testid="dialog"
            oncancel={move |event: Event| { event.prevent_default(); close.emit(Msg::Close) }}
            onmousedown={move |event: yew::MouseEvent| {
                // A click on the backdrop has the dialog itself as its target.
                let target = event.target().and_then(|target| target.dyn_into::<HtmlDialogElement>().ok());
                if target.is_some() && !has_changes { outside.emit(Msg::Close) }
            }}>
            <div class="dialog-head">
                <div><h2>{ title.to_owned() }</h2>if !explain.is_empty() { <p>{ explain.to_owned() }</p> }</div>
                { Button { class: "quiet icon", test: "close".into(), icon: Some(Icon::Cross), title: t.close, ..Button::default() }
                    .html(ask, Msg::Close) }
            </div>
            { body }
            { foot }
            { guide::card(lab, ask) }
        </dialog>
    }
}

/// Opens the dialog that has just been rendered above everything else, with the focus in it.
pub fn show_modal() {
    let dialog = browser::by_id("dialog").and_then(|element| element.dyn_into::<HtmlDialogElement>().ok());
    let Some(dialog) = dialog else { return };
    if !dialog.open() {
        let _ = dialog.show_modal();
    }
    offer_search();
}

/// Who opens a search begins to type, so its field gets the focus: once, when it has come. Under a finger the keyboard would
/// come up and hide the list.
#[inline(never)]
fn offer_search() {
    const OFFERED: &str = "data-offered";
    let Some(field) = browser::by_id(SEARCH).filter(|field| !field.has_attribute(OFFERED)) else { return };
    let _ = field.set_attribute(OFFERED, "");
    if !browser::matches("(pointer: coarse)") {
        browser::focus(SEARCH);
    }
}

/// Everything that is wrong with the file that was opened.
#[inline(never)]
fn errors(lab: &Lab) -> Html {
    let t = lab.lang.texts();
    let (title, problems) = match &lab.unusable {
        None => return html! {},
        Some(Unusable::NoText(why)) => (no_text(lab.lang, *why), &[][..]),
        Some(Unusable::Wrong(problems)) => (t.file_bad.into(), &problems[..]),
        Some(Unusable::Moment(problems)) => (lab.lang.share().file_bad.into(), &problems[..]),
        Some(Unusable::Lesson(problems)) => (lab.lang.lesson().file_bad.into(), &problems[..]),
    };
    html! {
        <div class="error" role="alert" data-testid="error-box">
            <h3>{ title }</h3>
            <ul>{ for problems.iter().map(|one| complaint(lab, one)) }</ul>
            <p>{ t.file_bad_kept }</p>
        </div>
    }
}

/// One problem: where, what was found, what would be right.
pub fn complaint(lab: &Lab, one: &Problem) -> Html {
    let t = lab.lang.texts();
    html! {
        <li><dl>
            if !one.path.is_empty() { <dt>{ t.problem_path }</dt><dd><code>{ place(lab.lang, &one.path) }</code></dd> }
            if !one.found.is_empty() { <dt>{ t.problem_found }</dt><dd><code>{ found(lab.lang, one) }</code></dd> }
            <dt>{ t.problem_expected }</dt><dd>{ expected(lab.lang, &one.expected) }</dd>
        </dl></li>
    }
}

#[inline(never)]
fn files(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let ask = ask.clone();
    let onchange = move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            let ask = ask.clone();
            // Far too large: its first bytes are enough for the readers to say so.
            read(&file, LARGEST.max(lesson::LARGEST) * 2, move |text| ask.emit(Msg::File(text)));
        }
        // The same file can be opened again after it was changed.
        input.set_value("");
    };
    let kind = format!("scenario-seed-{}", lab.player.seed());
    let name = saved::of_scenario(lab.player.scenario(), lab.lang, &kind, None, "json");
    html! {
        <div class="dialog-foot">
            <span class="grow">{ t.save_explain }</span>
            <a class="button" data-testid="save" download={name}
                href={browser::data_url("application/json", &lab.player.as_scenario().to_json())}>{ t.save_file }</a>
            <label class="file">
                <input type="file" accept=".json,application/json" data-testid="file-input" aria-label={t.open_file} {onchange} />
                <span>{ t.open_file }</span>
            </label>
        </div>
    }
}

/// Reads a file, at most so many bytes of it, and tells the text in it.
pub fn read(file: &web_sys::File, most: usize, tell: impl FnOnce(Result<String, NoText>) + 'static) {
    read_bytes(file, most, move |bytes| {
        tell(bytes.and_then(|bytes| decode(&bytes, most, |bytes| text_of(bytes, gb18030))));
    });
}

/// The text of a table, in the encodings that spreadsheets save. `bytes` are at most `most` bytes of the file.
pub fn table_text(bytes: &[u8], most: usize) -> Result<String, NoText> {
    decode(bytes, most, |bytes| table_text_of(bytes, gb18030))
}

fn decode(bytes: &[u8], most: usize, decoder: fn(&[u8]) -> Result<Found, NoText>) -> Result<String, NoText> {
    // A cut file may end in half a character. It is refused for its length later.
    if bytes.len() >= most {
        Ok(String::from_utf8_lossy(bytes).into_owned())
    } else {
        decoder(bytes).map(|found| found.text)
    }
}

/// Reads the first `most` bytes of a file.
pub fn read_bytes(file: &web_sys::File, most: usize, tell: impl FnOnce(Result<Vec<u8>, NoText>) + 'static) {
    let part = file.slice_with_f64_and_f64(0.0, most as f64);
    let (Ok(part), Ok(reader)) = (part, FileReader::new()) else { return tell(Err(NoText::Unreadable)) };
    let done = reader.clone();
    let heard = Closure::once_into_js(move || {
        let bytes = done.result().ok().filter(|bytes| !bytes.is_null()).map(|bytes| Uint8Array::new(&bytes).to_vec());
        tell(bytes.ok_or(NoText::Unreadable));
    });
    reader.set_onloadend(Some(heard.unchecked_ref()));
    let _ = reader.read_as_array_buffer(&part);
}

/// The browser knows this encoding, which would be a large table in the program.
fn gb18030(bytes: &[u8]) -> Option<String> {
    let options = TextDecoderOptions::new();
    options.set_fatal(true);
    let decoder = TextDecoder::new_with_label_and_options("gb18030", &options).ok()?;
    decoder.decode_with_u8_array(bytes).ok()
}

#[inline(never)]
fn faults(lab: &Lab, machine: MachineId, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let config = lab.player.world().config().clone();
    let layout = &config.layout;
    let machines: Vec<_> = layout.parts().into_iter().map(|(id, _)| id).collect();
    let pick = |label: &'static str,
                here: MachineId,
                choices: Vec<MachineId>,
                msg: fn(MachineId) -> Msg,
                test: &'static str| {
        let ask = ask.clone();
        let listed = choices.clone();
        let place = choices.iter().position(|id| *id == here).unwrap_or(0);
        let onchange = move |event: Event| {
            if let Some(id) = listed.get(chosen(&event)) {
                ask.emit(msg(*id));
            }
        };
        html! {
            <label>{ label }
                <select {onchange} data-testid={test} aria-label={(label.is_empty()).then_some(t.to)} data-index={place.to_string()}>
                    { for choices.iter().map(|id| html! {
                        <option selected={*id == here}>{ lab.names.heading(lab.lang, *id) }</option>
                    }) }
                </select>
            </label>
        }
    };
    let others: Vec<_> = machines.iter().copied().filter(|id| *id != machine).collect();
    let name = lab.names.name(lab.lang, machine);
    let list =
        |acts: Vec<Act>| html! { <div class="acts-list">{ for acts.iter().map(|act| act_row(lab, act, ask)) }</div> };
    html! {
        <div class="body">
            <h3 class="section">{ pick(t.act_on, machine, machines, |id| Msg::Open(Dialog::Faults(id)), "act-on") }</h3>
            { list(acts::on_machine(lab.player.world().config(), machine, lab.lang)) }
            <h3 class="section">
                { t.actions_network }{ colon(lab.lang) }{ name }{ " –" }
                { pick("", lab.other, others, Msg::Other, "act-other") }
            </h3>
            { list(acts::between(layout, machine, lab.other, &lab.names, lab.lang)) }
            <h3 class="section">{ t.actions_system }</h3>
            { list(acts::on_system(layout, lab.player.scenario().network.zones.len(), &lab.names, lab.lang)) }
        </div>
    }
}

fn act_row(lab: &Lab, act: &Act, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let name = act.label.name;
    let index = lab.amounts.get(name).copied().unwrap_or(0).min(act.amounts.len().saturating_sub(1));
    let action = act.amounts[index].1.clone();
    let amount = (act.amounts.len() > 1).then(|| {
        let ask = ask.clone();
        let onchange = move |event: Event| ask.emit(Msg::Amount(name, chosen(&event)));
        html! {
            <select {onchange} data-index={index.to_string()} aria-label={format!("{}: {name}", t.how_much)}>
                { for act.amounts.iter().enumerate().map(|(place, (amount, _))| html! {
                    <option selected={place == index}>{ amount.clone() }</option>
                }) }
            </select>
        }
    });
    let why_not = lab.player.can(&action).err().map(|why| ha_lab_text::unable_among(lab.lang, &why, &lab.names));
    let off = why_not.is_some();
    let go = ask.clone();
    let onclick = move |_| {
        go.emit(Msg::Close);
        go.emit(Msg::Act(action.clone()));
    };
    html! {
        <div class="act" key={name}>
            <b>{ name }</b>
            <p>{ act.label.explain }</p>
            <div class="do">
                { amount }
                <button type="button" disabled={off} title={why_not} aria-label={format!("{}: {name}", t.do_it)} {onclick}>
                    { t.do_it }
                </button>
            </div>
        </div>
    }
}

#[inline(never)]
fn help(lab: &Lab, ask: &Ask) -> Html {
    let t = lab.lang.texts();
    let w = lab.lang.guide();
    html! {
        <div class="body" tabindex="0">
            <p>{ t.help_what }</p>
            <p>{ t.help_honest }</p>
            <p>{ t.help_time }</p>
            <p class="fine">{ t.mtbf_note }</p>
            <p>{ Button { test: "words-open".into(), icon: Some(Icon::Book), text: w.words, title: w.words_explain, ..Button::default() }
                .html(ask, Msg::Open(Dialog::Words)) }</p>
            <h3 class="section">{ t.keys }</h3>
            <dl class="help">
                { for KEYS.iter().map(|(keys, what)| html! {
                    <div><dt>{ what(t) }</dt><dd>{ for keys.split(' ').map(|key| html! {
                        <><kbd>{ if key == "␣" { t.key_space } else { key } }</kbd>{ " " }</>
                    }) }</dd></div>
                }) }
            </dl>
        </div>
    }
}

/// The text of an input field.
pub fn typed(event: &InputEvent) -> String {
    let input = event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
    input.map_or_else(String::new, |input| input.value())
}
