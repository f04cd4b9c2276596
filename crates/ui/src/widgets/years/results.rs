//! The results of a long-term study: simulated and exact metrics, the causes of downtime, its distribution over the years, and the
//! convergence of the confidence interval.

use ha_lab_study::projection::NEVER;
use ha_lab_study::years::{Cause, Serving};
use ha_lab_text::calculator::years as i18n;
use ha_lab_text::{calculator, count};
use ha_lab_view::drawing::chart::{Cell, Column, Kind, Scale, band, bars, columns, labels, line};
use ha_lab_view::drawing::fixed::tenths;
use yew::{Html, html};

use super::attribution::attribution;
use super::study::{Checkpoint, StudyReport, StudyResults, Subject};
use super::year_s;
use crate::browser;
use crate::core::Lab;
use crate::widgets::charts::{BAR_ROW, Frame, bar_chart, download_name, share_header, table, time_header};
use crate::widgets::terms::terms;
use crate::widgets::text::colon;

/// The maximum number of histogram columns.
const MAX_COLUMNS: usize = 44;
/// The width reserved at the left of the histogram for years without downtime.
const ZERO_COLUMN_WIDTH: f64 = 64.0;

/// Renders the results so far. `model` names the downloads, as in [`download_name`].
pub fn view(lab: &Lab, model: Option<&str>, results: &StudyResults, is_running: bool) -> Html {
    let Some(report) = results.report() else { return html! {} };
    // For a diagram, the chart of blocks takes the second column, so the convergence chart goes below the histogram.
    let convergence = (results.convergence.len() > 1).then(|| convergence_chart(lab, model, results, &report));
    let (beneath, beside) = match &results.subject {
        Subject::Diagram(..) => (convergence, None),
        Subject::SystemModel(_) => (None, convergence),
    };
    html! {
        <>
            { metrics(lab, results, &report) }
            <div class="y-charts">
                <div>
                    { distribution(lab, model, results, &report) }
                    if let Some(convergence) = beneath { { convergence } }
                </div>
                <div>
                    if let Subject::Diagram(_, _, source) = &results.subject { { attribution(lab, model, source, &report) } }
                    if let Some(convergence) = beside { { convergence } }
                    { causes(lab, model, results, &report) }
                </div>
            </div>
            if !is_running { { json_link(lab, model, &report) } }
        </>
    }
}

/// Formats a duration in seconds, or "none" for zero.
fn time(lab: &Lab, seconds: f64) -> String {
    if seconds > 0.0 { calculator::time(lab.lang(), seconds) } else { lab.lang().years().none.into() }
}

fn metrics(lab: &Lab, results: &StudyResults, report: &StudyReport) -> Html {
    let (lang, t) = (lab.lang(), lab.lang().years());
    let sign = lang.texts().percent_sign;
    let (estimate, tally) = (report.estimate(), &results.tally);
    let error = estimate.standard_error.unwrap_or_default();
    let percent = |down: f64| format!("{}{sign}", i18n::percent(down, error));
    let interval = report.interval();
    let tile = |name: &'static str, value: String, test_id: &'static str| {
        html! { <div><dt>{ terms(lab, name) }</dt><dd data-testid={test_id}>{ value }</dd></div> }
    };
    let us = |us: u64| time(lab, us as f64 / 1e6);
    let quantile = |permille| tally.year_quantile_us(permille).unwrap_or_default();
    let longest = tally.longest.map_or(0, |longest| longest.length_us);
    let exact = report.exact().map(|down| {
        let verdict = interval.map(|(low, high)| if (low..=high).contains(&down) { t.inside } else { t.outside });
        (percent(down), verdict)
    });
    html! {
        <>
            <div class="y-beside">
                <div>
                    <h3>{ t.observed }</h3>
                    <p class="y-big" data-testid="y-availability">{ percent(estimate.unavailability) }</p>
                    <p class="fine" data-testid="y-interval">
                        if let Some((low, high)) = interval {
                            { t.interval }{ colon(lang) }<b>{ percent(high) }{ " – " }{ percent(low) }</b>
                        } else {
                            <b>{ t.too_few }</b>
                        }
                    </p>
                </div>
                <div>
                    <h3>{ t.exactly }</h3>
                    if let Some((exact, verdict)) = exact {
                        <p class="y-big" data-testid="y-exact">{ exact }</p>
                        if let Some(verdict) = verdict { <p class="fine" data-testid="y-verdict">{ verdict }</p> }
                    } else {
                        <p class="fine" data-testid="y-no-model">{ terms(lab, t.no_model) }</p>
                    }
                </div>
            </div>
            if report.is_rare() { <p class="fine" data-testid="y-rare">{ terms(lab, t.rare) }</p> }
            <dl class="n-tiles">
                { tile(t.outages, calculator::digits(estimate.outages_per_year, 3), "y-outages") }
                { tile(t.mean_year, time(lab, report.mean_s()), "y-mean") }
                { tile(t.median_year, us(quantile(500)), "y-median") }
                { tile(t.bad_year, us(quantile(990)), "y-bad") }
                { tile(t.worst_year, us(tally.worst_year_us), "y-worst") }
                { tile(t.longest, us(longest), "y-longest") }
            </dl>
        </>
    }
}

/// Renders the histogram of downtime per year.
fn distribution(lab: &Lab, model: Option<&str>, results: &StudyResults, report: &StudyReport) -> Html {
    let (lang, t) = (lab.lang(), lab.lang().years());
    let tally = &results.tally;
    let total_years = tally.years.max(1) as f64;
    let zero_share = tally.years_without_downtime() as f64 / total_years;
    let bins = [8, 4, 2, 1].map(|per_doubling| merge_outliers(&tally.years_by_downtime(per_doubling)));
    let bins = bins.iter().find(|bins| bins.len() <= MAX_COLUMNS).unwrap_or(&bins[3]);
    let shares: Vec<_> = bins
        .iter()
        .map(|(from, to, years)| (*from as f64 / 1e6, *to as f64 / 1e6, *years as f64 / total_years))
        .collect();
    let frame = Frame::of(lab);
    let (width, height) = (frame.width, frame.height);
    let ((left, right), (top, bottom)) = (frame.x_range(), frame.y_range());
    let max_share = shares.iter().map(|bin| bin.2).fold(zero_share, f64::max);
    let y = Scale::new(Kind::Linear, 0.0, max_share * 1.08, (bottom, top));
    let from = if zero_share > 0.0 { left + ZERO_COLUMN_WIDTH } else { left };
    let (first, last) = (shares.first().map_or(1.0, |bin| bin.0), shares.last().map_or(10.0, |bin| bin.1));
    let x = Scale::new(Kind::Log, first, last, (from, right));
    let shapes = columns(&shares, &x, &y);
    let zero_column = Column {
        x: left + 6.0,
        width: ZERO_COLUMN_WIDTH - 18.0,
        y: y.at(zero_share),
        height: bottom - y.at(zero_share),
    };
    let mean_s = report.mean_s();
    let percent = |share: f64| calculator::share(lang, share, 3);
    let headers = [time_header(lab, t.from), time_header(lab, t.to), t.years.into(), share_header(lab, t.years_share)];
    let row = |times: [Cell; 2], years: u64| {
        let share = years as f64 / total_years;
        times
            .into_iter()
            .chain([Cell::new(count(years), &years), Cell::new(percent(share), &share)])
            .collect::<Vec<_>>()
    };
    let no_downtime = || Cell::new(t.without, &0);
    let rows: Vec<_> = std::iter::once(row([no_downtime(), no_downtime()], tally.years_without_downtime()))
        .chain(bins.iter().map(|(from, to, years)| {
            let seconds = |us: &u64| *us as f64 / 1e6;
            row([from, to].map(|us| Cell::new(calculator::time(lang, seconds(us)), &seconds(us))), *years)
        }))
        .collect();
    let column = |column: &Column, class: &'static str| {
        html! {
            <rect {class} x={tenths(column.x).to_string()} y={tenths(column.y).to_string()}
                width={tenths(column.width).to_string()} height={tenths(column.height).to_string()} />
        }
    };
    let middle = f64::midpoint(zero_column.x, zero_column.x + zero_column.width);
    html! {
        <>
            <h3>{ t.distribution }</h3>
            <p class="fine">{ terms(lab, t.distribution_explain) }</p>
            <svg class="n-chart" viewBox={format!("0 0 {width} {height}")} role="img" aria-label={t.distribution}>
                { for y.ticks(5).into_iter().map(|tick| {
                    let at = tenths(y.at(tick)).to_string();
                    html! {
                        <>
                            <line class="grid" x1={left.to_string()} x2={right.to_string()} y1={at.clone()} y2={at.clone()} />
                            <text class="tick end" x={(left - 8.0).to_string()} y={at} dy="3.5">{ percent(tick) }</text>
                        </>
                    }
                }) }
                { for round_times(first, last, if lab.env().narrow { 4 } else { 5 }).into_iter().map(|tick| {
                    let at = tenths(x.at(tick)).to_string();
                    html! {
                        <>
                            <line class="grid faint" y1={top.to_string()} y2={bottom.to_string()} x1={at.clone()} x2={at.clone()} />
                            <text class="tick middle" x={at} y={(bottom + 14.0).to_string()}>{ calculator::time(lang, tick) }</text>
                        </>
                    }
                }) }
                if zero_share > 0.0 {
                    { column(&zero_column, "column y-none") }
                    <text class="tick middle" x={middle.to_string()} y={(bottom + 14.0).to_string()}>{ t.without }</text>
                }
                { for shapes.iter().map(|shape| column(shape, "column")) }
                if mean_s > first && mean_s < last {
                    <line class="y-mean" x1={tenths(x.at(mean_s)).to_string()} x2={tenths(x.at(mean_s)).to_string()}
                        y1={top.to_string()} y2={bottom.to_string()} />
                    <text class={if x.at(mean_s) > right - 90.0 { "y-mean-name end" } else { "y-mean-name" }}
                        x={tenths(x.at(mean_s) + if x.at(mean_s) > right - 90.0 { -5.0 } else { 5.0 }).to_string()}
                        y={(top + 9.0).to_string()}>{ format!("{} {}", t.mean, time(lab, mean_s)) }</text>
                }
                <line class="axis" x1={left.to_string()} x2={right.to_string()} y1={bottom.to_string()} y2={bottom.to_string()} />
                <text class="axis-name" x={right.to_string()} y={(height - 6.0).to_string()}>{ t.downtime }</text>
            </svg>
            { table(lab, model, "years", &headers, &rows) }
        </>
    }
}

/// Merges the best 0.1% of the years into the next bin, because these outliers would stretch the axis.
fn merge_outliers(bins: &[(u64, u64, u64)]) -> Vec<(u64, u64, u64)> {
    let all: u64 = bins.iter().map(|(_, _, years)| years).sum();
    let mut before = 0;
    let first = bins.iter().position(|(_, _, years)| {
        before += years;
        before * 1_000 > all
    });
    let Some(first) = first else { return bins.to_vec() };
    let mut rest = bins[first..].to_vec();
    rest[0].2 = before;
    rest
}

/// Returns at most `max` round durations between `from` and `to`, in seconds, for the ticks of an axis.
fn round_times(from: f64, to: f64, max: usize) -> Vec<f64> {
    let marks = [
        0.001,
        0.01,
        0.1,
        1.0,
        3.0,
        10.0,
        30.0,
        60.0,
        180.0,
        600.0,
        1_800.0,
        3_600.0,
        10_800.0,
        36_000.0,
        86_400.0,
        259_200.0,
        864_000.0,
        2_592_000.0,
        8_640_000.0,
        31_536_000.0,
    ];
    let fits: Vec<_> = marks.into_iter().filter(|mark| (from..=to).contains(mark)).collect();
    if fits.is_empty() {
        return vec![from, to];
    }
    let every = fits.len().div_ceil(max.max(1));
    fits.into_iter().step_by(every).collect()
}

/// Renders how the confidence interval narrows as more years are simulated.
fn convergence_chart(lab: &Lab, model: Option<&str>, results: &StudyResults, report: &StudyReport) -> Html {
    let convergence = &results.convergence;
    let t = lab.lang().years();
    let frame = Frame::of(lab);
    let (width, height) = (frame.width, frame.height - 34.0);
    let ((left, right), (top, bottom)) = (frame.x_range(), (frame.y_range().0, frame.y_range().1 - 34.0));
    let exact = report.exact();
    let whole = results.years as f64;
    let x = Scale::new(Kind::Linear, 0.0, whole, (left, right));
    let ends = convergence.iter().flat_map(|checkpoint| [checkpoint.interval.0, checkpoint.interval.1]).chain(exact);
    let (low, high) = ends.fold((f64::INFINITY, 0.0_f64), |(low, high), end| (low.min(end), high.max(end)));
    let margin = (high - low) * 0.06;
    let y = Scale::new(Kind::Linear, low - margin, high + margin, (bottom, top));
    let y_ticks = y.ticks(4);
    let mut x_ticks = x.ticks(if lab.env().narrow { 3 } else { 5 });
    x_ticks.retain(|tick| *tick > 0.0);
    let at = |value: fn(&Checkpoint) -> f64| -> Vec<(f64, f64)> {
        convergence.iter().map(|checkpoint| (x.at(checkpoint.years as f64), y.at(value(checkpoint)))).collect()
    };
    let headers =
        [t.simulated_years.into(), share_header(lab, t.seen), share_header(lab, t.lower), share_header(lab, t.upper)];
    let rows: Vec<_> = convergence
        .iter()
        .map(|checkpoint| {
            let shares = [checkpoint.unavailability, checkpoint.interval.0, checkpoint.interval.1];
            let cells = shares.map(|share| Cell::new(calculator::digits(share, 4), &share));
            std::iter::once(checkpoint.years.to_string().into()).chain(cells).collect()
        })
        .collect();
    html! {
        <>
            <h3>{ t.narrowing }</h3>
            <p class="fine">{ terms(lab, t.narrowing_explain) }</p>
            <svg class="n-chart" viewBox={format!("0 0 {width} {height}")} role="img" aria-label={t.narrowing} data-testid="y-narrowing">
                { for y_ticks.iter().zip(labels(&y_ticks, |tick, more| calculator::share(lab.lang(), tick, 3 + more))).map(|(tick, label)| {
                    let at = tenths(y.at(*tick)).to_string();
                    html! {
                        <>
                            <line class="grid" x1={left.to_string()} x2={right.to_string()} y1={at.clone()} y2={at.clone()} />
                            <text class="tick end" x={(left - 8.0).to_string()} y={at} dy="3.5">{ label }</text>
                        </>
                    }
                }) }
                { for x_ticks.iter().zip(labels(&x_ticks, calculator::tick_number)).map(|(tick, label)| html! {
                    <text class="tick middle" x={tenths(x.at(*tick)).to_string()} y={(bottom + 14.0).to_string()}>{ label }</text>
                }) }
                <path class="y-band" d={band(&at(|checkpoint| checkpoint.interval.0), &at(|checkpoint| checkpoint.interval.1))} />
                <g class="c0"><path class="curve" d={line(at(|checkpoint| checkpoint.unavailability).into_iter())} /></g>
                if let Some(exact) = exact {
                    <line class="y-exact" x1={left.to_string()} x2={right.to_string()}
                        y1={tenths(y.at(exact)).to_string()} y2={tenths(y.at(exact)).to_string()} />
                    <text class="y-mean-name end" x={right.to_string()} y={tenths(y.at(exact) - 5.0).to_string()}>{ t.exact }</text>
                }
                <line class="axis" x1={left.to_string()} x2={right.to_string()} y1={bottom.to_string()} y2={bottom.to_string()} />
                <text class="axis-name" x={right.to_string()} y={(height - 6.0).to_string()}>{ t.simulated_years }</text>
            </svg>
            { table(lab, model, "interval", &headers, &rows) }
        </>
    }
}

/// Renders the downtime by cause.
fn causes(lab: &Lab, model: Option<&str>, results: &StudyResults, report: &StudyReport) -> Html {
    let (lang, t) = (lab.lang(), lab.lang().years());
    let shares = report.causes();
    // If a diagram has a single cause, its chart of blocks already shows the same.
    if shares.len() <= usize::from(matches!(results.subject, Subject::Diagram(..))) {
        return html! {};
    }
    // In a model without manual failover, these outages last until the repair.
    let waits_for_repair = match &results.subject {
        Subject::SystemModel(system) => {
            matches!(&system.serving, Serving::Leader(failover) if failover.by_hand == NEVER)
        }
        Subject::Diagram(..) => false,
    };
    let name = |cause: Cause| match cause {
        Cause::Automatic => t.automatic,
        Cause::ByHand if waits_for_repair => t.by_repair,
        Cause::ByHand => t.by_hand,
        Cause::InVain => t.in_vain,
        Cause::Restart => t.restart,
        Cause::TooFew => t.too_few_nodes,
        Cause::Stale => t.stale,
        Cause::Failback => t.failback,
        Cause::Maintenance => t.maintenance,
        Cause::Zone => t.zone,
        Cause::Router => t.router,
        Cause::Storage => t.storage,
        Cause::Manager => t.manager,
    };
    let frame = Frame::of(lab);
    let fractions: Vec<_> = shares.iter().map(|(_, share)| *share).collect();
    let shapes = bars(&fractions, frame.width, BAR_ROW);
    let per_year = |share: f64| calculator::time(lang, share * report.estimate().unavailability * year_s());
    let percent = |share: f64| calculator::share(lang, share, 3);
    let texts: Vec<_> = shares
        .iter()
        .map(|(cause, share)| (name(*cause).to_owned(), format!("{} · {}", per_year(*share), percent(*share))))
        .collect();
    let headers = [t.cause.into(), time_header(lab, t.mean_year), share_header(lab, t.share)];
    let rows: Vec<_> = shares
        .iter()
        .map(|(cause, share)| {
            let down_s = share * report.estimate().unavailability * year_s();
            vec![name(*cause).into(), Cell::new(per_year(*share), &down_s), Cell::new(percent(*share), share)]
        })
        .collect();
    html! {
        <>
            <h3>{ t.causes }</h3>
            { bar_chart(t.causes.into(), frame.width, &shapes, &texts) }
            { table(lab, model, "year-causes", &headers, &rows) }
        </>
    }
}

/// Renders the link to the results as JSON, in the command line's format.
fn json_link(lab: &Lab, model: Option<&str>, report: &StudyReport) -> Html {
    let t = lab.lang().years();
    // The tooltip refers to the command line, which can't simulate diagrams.
    let explain = matches!(report, StudyReport::SystemModel(_)).then_some(t.figures_file_explain);
    let json = serde_json::to_string_pretty(&report.to_json()).unwrap_or_default() + "\n";
    html! {
        <p class="y-file">
            <a class="n-csv" download={download_name(lab, model, "years-figures", "json")} data-testid="y-json" title={explain}
                href={browser::data_url("application/json", &json)}>{ t.figures_file }</a>
        </p>
    }
}
