//! What was measured up to a moment, as a still picture: the availability, and what stands behind it.

use ha_lab_engine::player::Player;
use ha_lab_sim::Micros;
use ha_lab_systems::measure::Metrics;
use ha_lab_text::{Label, count, duration, length, nines, percent, percent_number};

use super::svg::{Paint, Svg, TextStyle, width};
use super::{FigureOptions, caption, what_and_when};
use crate::{Point, Rect, objective};

/// The picture is drawn in this width, and then made as large as it is to be.
const WIDTH: f64 = 960.0;
const MARGIN: f64 = 18.0;
/// Where the list begins, and how high a line of it is.
const TOP: f64 = 172.0;
const ROW: f64 = 46.0;

/// Draws the figures.
pub fn numbers(player: &Player, look: &FigureOptions) -> String {
    let (lang, t, f) = (look.lang, look.lang.texts(), look.lang.figures());
    let (ledger, now) = (player.metrics_recorder(), player.now());
    let figures = ledger.metrics(now);
    let rows = rows(player, &figures, look);
    let share = figures.availability.time;
    let said = share.map_or_else(|| t.not_measured.to_owned(), |share| percent(lang, share.good, share.all));
    let height = TOP + rows.len() as f64 * ROW + 34.0;
    let title = format!("{}. {}: {said}", what_and_when(player, look), f.availability.name);
    let mut svg = Svg::new(look, WIDTH, height, &title);
    caption(&mut svg, player, WIDTH, 1.0);
    let room = WIDTH - 2.0 * MARGIN;
    svg.text(Point::new(MARGIN, 66.0), room, TextStyle::plain(15.0, "--muted"), f.availability.name);
    if let Some(share) = share {
        let number = format!("{}{}", percent_number(share.good, share.all), t.percent_sign);
        svg.text(Point::new(MARGIN, 118.0), 420.0, TextStyle::bold(48.0, "--ink"), &number);
        let right = Point::new(WIDTH - MARGIN, 118.0);
        svg.text(right, 440.0, TextStyle::bold(20.0, "--accent").to_the_left(), &nines(lang, figures.nines()));
    } else {
        svg.text(Point::new(MARGIN, 110.0), room, TextStyle::bold(24.0, "--ink"), t.not_measured);
    }
    let mut y = TOP;
    for (label, value, is_bad) in rows {
        svg.rect(Rect { x: MARGIN, y: y - 26.0, w: room, h: 1.0 }, 0.0, Paint::fill("--line"));
        let ink = if is_bad { "--down" } else { "--ink" };
        svg.text(Point::new(MARGIN, y), 220.0, TextStyle::bold(15.0, "--ink"), label.name);
        svg.text(Point::new(MARGIN + 350.0, y), 130.0, TextStyle::bold(17.0, ink).to_the_left(), &value);
        let explain = TextStyle::plain(13.0, "--muted");
        let room = room - 376.0;
        let first = if width(label.explain, explain) > room { y - 7.0 } else { y };
        svg.lines(Point::new(MARGIN + 376.0, first), (room, 2), explain, label.explain);
        y += ROW;
    }
    let text = objective(lang, player);
    svg.text(Point::new(MARGIN, y), room, TextStyle::plain(13.0, "--muted"), &text);
    svg.finish()
}

/// What is said of this system: name, value, and whether it is bad.
fn rows(player: &Player, figures: &Metrics, look: &FigureOptions) -> Vec<(Label, String, bool)> {
    let (lang, f) = (look.lang, look.lang.figures());
    let shape = player.world().config().shape();
    let (writes, reads, by) = (figures.writes, figures.reads, figures.mttr_by);
    let time = |label: Label, us: Option<Micros>| us.map(|us| (label, duration(lang, us), false));
    let plain = |label: Label, number: u64| (label, count(number), false);
    let loss = |label: Label, number: u64| (number > 0).then(|| (label, count(number), true));
    let share = figures.availability.requests.map(|it| (f.by_requests, percent(lang, it.good, it.all), false));
    let downtime_us = player.metrics_recorder().counted_downtime_us(player.now());
    let downtime = if downtime_us == 0 { length(lang, 0) } else { duration(lang, downtime_us) };
    let rows = [
        share,
        Some((f.downtime, downtime, false)),
        shape.has_roles().then(|| plain(f.failovers, figures.failovers.into())),
        time(f.mttr_failover, by.failover_us),
        time(f.mttr_repair, by.repair_us),
        time(f.mttr_planned, by.planned_us),
        time(f.mttf, figures.mttf_us),
        loss(f.lost_writes, writes.lost).or(shape.stores_data.then(|| plain(f.lost_writes, 0))),
        loss(f.conflicting_writes, writes.conflicting),
        loss(f.stale_reads, reads.stale),
        loss(f.split_brains, figures.split_brains.into()),
    ];
    rows.into_iter().flatten().collect()
}
