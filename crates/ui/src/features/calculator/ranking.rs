//! The results for a block diagram: the best improvement, the lifetime without repair, and each block's contribution.
//!
//! The table of blocks is also the diagram's text alternative.

use ha_lab_text::calculator as i18n;
use ha_lab_theory::Share;
use ha_lab_theory::blocks::RankedBlock;
use ha_lab_theory::explore::Period;
use ha_lab_view::calculator::blocks::Editor;
use ha_lab_view::drawing::chart::csv;
use ha_lab_view::export::file_name;
use yew::{Html, html};

use super::cards::{percent, tile};
use crate::browser;
use crate::core::Lab;
use crate::widgets::styles::class_list;
use crate::widgets::text::colon;

/// Probabilities below this are shown as "less than" this value.
const MIN_PROBABILITY: f64 = 1e-5;

fn share_text(lab: &Lab, share: f64) -> String {
    i18n::share(lab.lang(), share, 3)
}

/// Formats a number for the CSV file. An unknown value (NaN) is left empty.
fn csv_number(value: f64) -> String {
    if value.is_nan() { String::new() } else { value.to_string() }
}

fn yearly_downtime(lab: &Lab, down: f64) -> String {
    i18n::time(lab.lang(), down * Period::Year.seconds())
}

/// Formats the system's availability, which is exactly 100 % if nothing can fail.
fn system_availability(lab: &Lab, share: Share) -> String {
    if share.down > 0.0 { percent(lab, share) } else { format!("100{}", lab.lang().texts().percent_sign) }
}

fn name(editor: &Editor, lab: &Lab, ranked: &RankedBlock) -> String {
    editor.shown.at(&ranked.spot).map_or_else(String::new, |block| i18n::block(lab.lang(), block))
}

/// Renders the weakest block, and the gain from improving it.
pub fn improvement(editor: &Editor, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let weakest = &editor.answer.blocks[editor.answer.weakest];
    let down = editor.answer.availability.down;
    let cost = yearly_downtime(lab, weakest.of_downtime * down);
    let row = |name: &'static str, note: &'static str, share: Share, test_id: &'static str| {
        html! {
            <div class={class_list(&[("good", test_id != "b-now")])}>
                <dt>{ name }if !note.is_empty() { <small>{ note }</small> }</dt>
                <dd data-testid={test_id}>
                    { system_availability(lab, share) }
                    <small>{ i18n::downtime_in(lang, Period::Year) }{ colon(lang) }{ yearly_downtime(lab, share.down) }</small>
                </dd>
            </div>
        }
    };
    html! {
        <section class="n-card" data-testid="b-help">
            <h2>{ w.b_help }</h2>
            <p class="fine">{ w.b_help_explain }</p>
            <p class="b-verdict" data-testid="b-verdict">
                { i18n::weakest_is(lang, &name(editor, lab, weakest), &share_text(lab, weakest.of_downtime), &cost) }
            </p>
            <dl class="n-facts">
                { row(w.b_now, "", editor.answer.availability, "b-now") }
                if let Some(better) = editor.better { { row(w.b_better, w.b_better_note, better, "b-better") } }
                { row(w.b_never, "", weakest.without, "b-never") }
            </dl>
        </section>
    }
}

/// Renders the system's lifetime without repair, if it can be computed.
pub fn without_repair(editor: &Editor, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let Some(lifetime) = editor.shown.unrepaired() else { return html! {} };
    let mean = i18n::time(lang, lifetime.mean_hours() * 3_600.0);
    let after = |days: f64| {
        let alive = lifetime.survives(days * 24.0).up;
        let alive = if alive < MIN_PROBABILITY {
            format!("< {}", share_text(lab, MIN_PROBABILITY))
        } else {
            share_text(lab, alive)
        };
        tile(lab, &i18n::alive_after(lang, &i18n::time(lang, days * 86_400.0)), alive, "b-alive")
    };
    html! {
        <section class="n-card wide" data-testid="b-alone">
            <h2>{ w.b_alone }</h2>
            <p class="fine">{ w.b_alone_explain }</p>
            <dl class="n-tiles four">
                { tile(lab, w.b_alone_mean, mean, "b-alone-mean") }
                { for [7.0, 30.0, 365.0].map(after) }
            </dl>
        </section>
    }
}

/// Renders the table of all blocks.
pub fn card(editor: &Editor, lab: &Lab) -> Html {
    let (lang, w) = (lab.lang(), lab.lang().numbers());
    let headers =
        [w.b_block, w.availability_short, w.outages, w.b_of_downtime, w.b_of_outages, w.b_importance, w.b_without];
    let blocks = editor.answer.blocks.iter().enumerate().skip(1);
    let cells = |ranked: &RankedBlock| {
        [
            percent(lab, ranked.availability),
            i18n::digits(ranked.per_hour * ha_lab_theory::YEAR_HOURS, 3),
            share_text(lab, ranked.of_downtime),
            share_text(lab, ranked.of_outages),
            i18n::digits(ranked.importance, 3),
            system_availability(lab, ranked.without),
        ]
    };
    let csv_rows: Vec<_> = blocks
        .clone()
        .map(|(_, ranked)| {
            let path = (1..=ranked.spot.len()).filter_map(|end| editor.shown.at(&ranked.spot[..end]));
            let path: Vec<_> = path.map(|block| i18n::block(lang, block)).collect();
            let numbers = [
                ranked.availability.text(),
                csv_number(ranked.per_hour * ha_lab_theory::YEAR_HOURS),
                ranked.of_downtime.to_string(),
                csv_number(ranked.of_outages),
                ranked.importance.to_string(),
                ranked.without.text(),
            ];
            [path.join(" / ")].into_iter().chain(numbers).collect()
        })
        .collect();
    let names = headers.map(str::to_owned);
    html! {
        <section class="n-card wide" data-testid="b-table">
            <h2>{ w.b_table }</h2>
            <p class="fine">{ w.b_table_explain }</p>
            <div class="b-table" tabindex="0" role="region" aria-label={w.b_table}>
                <table class="table">
                    <thead><tr>{ for headers.iter().map(|header| html! { <th scope="col">{ *header }</th> }) }</tr></thead>
                    <tbody>{ for blocks.map(|(index, ranked)| {
                        let fill = format!("--fill:{}%", ha_lab_view::drawing::fixed::whole((ranked.of_downtime * 100.0).min(100.0)));
                        let indent = format!("--deep:{}", ranked.spot.len() - 1);
                        let is_weakest = index == editor.answer.weakest;
                        html! {
                            <tr class={class_list(&[("weak", is_weakest)])}>
                                <th scope="row" style={indent}>
                                    { name(editor, lab, ranked) }
                                    if is_weakest { <span class="b-tag">{ w.b_weakest }</span> }
                                </th>
                                { for cells(ranked).into_iter().enumerate().map(|(column, cell)| html! {
                                    <td class={class_list(&[("b-share", column == 2)])}
                                        style={(column == 2).then(|| fill.clone())}>{ cell }</td>
                                }) }
                            </tr>
                        }
                    }) }</tbody>
                </table>
            </div>
            <div class="n-behind">
                <a class="n-csv" download={file_name::of_model("blocks", "ranking", "csv")} data-testid="b-csv"
                    aria-label={format!("{} (blocks)", w.csv_explain)}
                    href={browser::data_url("text/csv", &csv(&names, &csv_rows))}>{ w.csv }</a>
            </div>
        </section>
    }
}
