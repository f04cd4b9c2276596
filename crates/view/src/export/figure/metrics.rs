//! The metrics figure: availability so far, and the metrics behind it.

use ha_lab_engine::player::Player;
use ha_lab_sim::Micros;
use ha_lab_systems::measure::{Level, Metrics};
use ha_lab_text::results::status;
use ha_lab_text::{Label, count, duration, length, nines};

use super::svg::{Paint, Svg, TextStyle, width};
use super::{FigureOptions, caption, title_and_time};
use crate::drawing::geometry::{Point, Rect};
use crate::results::objective::objective;
use crate::results::status::{served_share, shows_nines};

/// The width of the view box. The figure is scaled to the requested size.
const WIDTH: f64 = 960.0;
const MARGIN: f64 = 18.0;
/// The top of the table, and the height of a row.
const TOP: f64 = 172.0;
const ROW: f64 = 46.0;

/// Draws the metrics.
pub fn numbers(player: &Player, options: &FigureOptions) -> String {
    let (lang, t, f) = (options.lang, options.lang.texts(), options.lang.metric_labels());
    let (recorder, now) = (player.metrics_recorder(), player.now());
    let metrics = recorder.metrics(now);
    let rows = rows(player, &metrics, options);
    let share = recorder.run_availability(now);
    let availability_text = if share.is_some() { status::availability(lang, share) } else { t.not_measured.to_owned() };
    let height = TOP + rows.len() as f64 * ROW + 34.0;
    let title = format!("{}. {}: {availability_text}", title_and_time(player, options), f.availability.name);
    let mut svg = Svg::new(Some(player), options, WIDTH, height, &title);
    caption(&mut svg, player, WIDTH, 1.0);
    let content_width = WIDTH - 2.0 * MARGIN;
    svg.text(Point::new(MARGIN, 66.0), content_width, TextStyle::plain(15.0, "--muted"), f.availability.name);
    if let Some(share) = share {
        svg.text(Point::new(MARGIN, 112.0), 420.0, TextStyle::bold(44.0, "--ink"), &availability_text);
        let mut window = status::window(lang, share.all);
        if shows_nines(player.scenario(), now) && share.good < share.all {
            window = format!("{window} · {}", nines(lang, share.nines()));
        }
        svg.text(Point::new(MARGIN, 134.0), 420.0, TextStyle::plain(14.0, "--muted"), &window);
        let current = recorder.status(now);
        let ink = match current.map(|current| current.level) {
            Some(Level::Up) => "--up",
            Some(Level::Degraded) => "--warn",
            Some(Level::Down) => "--down",
            None => "--muted",
        };
        let right = Point::new(WIDTH - MARGIN, 112.0);
        svg.text(right, 440.0, TextStyle::bold(20.0, ink).to_the_left(), &status::label_of(lang, recorder, now));
    } else {
        svg.text(Point::new(MARGIN, 110.0), content_width, TextStyle::bold(24.0, "--ink"), t.not_measured);
    }
    let mut y = TOP;
    for (label, value, is_bad) in rows {
        svg.rect(Rect { x: MARGIN, y: y - 26.0, w: content_width, h: 1.0 }, 0.0, Paint::fill("--line"));
        let ink = if is_bad { "--down" } else { "--ink" };
        svg.text(Point::new(MARGIN, y), 220.0, TextStyle::bold(15.0, "--ink"), label.name);
        svg.text(Point::new(MARGIN + 350.0, y), 130.0, TextStyle::bold(17.0, ink).to_the_left(), &value);
        let explain = TextStyle::plain(13.0, "--muted");
        let content_width = content_width - 376.0;
        let first = if width(label.explain, explain) > content_width { y - 7.0 } else { y };
        svg.lines(Point::new(MARGIN + 376.0, first), (content_width, 2), explain, label.explain);
        y += ROW;
    }
    let text = objective(lang, player);
    svg.text(Point::new(MARGIN, y), content_width, TextStyle::plain(13.0, "--muted"), &text);
    svg.finish()
}

/// Returns the metrics that apply to this system: label, value, and whether to highlight it as a problem.
fn rows(player: &Player, metrics: &Metrics, options: &FigureOptions) -> Vec<(Label, String, bool)> {
    let (lang, f) = (options.lang, options.lang.metric_labels());
    let shape = player.world().config().shape();
    let (losses, reads, by) = (player.metrics_recorder().losses(), metrics.reads, metrics.mttr_by);
    let time = |label: Label, us: Option<Micros>| us.map(|us| (label, duration(lang, us), false));
    let plain = |label: Label, number: u64| (label, count(number), false);
    let loss = |label: Label, number: u64| (number > 0).then(|| (label, count(number), true));
    let (recorder, now, s) = (player.metrics_recorder(), player.now(), status::texts(lang));
    let by_requests = served_share(recorder, now).map(|share| {
        (Label { explain: s.by_requests_help, ..f.by_requests }, status::availability(lang, Some(share)), false)
    });
    let downtime = recorder.run_availability(now).map(|share| {
        let us = share.all - share.good;
        let text = if us == 0 { length(lang, 0) } else { duration(lang, us) };
        (Label { explain: s.downtime_help, ..f.downtime }, text, false)
    });
    let rows = [
        by_requests,
        downtime,
        Some(plain(Label { name: s.incidents, explain: s.incidents_help }, metrics.incidents)),
        shape.has_roles().then(|| plain(f.failovers, metrics.failovers.into())),
        time(f.mttr_failover, by.failover_us),
        time(f.mttr_rerouting, by.rerouting_us),
        time(f.mttr_repair, by.repair_us),
        time(f.mttr_planned, by.planned_us),
        time(f.mttf, metrics.mttf_us),
        loss(f.lost_writes, losses.lost).or(shape.stores_data.then(|| plain(f.lost_writes, 0))),
        loss(f.conflicting_writes, losses.conflicting),
        loss(f.stale_reads, reads.stale),
        loss(f.split_brains, metrics.split_brains.into()),
    ];
    rows.into_iter().flatten().collect()
}
