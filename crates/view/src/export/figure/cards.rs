//! Draws the cards of the data nodes.

use ha_lab_text::{Names, unbroken};

use super::gauges;
use super::svg::{Paint, Svg, TextStyle, name_width};
use crate::stage::database::{Card, Gauge};
use crate::{Density, Point, Rect, Tone};

/// Returns the colors of a card's border, its background, its badge and the badge's text.
pub(super) fn colours(tone: Tone) -> [&'static str; 4] {
    match tone {
        Tone::Master => ["--accent", "--accent-soft", "--surface", "--accent"],
        Tone::Standby => ["--edge", "--surface", "--up-soft", "--up"],
        Tone::Busy => ["--vote", "--surface", "--vote-soft", "--vote"],
        Tone::Suspects | Tone::Warn => ["--warn-line", "--surface", "--warn-soft", "--warn"],
        Tone::Down => ["--down-line", "--surface", "--down-soft", "--down"],
        Tone::Frozen => ["--cold", "--cold-soft", "--surface", "--cold"],
        Tone::Spare => ["--edge", "--surface", "--sunken", "--muted"],
    }
}

/// Draws a card as Details shows it.
pub(super) fn detailed(card: &Card, density: Density, names: &Names, svg: &mut Svg) {
    let Card { rect, name, text, .. } = card;
    let Rect { x, y, w, h } = *rect;
    let tone = text.badge.tone;
    let [edge, fill, soft, ink] = colours(tone);
    let frame = Paint::fill(fill).framed(edge, if tone == Tone::Master { 2.2 } else { 1.5 });
    let is_broken = matches!(tone, Tone::Down | Tone::Spare);
    svg.rect(*rect, 10.0, if is_broken { frame.dashed("7 4") } else { frame });
    let (left, max_width) = (x + 11.0, w - 22.0);
    let bold = TextStyle::bold(if density == Density::Full { 18.0 } else { 16.0 }, "--ink");
    // The badge goes beside the name, or below it if the card is narrow or the name is long.
    let style = TextStyle::bold(12.5, ink);
    let badge_width = svg.width(text.badge.word, style) + 14.0;
    let beside_badge = max_width - badge_width.min(max_width / 2.0) - 8.0;
    let is_stacked = density == Density::Chip || name_width(name, TextStyle { size: 13.0, ..bold }) > beside_badge;
    svg.name(Point::new(left, y + 26.0), if is_stacked { max_width } else { beside_badge }, bold, name);
    let badge = if is_stacked {
        Rect { x: left, y: y + 35.0, w: badge_width.min(max_width), h: 20.0 }
    } else {
        let badge_width = badge_width.min(max_width - name_width(name, bold).min(beside_badge) - 8.0);
        Rect { x: left + max_width - badge_width, y: y + 10.0, w: badge_width, h: 20.0 }
    };
    svg.rect(badge, 5.0, Paint::fill(soft));
    let middle = Point::new(badge.x + badge.w / 2.0, badge.y + 14.5);
    svg.text(middle, badge.w - 6.0, style.centred(), text.badge.word);
    let line = TextStyle::plain(13.0, if tone == Tone::Down { "--ink" } else { "--muted" });
    let below = if is_stacked { 18.0 } else { 0.0 };
    let (baseline, space) = if density == Density::Full { (54.0, (max_width, 2)) } else { (50.0, (max_width, 1)) };
    let at = Point::new(left, y + baseline + below);
    let line_has_name = names.machines().filter_map(|other| names.own(other)).any(|name| text.line.contains(name));
    match density {
        Density::Chip => {}
        _ if line_has_name => svg.lines_in_full(at, space, line, &text.line),
        _ => _ = svg.lines(at, space, line, &text.line),
    }
    let end = TextStyle::plain(12.5, "--muted");
    let [left_text, right_text] = &text.ends;
    let stacked = svg.width(left_text, end) + svg.width(right_text, end) + 8.0 > max_width;
    let bottom = y + h - 14.0;
    svg.text(Point::new(left, bottom - if stacked { 17.0 } else { 0.0 }), max_width, end, left_text);
    if stacked {
        svg.text(Point::new(left, bottom), max_width, end, right_text);
    } else {
        svg.text(Point::new(left + max_width, bottom), max_width, end.to_the_left(), right_text);
    }
    let top = bottom - if density == Density::Full { 52.0 } else { 50.0 };
    gauges::draw(card, Rect { x: left, y: top, w: max_width, h: 14.0 }, svg);
    flags(card, svg);
}

/// Draws a card as the simple view shows it.
pub(super) fn simple(card: &Card, svg: &mut Svg) {
    let Card { rect, name, text, .. } = card;
    let tone = text.badge.tone;
    let [edge, fill, soft, ink] = colours(tone);
    let (fill, soft) = if tone == Tone::Down { (soft, fill) } else { (fill, soft) };
    let (edge, fill) = if card.is_overdue { ("--warn-line", "--warn-soft") } else { (edge, fill) };
    let frame = Paint::fill(fill).framed(edge, if tone == Tone::Master { 2.2 } else { 1.5 });
    svg.rect(*rect, 10.0, if matches!(tone, Tone::Down | Tone::Spare) { frame.dashed("7 4") } else { frame });
    let padding = if rect.w < 140.0 { 7.0 } else { 11.0 };
    let (left, max_width) = (rect.x + padding, rect.w - 2.0 * padding);

    // The badge goes beside the name, or below it if a typical badge would leave the name too little space.
    let (bold, style) = (TextStyle::bold(18.0, "--ink"), TextStyle::bold(13.0, ink));
    let is_stacked = svg.widest(name, bold) + 120.0 > max_width;
    svg.name(Point::new(left, rect.y + if is_stacked { 22.0 } else { 26.0 }), max_width, bold, name);
    let space = if is_stacked { max_width } else { max_width - svg.widest(name, bold) - 6.0 };
    let word_width = svg.widest(text.badge.word, style);
    let indent = if word_width + 24.0 <= space { 15.0 } else { 0.0 };
    let w = (word_width + indent + 9.0).min(space);
    let badge = if is_stacked {
        Rect { x: left, y: rect.y + 28.0, w, h: 20.0 }
    } else {
        Rect { x: left + max_width - w, y: rect.y + 9.0, w, h: 21.0 }
    };
    svg.rect(badge, 5.0, Paint::fill(soft));
    if indent > 0.0 {
        svg.icon(Point::new(badge.x + 5.0, badge.centre().y - 6.0), 12.0, text.badge.sign, ink);
    }
    svg.name(
        Point::new(badge.centre().x + indent / 2.0, badge.centre().y + 4.6),
        w - indent - 4.0,
        style.centred(),
        text.badge.word,
    );

    let bar = Rect { x: left, y: rect.bottom() - if is_stacked { 20.0 } else { 25.0 }, w: max_width, h: 14.0 };
    gauges::draw(card, bar, svg);
    let bottom = match card.gauge {
        Gauge::None => rect.bottom() - 4.0,
        Gauge::Timer(_) => gauges::timer_track(bar).y,
        _ => bar.y,
    };
    let top = badge.bottom() + if is_stacked { 2.0 } else { 6.0 };
    svg.paragraph(
        Rect { x: left, y: top, w: max_width, h: bottom - top },
        TextStyle::plain(14.0, "--ink"),
        &unbroken(&text.line),
    );
    flags(card, svg);
}

/// Draws the flags on a card's top edge. Warnings go on the left, and other flags on the right.
fn flags(Card { rect, text, .. }: &Card, svg: &mut Svg) {
    let (left, y, max_width) = (rect.x + 11.0, rect.y, rect.w - 22.0);
    for flag in text.flags.into_iter().flatten() {
        let ink = if flag.is_bad { "--surface" } else { "--on-accent" };
        let style = TextStyle::bold(12.0, ink);
        let w = (svg.width(flag.word, style) + 14.0).min(max_width);
        let rect = Rect { x: if flag.is_bad { left } else { left + max_width - w }, y: y - 11.0, w, h: 19.0 };
        svg.rect(rect, 5.0, Paint::fill(if flag.is_bad { "--down" } else { "--accent" }));
        svg.text(Point::new(rect.x + 7.0, rect.y + 14.0), rect.w - 12.0, style, flag.word);
    }
}
