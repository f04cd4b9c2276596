//! The load, errors and latency of each tier of a service.

use ha_lab_systems::measure::Metrics;
use ha_lab_text::count;
use ha_lab_text::families::service::tier_facts;
use ha_lab_text::results::status;
use ha_lab_text::stage::tiers;
use ha_lab_view::families::service::tier_facts::tier_rows;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::styles::Styles;

const STYLES: &str = include_str!("../../../../../assets/styles/tier-table.css");

pub fn view(lab: &Lab, metrics: &Metrics) -> Html {
    let t = tier_facts::texts(lab.lang());
    let Some(traffic) = lab.player().metrics_recorder().tiers() else { return html! {} };
    let total = traffic.total();
    let kinds = total.fallbacks().map(|(kind, _)| html! { <span>{ tiers::fallback(lab.lang(), kind) }</span> });
    html! {
        <>
            <Styles css={STYLES} />
            <table class="tier-table" data-testid="tier-table" title={t.tiers_help}>
                <thead><tr>
                    { for [t.tiers, t.calls, t.errors, t.latency].map(|heading| html! { <th scope="col">{ heading }</th> }) }
                </tr></thead>
                <tbody>
                    { for tier_rows(lab.player(), lab.lang()).into_iter().map(|row| {
                        let [calls, errors, latency] = row.values;
                        html! {
                            <tr>
                                <th scope="row">{ row.name }</th>
                                <td>{ calls }</td><td class={row.has_errors.then_some("bad")}>{ errors }</td><td>{ latency }</td>
                            </tr>
                        }
                    }) }
                </tbody>
            </table>
            if metrics.fallbacks > 0 {
                <p class="service" data-testid="fallbacks" title={status::texts(lab.lang()).fallback_help}>
                    <span>{ t.fallbacks }<b>{ count(metrics.fallbacks) }</b></span>{ for kinds }
                </p>
            }
        </>
    }
}
