//! What each block of a diagram contributes, as a table that also stands for the drawing; and what would help most.

use ha_lab_text::numbers as i18n;
use ha_lab_theory::Share;
use ha_lab_theory::blocks::RankedBlock;
use ha_lab_theory::explore::Period;
use ha_lab_view::blocks::Editor;
use ha_lab_view::chart::csv;
use ha_lab_view::file_name;
use yew::{Html, html};

use super::cards::{percent, tile};
use crate::browser;
use crate::core::Lab;
use crate::widgets::styles::class_list;
use crate::widgets::text::colon;

/// A smaller chance than this is told as smaller than this.
const SELDOM: f64 = 1e-5;

fn of_hundred(lab: &Lab, share: f64) -> String {
    i18n::share(lab.lang, share, 3)
}

/// A figure in a file; nothing where it is not known.
fn known(figure: f64) -> String {
    if figure.is_nan() { String::new() } else { figure.to_string() }
}

fn a_year(lab: &Lab, down: f64) -> String {
    i18n::time(lab.lang, down * Period::Year.seconds())
}

/// The availability of the whole, which is all of the time where nothing else can fail.
fn whole(lab: &Lab, share: Share) -> String {
    if share.down > 0.0 { percent(lab, share) } else { format!("100{}", lab.lang.texts().percent_sign) }
}

fn name(lab: &Lab, board: &Editor, one: &RankedBlock) -> String {
    board.shown.at(&one.spot).map_or_else(String::new, |block| i18n::block(lab.lang, block))
}

/// The weakest block, and what it would bring to improve it.
pub fn help(lab: &Lab, board: &Editor) -> Html {
    let (lang, w) = (lab.lang, lab.lang.numbers());
    let weakest = &board.answer.blocks[board.answer.weakest];
    let down = board.answer.availability.down;
    let cost = a_year(lab, weakest.of_downtime * down);
    let row = |name: &'static str, note: &'static str, share: Share, test_id: &'static str| {
        html! {
            <div class={class_list(&[("good", test_id != "b-now")])}>
                <dt>{ name }if !note.is_empty() { <small>{ note }</small> }</dt>
                <dd data-testid={test_id}>
                    { whole(lab, share) }
                    <small>{ i18n::downtime_in(lang, Period::Year) }{ colon(lang) }{ a_year(lab, share.down) }</small>
                </dd>
            </div>
        }
    };
    html! {
        <section class="n-card" data-testid="b-help">
            <h2>{ w.b_help }</h2>
            <p class="fine">{ w.b_help_explain }</p>
            <p class="b-verdict" data-testid="b-verdict">
                { i18n::weakest_is(lang, &name(lab, board, weakest), &of_hundred(lab, weakest.of_downtime), &cost) }
            </p>
            <dl class="n-facts">
                { row(w.b_now, "", board.answer.availability, "b-now") }
                if let Some(better) = board.better { { row(w.b_better, w.b_better_note, better, "b-better") } }
                { row(w.b_never, "", weakest.without, "b-never") }
            </dl>
        </section>
    }
}

/// How long the whole lasts without repair, where that can be said.
pub fn alone(lab: &Lab, board: &Editor) -> Html {
    let (lang, w) = (lab.lang, lab.lang.numbers());
    let Some(piece) = board.shown.unrepaired() else { return html! {} };
    let mean = i18n::time(lang, piece.mean_hours() * 3_600.0);
    let after = |days: f64| {
        let alive = piece.survives(days * 24.0).up;
        let alive = if alive < SELDOM { format!("< {}", of_hundred(lab, SELDOM)) } else { of_hundred(lab, alive) };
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

/// The table of all blocks.
pub fn card(lab: &Lab, board: &Editor) -> Html {
    let (lang, w) = (lab.lang, lab.lang.numbers());
    let heads =
        [w.b_block, w.availability_short, w.outages, w.b_of_downtime, w.b_of_outages, w.b_importance, w.b_without];
    let blocks = board.answer.blocks.iter().enumerate().skip(1);
    let cells = |one: &RankedBlock| {
        [
            percent(lab, one.availability),
            i18n::digits(one.per_hour * ha_lab_theory::YEAR_HOURS, 3),
            of_hundred(lab, one.of_downtime),
            of_hundred(lab, one.of_outages),
            i18n::digits(one.importance, 3),
            whole(lab, one.without),
        ]
    };
    let file: Vec<_> = blocks
        .clone()
        .map(|(_, one)| {
            let path = (1..=one.spot.len()).filter_map(|end| board.shown.at(&one.spot[..end]));
            let path: Vec<_> = path.map(|block| i18n::block(lang, block)).collect();
            let numbers = [
                one.availability.text(),
                known(one.per_hour * ha_lab_theory::YEAR_HOURS),
                one.of_downtime.to_string(),
                known(one.of_outages),
                one.importance.to_string(),
                one.without.text(),
            ];
            [path.join(" / ")].into_iter().chain(numbers).collect()
        })
        .collect();
    let names = heads.map(str::to_owned);
    html! {
        <section class="n-card wide" data-testid="b-table">
            <h2>{ w.b_table }</h2>
            <p class="fine">{ w.b_table_explain }</p>
            <div class="b-table" tabindex="0" role="region" aria-label={w.b_table}>
                <table class="table">
                    <thead><tr>{ for heads.iter().map(|head| html! { <th scope="col">{ *head }</th> }) }</tr></thead>
                    <tbody>{ for blocks.map(|(place, one)| {
                        let fill = format!("--fill:{}%", ha_lab_view::whole((one.of_downtime * 100.0).min(100.0)));
                        let indent = format!("--deep:{}", one.spot.len() - 1);
                        let is_weakest = place == board.answer.weakest;
                        html! {
                            <tr class={class_list(&[("weak", is_weakest)])}>
                                <th scope="row" style={indent}>
                                    { name(lab, board, one) }
                                    if is_weakest { <span class="b-tag">{ w.b_weakest }</span> }
                                </th>
                                { for cells(one).into_iter().enumerate().map(|(column, cell)| html! {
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
                    href={browser::data_url("text/csv", &csv(&names, &file))}>{ w.csv }</a>
            </div>
        </section>
    }
}
