//! Attributes a diagram's downtime to its blocks, both simulated and exact.

use ha_lab_study::years::{Diagram, DiagramReport};
use ha_lab_systems::sort;
use ha_lab_text::calculator;
use ha_lab_text::calculator::years as i18n;
use ha_lab_theory::blocks::{Answer, Block};
use ha_lab_theory::explore::Cause;
use ha_lab_view::drawing::chart::{Cell, bars};
use yew::{Html, html};

use super::study::{DiagramSource, StudyReport};
use crate::core::Lab;
use crate::widgets::charts::{BAR_ROW, Frame, bar_chart, share_header, table};
use crate::widgets::terms::terms;

/// The maximum number of blocks in the chart. The table lists all of them.
const MAX_BARS: usize = 8;

/// A block's name, and its simulated and exact shares of the downtime.
type Row = (String, f64, f64);

/// Renders the chart and its data table.
pub fn attribution(lab: &Lab, model: Option<&str>, source: &DiagramSource, report: &StudyReport) -> Html {
    let (lang, t) = (lab.lang(), lab.lang().years());
    let StudyReport::Diagram(report) = report else { return html! {} };
    let rows = match source {
        DiagramSource::Architecture(nodes, common) => vec![
            (t.nodes_alone.to_owned(), report.of_downtime(1), *nodes),
            (calculator::cause(lang, Cause::Common).to_owned(), report.of_downtime(2), *common),
        ],
        DiagramSource::Editor(block, answer) => {
            let mut rows = Vec::new();
            push_rows(lab, block, report.study.diagram, answer, report, &mut (0, 0), &mut rows);
            // The first row is the whole diagram.
            rows.split_off(1)
        }
    };
    if report.tally.whole.outages == 0 {
        return html! {};
    }
    let mut largest: Vec<&Row> = rows.iter().collect();
    sort::by(&mut largest, |a, b| b.1.total_cmp(&a.1));
    largest.truncate(MAX_BARS);
    // Simulated shares are only accurate to two significant digits.
    let rounded = |share: f64| calculator::share(lang, share, 2);
    let percent = |share: f64| calculator::share(lang, share, 3);
    let frame = Frame::of(lab);
    let shares: Vec<_> = largest.iter().map(|row| row.1).collect();
    let shapes = bars(&shares, frame.width, BAR_ROW);
    let label =
        |(name, simulated, exact): &&Row| (name.clone(), i18n::beside(lang, &rounded(*simulated), &percent(*exact)));
    let texts: Vec<_> = largest.iter().map(label).collect();
    let headers = [lang.numbers().b_block.into(), share_header(lab, t.seen), share_header(lab, t.exact)];
    let table_rows: Vec<_> = rows
        .iter()
        .map(|(name, simulated, exact)| {
            vec![name.clone().into(), Cell::new(rounded(*simulated), simulated), Cell::new(percent(*exact), exact)]
        })
        .collect();
    html! {
        <div data-testid="y-blame">
            <h3>{ t.blame }</h3>
            <p class="fine">{ terms(lab, t.blame_explain) }</p>
            { bar_chart(t.blame.into(), frame.width, &shapes, &texts) }
            { table(lab, model, "year-blocks", &headers, &table_rows) }
        </div>
    }
}

/// Appends the rows of a block and its children.
///
/// `indices` are the block's index in the exact answer and in the simulated diagram. They differ because an architecture with a common
/// cause becomes several blocks of the diagram.
fn push_rows(
    lab: &Lab,
    block: &Block,
    diagram: &Diagram,
    answer: &Answer,
    report: &DiagramReport,
    indices: &mut (usize, usize),
    rows: &mut Vec<Row>,
) {
    let exact = answer.blocks.get(indices.0).map_or(0.0, |ranked| ranked.of_downtime);
    rows.push((calculator::block(lab.lang(), block), report.of_downtime(indices.1), exact));
    indices.0 += 1;
    if block.blocks().is_empty() {
        indices.1 += diagram.count();
        return;
    }
    indices.1 += 1;
    for (block, diagram) in block.blocks().iter().zip(diagram.blocks()) {
        push_rows(lab, block, diagram, answer, report, indices, rows);
    }
}
