//! The footer of a clip's frame: the status, the clock, and a timeline that fills up to the playhead.

use ha_lab_engine::player::Player;
use ha_lab_systems::measure::Level;
use ha_lab_text::export::clip as say;
use ha_lab_text::results::status;
use ha_lab_text::{clock, count};

use super::frame::MARGIN;
use crate::drawing::geometry::{Point, Rect};
use crate::export::figure::svg::{Paint, Svg, TextStyle};
use crate::export::figure::timeline::Timeline;
use crate::stage::card::text::Icon;

/// The height of the footer above its timeline.
pub(super) const STATUS_HEIGHT: f64 = 36.0;
/// The width of the clock with the speed beside it.
const CLOCK_WIDTH: f64 = 150.0;

/// Draws the footer into `area`.
pub(super) fn draw(svg: &mut Svg, area: Rect, player: &Player, timeline: &Timeline, speed_permille: u32) {
    let now = player.now();
    svg.rect(Rect { h: 1.0, ..area }, 0.0, Paint::fill("--line"));
    let row = Rect { x: MARGIN, y: area.y + 8.0, w: area.w - 2.0 * MARGIN - CLOCK_WIDTH, h: 25.0 };
    badges(svg, row, player);
    let (time, style) = (clock(now.us()), TextStyle::bold(15.0, "--ink"));
    // Left-aligned, so that the digits stay in place.
    let at = Point::new(area.right() - MARGIN - svg.widest(&time, style), row.y + 18.0);
    svg.text(at, area.w, style, &time);
    if let Some(speed) = say::speed(speed_permille) {
        svg.text(Point::new(at.x - 8.0, at.y), area.w, TextStyle::plain(13.5, "--muted").to_the_left(), &speed);
    }

    timeline.draw(svg, Point::new(MARGIN, area.y + STATUS_HEIGHT), area.w - 2.0 * MARGIN, player);
}

/// Draws the status, the fallbacks, a split brain, the lost writes and the availability, as far as they fit into `row`.
fn badges(svg: &mut Svg, row: Rect, player: &Player) {
    let (lang, recorder, now) = (svg.options.lang, player.metrics_recorder(), player.now());
    let current = recorder.status(now);
    let (icon, fill, ink) = match current.map(|current| current.level) {
        Some(Level::Up) => (Some(Icon::Check), "--up-soft", "--up"),
        Some(Level::Degraded) => (Some(Icon::Alert), "--warn-soft", "--warn"),
        Some(Level::Down) => (Some(Icon::Cross), "--down-soft", "--down"),
        None => (None, "--sunken", "--muted"),
    };
    let counts = crate::data::counts(player, lang).into_iter();
    let counts = counts
        .map(|(number, words)| (format!("{} {words}", count(number)), Some(Icon::Alert), "--down-soft", "--down"));
    let badges = [
        Some((status::label_of(lang, recorder, now), icon, fill, ink)),
        crate::results::status::fallback_share(player)
            .map(|share| (status::fallbacks(lang, share), None, "--warn-soft", "--warn")),
        recorder
            .split_brain_now()
            .map(|_| (lang.texts().split_brain_now.to_owned(), Some(Icon::Alert), "--down", "--surface")),
    ];
    let mut x = row.x;
    for (label, icon, fill, ink) in badges.into_iter().flatten().chain(counts) {
        let (style, indent) = (TextStyle::bold(14.0, ink), if icon.is_some() { 16.0 } else { 0.0 });
        let pill = Rect { x, w: svg.widest(&label, style) + indent + 18.0, ..row };
        if x > row.x && pill.right() > row.right() {
            return;
        }
        svg.rect(pill, pill.h / 2.0, Paint::fill(fill));
        if let Some(icon) = icon {
            svg.icon(Point::new(x + 10.0, row.y + 6.5), 12.0, icon, ink);
        }
        svg.text(Point::new(pill.centre().x + indent / 2.0, row.y + 17.6), pill.w, style.centred(), &label);
        x = pill.right() + 6.0;
    }
    if let Some(share) = recorder.run_availability(now) {
        let text = say::availability(lang, share);
        let style = TextStyle::plain(13.5, "--muted").to_the_left();
        if x + svg.widest(&text, style) < row.right() && row.w > 2.0 * CLOCK_WIDTH {
            svg.text(Point::new(row.right() - 12.0, row.y + 18.0), row.w, style, &text);
        }
    }
}
