//! The logs side by side, as a table.

use ha_lab_engine::scenario::Term;
use ha_lab_text::data::Labels;
use ha_lab_view::data::{Cell, CellState, LogGrid, Row};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::styles::class_list;

pub fn view(lab: &Lab) -> Html {
    let (lang, grid) = (lab.lang(), LogGrid::of(lab.player(), lab.lang()));
    let labels = Labels::of(lab.player().scenario(), lang);
    let entry = |(each, index): (&Cell, &u32)| {
        let title = format!("{} · {} {index}", each.meaning(labels), labels.word(Term::Position));
        html! { <td {title}>{ cell(*each) }</td> }
    };
    let row = |Row { machine, cells, note }: &Row| {
        html! {
            <tr data-testid={format!("log-row-{}", machine.number())}>
                <th scope="row">{ lab.names().name(lang, *machine) }</th>
                { for cells.iter().zip(&grid.columns).map(entry) }
                <td class="log-note" style={note.as_ref().map(|note| format!("color:var({})", note.ink))}>
                    if let Some(note) = note { { note.text.clone() } } else if cells.is_empty() { { labels.word(Term::NoWrites) } }
                </td>
            </tr>
        }
    };
    html! {
        <div class="data-logs">
            <h2>{ grid.title.clone() }</h2>
            <table aria-label={grid.title.clone()} style={format!("--columns:{}", grid.capacity)}>
                <tbody>{ for grid.rows.iter().map(row) }</tbody>
            </table>
            <ul>{ for grid.keys(labels, lab.names()).into_iter().map(|(sample, text)| html! { <li>{ cell(sample) }{ text }</li> }) }</ul>
        </div>
    }
}

fn cell(cell: Cell) -> Html {
    let ([fill, edge, ink], is_dashed) = cell.style();
    let class = class_list(&[("dashed", is_dashed), ("struck", cell.state == CellState::Truncated)]);
    html! { <i {class} style={format!("background:var({fill});border-color:var({edge});color:var({ink})")}>{ cell.label() }</i> }
}
