//! The block diagram as SVG. Every block is reachable by keyboard, and the weakest is marked by shape, label and colour.

use ha_lab_text::{Lang, calculator as i18n};
use ha_lab_theory::blocks::Kind;
use ha_lab_view::calculator::blocks::{DiagramLayout, Direction, Edit, Editor, Shape, fit, letters_of};
use ha_lab_view::drawing::fixed::tenths;
use ha_lab_view::drawing::geometry::Rect;
use wasm_bindgen::JsCast as _;
use yew::{Callback, FocusEvent, Html, KeyboardEvent, MouseEvent, html};

use super::editor::{EditorMsg, button, edit_buttons, focus_fields};
use super::{Msg, cards};
use crate::browser;
use crate::core::{Lab, Link};
use crate::widgets::styles::class_list;
use crate::widgets::text::comma;

/// The approximate width of a character at a font size of 12.5 px.
const CHAR_WIDTH: f64 = 6.7;
/// The approximate width of a character at 11 px.
const SMALL_CHAR_WIDTH: f64 = 6.0;
/// The approximate width of a bold character at 11 px.
const BOLD_CHAR_WIDTH: f64 = 6.5;

/// Returns the ID of a block's element.
pub fn id(path: &[usize]) -> String {
    path.iter().fold("b".to_owned(), |id, index| format!("{id}-{index}"))
}

fn number(value: f64) -> String {
    tenths(value).to_string()
}

/// Renders the diagram with its edit buttons.
pub fn card(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    html! {
        <section class="n-card wide b-card" data-testid="b-diagram">
            <div class="n-title"><h2>{ w.b_diagram }</h2>{ history(editor, lab, link) }</div>
            { edit_buttons(editor, lab, link) }
            if let Some(error) = editor.says(lang) { <p class="wrong" data-testid="b-told">{ error }</p> }
            <div class="b-scroll" id="b-scroll" data-spot={id(&editor.spot)}>{ picture(editor, lab, link) }</div>
            <p class="fine">{ w.b_diagram_explain }{ if lang == Lang::En { " " } else { "" } }{ w.b_keys }</p>
        </section>
    }
}

/// Renders the diagram alone.
pub fn picture(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().numbers();
    let layout = DiagramLayout::of(&editor.root);
    let DiagramLayout { width, height, .. } = layout;
    let on_key = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        // Leave the browser's shortcuts alone, such as Alt+Left for going back.
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let msg = match event.key().as_str() {
            "ArrowLeft" => EditorMsg::MoveSelection(Direction::Left),
            "ArrowRight" => EditorMsg::MoveSelection(Direction::Right),
            "ArrowUp" => EditorMsg::MoveSelection(Direction::Up),
            "ArrowDown" => EditorMsg::MoveSelection(Direction::Down),
            "Delete" | "Backspace" => EditorMsg::Edit(Edit::Remove),
            "Enter" | " " => {
                event.prevent_default();
                return focus_fields();
            }
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        on_key.emit(Msg::Editor(msg));
    };
    let wires = layout.wires.iter().map(|wire| {
        let points = wire.iter().map(|(x, y)| format!("{},{}", number(*x), number(*y)));
        html! { <polyline class="b-wire" points={points.collect::<Vec<_>>().join(" ")} /> }
    });
    let marks = layout.marks.iter().map(|((x, y), needed, of)| {
        let text = format!("{needed}/{of}");
        let half = 7.0 + text.len() as f64 * SMALL_CHAR_WIDTH / 2.0;
        html! {
            <g class="b-mark" aria-hidden="true">
                <rect x={number(x - half)} y={number(y - 10.0)} width={number(half * 2.0)} height="20" rx="10" />
                <text x={number(*x)} y={number(y + 4.0)}>{ text }</text>
            </g>
        }
    });
    let ends = layout.ends.iter().zip([w.b_in, w.b_out]).map(|((x, y), name)| {
        html! {
            <g class="b-end" aria-hidden="true">
                <circle cx={number(*x)} cy={number(*y)} r="5" />
                <text x={number(*x)} y={number(y - 11.0)}>{ name }</text>
            </g>
        }
    });
    html! {
        <svg class="b-svg" width={number(width)} height={number(height)} viewBox={format!("0 0 {width} {height}")}
            role="group" aria-label={w.b_diagram} {onkeydown}>
            // Wires are drawn above frames and below parts.
            { for layout.shapes.iter().filter(|shape| shape.is_frame).map(|shape| block(editor, lab, shape, link)) }
            { for wires }
            { for ends }
            { for layout.shapes.iter().filter(|shape| !shape.is_frame).map(|shape| block(editor, lab, shape, link)) }
            { for marks }
        </svg>
    }
}

/// Renders the undo and redo buttons.
fn history(editor: &Editor, lab: &Lab, link: &Link<Msg>) -> Html {
    let w = lab.lang().numbers();
    let (undo, redo) = editor.can_undo();
    html! {
        <div class="b-acts">
            { button(w.b_undo, "b-undo", undo, EditorMsg::Undo, link) }
            { button(w.b_redo, "b-redo", redo, EditorMsg::Redo, link) }
        </div>
    }
}

/// Renders a part, or the frame of a group.
fn block(editor: &Editor, lab: &Lab, shape: &Shape, link: &Link<Msg>) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let Some(block) = editor.root.at(&shape.spot) else { return html! {} };
    let Rect { x, y, w: width, h: height } = shape.rect;
    // The results belong to the last valid diagram, so they are hidden while the edited one differs.
    let rank = (editor.shown == editor.root).then(|| editor.answer.place(&shape.spot)).flatten();
    let is_weakest = rank == Some(editor.answer.weakest);
    let availability =
        rank.map_or_else(|| "–".to_owned(), |rank| cards::percent(lab, editor.answer.blocks[rank].availability));
    let selected = editor.spot == shape.spot;
    let is_invalid = editor.is_wrong_at(&shape.spot);
    let name = i18n::block(lang, block);
    let detail = match &block.kind {
        Kind::Parallel { needed, blocks } => i18n::needed(lang, *needed as usize, blocks.len()),
        Kind::Series(_) => w.b_all_short.into(),
        Kind::Built(inputs) => i18n::architecture(lang, inputs.architecture).name.into(),
        Kind::Part(_) | Kind::Known(_) => String::new(),
    };
    let mut label = vec![name.as_str(), availability.as_str()];
    label.extend([detail.as_str()].into_iter().filter(|detail| !detail.is_empty()));
    label.extend(is_weakest.then_some(w.b_weakest));
    label.extend(is_invalid.then_some(w.b_check));
    let label = label.join(comma(lang));
    // With no selection, the first block is the tab stop.
    let is_tab_stop = editor.spot.is_empty() && shape.spot == [0];
    let classes =
        [("b-block", true), ("frame", shape.is_frame), ("on", selected), ("weak", is_weakest), ("bad", is_invalid)];
    // Truncate the name, never the availability.
    let space = ((width - 20.0) / BOLD_CHAR_WIDTH) as usize;
    let head = format!("{} · {availability}", fit(&name, space.saturating_sub(letters_of(&availability) + 3)));
    let is_compact = block.name.is_empty() || detail.is_empty();
    let (link, to) = (link.clone(), shape.spot.clone());
    let select = Callback::from(move |()| {
        // Selecting the block again would discard what the user is typing.
        if !selected {
            link.emit(Msg::Editor(EditorMsg::Select(to.clone())));
        }
    });
    let on_focus = select.clone();
    let onclick = move |event: MouseEvent| {
        event.stop_propagation();
        select.emit(());
    };
    let onfocus = move |_: FocusEvent| on_focus.emit(());
    html! {
        <g class={class_list(&classes)} key={id(&shape.spot)}>
            <g class="b-hit" id={id(&shape.spot)} data-testid={id(&shape.spot)} role="button"
                tabindex={if selected || is_tab_stop { "0" } else { "-1" }} aria-label={label.clone()}
                aria-pressed={selected.to_string()} {onclick} {onfocus}>
                <title>{ label }</title>
                <rect class="b-box" x={number(x)} y={number(y)} width={number(width)} height={number(height)} rx="8" />
            </g>
            // Hidden from screen readers, because the button's label has the same information.
            <g class="b-texts" aria-hidden="true">
                if shape.is_frame {
                    <text class="b-head" x={number(x + 10.0)} y={number(y + 16.0)}>{ head }</text>
                } else {
                    <text class="b-name" x={number(x + width / 2.0)} y={number(y + if is_compact { 24.0 } else { 21.0 })}>
                        { fit(&name, ((width - 12.0) / CHAR_WIDTH) as usize) }
                    </text>
                    <text class="b-figure" x={number(x + width / 2.0)} y={number(y + if is_compact { 42.0 } else { 36.5 })}>
                        { availability }
                    </text>
                    if !is_compact {
                        <text class="b-also" x={number(x + width / 2.0)} y={number(y + 50.0)}>
                            { fit(&detail, ((width - 6.0) / 5.3) as usize) }
                        </text>
                    }
                }
                if is_weakest { { badge(w.b_weakest, x, y, "weak") } }
                if is_invalid { { badge(w.b_check, x + width - 16.0 - badge_width(w.b_check), y, "bad") } }
            </g>
        </g>
    }
}

/// Renders a label with an icon on a block's top edge.
fn badge(text: &str, x: f64, y: f64, class: &'static str) -> Html {
    let length = badge_width(text);
    let (left, top) = (x + 8.0, y - 11.0);
    let mark = match class {
        "weak" => format!("M{} {}h8l-4 7z", number(left + 6.0), number(top + 5.5)),
        _ => format!("M{} {}h2.4v6h-2.4zm0 7.4h2.4v2.2h-2.4z", number(left + 9.0), number(top + 4.0)),
    };
    html! {
        <g class={class_list(&[("b-badge", true), (class, true)])}>
            <rect x={number(left)} y={number(top)} width={number(length)} height="17" rx="8.5" />
            <path d={mark} />
            <text x={number(left + 18.0)} y={number(top + 12.5)}>{ text.to_owned() }</text>
        </g>
    }
}

fn badge_width(text: &str) -> f64 {
    letters_of(text) as f64 * BOLD_CHAR_WIDTH + 27.0
}

/// Moves the focus to the selected block after the next render.
pub fn focus_after_render() {
    if let Some(scroll) = browser::by_id("b-scroll") {
        let _ = scroll.set_attribute("data-focus", "");
    }
}

fn focus(editor: &Editor) {
    if let Some(element) = browser::by_id(&id(&editor.spot)) {
        // `focus` works on SVG elements too, so the unchecked cast is harmless.
        let _ = element.unchecked_ref::<web_sys::HtmlElement>().focus();
    }
}

/// Applies a pending focus request, and scrolls a newly selected block into view. Otherwise it keeps the scroll position.
pub fn reveal_selection(editor: &Editor) {
    let Some(scroll) = browser::by_id("b-scroll") else { return };
    if scroll.has_attribute("data-focus") {
        let _ = scroll.remove_attribute("data-focus");
        focus(editor);
    }
    let selected_id = id(&editor.spot);
    if scroll.get_attribute("data-brought").as_deref() == Some(selected_id.as_str()) {
        return;
    }
    let _ = scroll.set_attribute("data-brought", &selected_id);
    if let Some(Rect { x, w: width, .. }) = DiagramLayout::of(&editor.root).shape(&editor.spot).map(|shape| shape.rect)
    {
        let (left, space) = (f64::from(scroll.scroll_left()), f64::from(scroll.client_width()));
        if x < left || x + width > left + space {
            scroll.set_scroll_left((x + width / 2.0 - space / 2.0) as i32);
        }
    }
}
