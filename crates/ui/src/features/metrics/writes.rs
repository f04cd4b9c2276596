//! What became of the clients' writes, as a lesson's panel.

use ha_lab_systems::measure::Metrics;
use ha_lab_text::{Label, count};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::terms::terms;

pub fn view(lab: &Lab, metrics: &Metrics) -> Html {
    let (f, losses) = (lab.lang().metric_labels(), lab.player().metrics_recorder().losses());
    let at_risk = ha_lab_text::data::texts(lab.lang()).writes_at_risk;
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
            { tile(f.lost_writes, losses.lost, true) }
            if losses.at_risk > 0 {
                { tile(Label { name: at_risk, explain: at_risk }, losses.at_risk, true) }
            } else {
                { tile(f.conflicting_writes, losses.conflicting, true) }
            }
            { tile(f.stale_reads, metrics.reads.stale, true) }
        </dl>
    }
}
