//! The panel of a comparison: where the runs part, their figures with the difference, and many worlds.

use ha_lab_engine::compare::{Row, side_by_side};
use ha_lab_text::{clock, compare as i18n};
use yew::{Html, html};

use super::{Comparison, Msg, STYLE, seeds};
use crate::core::{Lab, Link};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

/// The panel.
pub fn view(state: &Comparison, lab: &Lab, twin: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.compare();
    html! {
        <aside class="panel w-panel" tabindex="0" aria-label={t.panel}>
            // Also where the diagram stands in place of the stages.
            <Styles css={STYLE} />
            { parting(state, lab, twin, link) }
            { figures(lab, twin) }
            { seeds::view(lab, &state.seeds, link) }
        </aside>
    }
}

fn parting(state: &Comparison, lab: &Lab, twin: &Lab, link: &Link<Msg>) -> Html {
    let t = lab.lang.compare();
    let Some(first) = state.divergence.first() else {
        return html! { <section data-testid="first-difference"><h2>{ t.first }</h2><p>{ t.none_yet }</p></section> };
    };
    html! {
        <section data-testid="first-difference">
            <h2>
                { t.first }{ " · " }{ clock(first.at.us()) }
                <button type="button" class="small-text" data-testid="to-difference"
                    onclick={on(link, Msg::ShowDivergence)}>{ t.show }</button>
            </h2>
            <p>{ terms(lab, &i18n::difference(lab.lang, &first, [&lab.names, &twin.names])) }</p>
        </section>
    }
}

fn figures(lab: &Lab, twin: &Lab) -> Html {
    let t = lab.lang.compare();
    let runs = [lab, twin];
    let figures = runs.map(|run| run.player.metrics_recorder().metrics(run.player.now()));
    html! {
        <table class="w-figures" data-testid="w-figures">
            <thead><tr>
                <th scope="col">{ t.figure }</th>
                { for (0..2).map(|place| html! {
                    <th scope="col"><span class="w-number" aria-hidden="true">{ place + 1 }</span>
                        <span class="sr">{ i18n::run(lab.lang, place) }</span></th>
                }) }
                <th scope="col">{ t.difference }</th>
            </tr></thead>
            <tbody>{ for side_by_side(figures.each_ref()).iter().map(|row| line(lab, row)) }</tbody>
        </table>
    }
}

fn line(lab: &Lab, row: &Row) -> Html {
    let t = lab.lang.compare();
    let cell = |place: usize| row.of[place].map_or_else(|| "–".to_owned(), |amount| i18n::amount(lab.lang, amount));
    let (class, sign) = match row.better() {
        Some(0) => ("worse", Some((Icon::Cross, t.worse))),
        Some(_) => ("better", Some((Icon::Check, t.better))),
        None => ("equal", None),
    };
    html! {
        <tr key={i18n::measure(lab.lang, row.measure)}>
            <th scope="row">{ terms(lab, i18n::measure(lab.lang, row.measure)) }</th>
            <td>{ cell(0) }</td>
            <td>{ cell(1) }</td>
            <td {class} title={sign.map(|(_, word)| word)}>
                { row.difference().map(|by| i18n::by(lab.lang, by)) }
                if let Some((icon, word)) = sign { { icon.sized(11) }<span class="sr">{ word }</span> }
            </td>
        </tr>
    }
}
