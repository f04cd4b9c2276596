//! What became of the clients' writes, as a lesson's panel.

use ha_lab_systems::measure::Metrics;
use ha_lab_text::{Label, count};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::terms::terms;

pub fn view(lab: &Lab, metrics: &Metrics) -> Html {
    let f = lab.lang().figures();
    let acknowledged = ha_lab_text::lesson::figure(lab.lang(), ha_lab_engine::lesson::Metric::AcknowledgedWrites);
    let tile = |label: Label, value: u64, is_harm: bool| {
        html! {
            <div class={(is_harm && value > 0).then_some("bad")} title={label.explain}>
                <dt>{ terms(lab, label.name) }</dt><dd>{ count(value) }</dd>
            </div>
        }
    };
    html! {
        <dl class="tiles">
            { tile(Label { name: acknowledged, explain: acknowledged }, metrics.writes.acked, false) }
            { tile(f.lost_writes, metrics.writes.lost, true) }
            { tile(f.conflicting_writes, metrics.writes.conflicting, true) }
            { tile(f.stale_reads, metrics.reads.stale, true) }
        </dl>
    }
}
