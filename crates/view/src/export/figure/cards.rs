//! Draws a card.

use ha_lab_text::unbroken;

use super::gauges;
use super::svg::{Paint, Svg, TextStyle};
use crate::drawing::geometry::{Path, Point, Rect};
use crate::stage::card::Inset;
use crate::stage::card::text::{Badge, Tone};
use crate::stage::{Card, Form, Gauge, TextBox, View};

/// Returns the colors of a card's border, its background, its badge and the badge's text.
pub(crate) fn colours(tone: Tone) -> [&'static str; 4] {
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

pub(super) fn draw(card: &Card, view: View, svg: &mut Svg) {
    if card.form == Form::Bare {
        let (colour, Point { x, y }) =
            (if card.tone == Tone::Down { "--down" } else { "--muted" }, card.rect.top_middle());
        // A tag takes the icon's place.
        if card.tag.is_none() {
            svg.icon(Point::new(x - 12.0, y + 1.0), 24.0, card.icon, colour);
        }
        return svg.name(Point::new(x, y + 40.0), card.rect.w, TextStyle::plain(13.0, colour).centred(), &card.name);
    }
    frame(card, svg);
    match card.badge.filter(|_| card.form == Form::Large) {
        Some(role) => large(card, role, svg),
        None => compact(card, view, svg),
    }
    flags(card, svg);
}

/// Draws a card's border and background, which is hatched if the machine is down.
fn frame(card: &Card, svg: &mut Svg) {
    let (Rect { x, y, w, h }, [edge, fill, ..]) = (card.rect, colours(card.tone));
    let (edge, fill) = if card.is_overdue { ("--warn-line", "--warn-soft") } else { (edge, fill) };
    let paint = Paint::fill(fill).framed(edge, if card.tone == Tone::Master { 2.2 } else { 1.5 });
    if card.form == Form::Collapsed {
        svg.rect(Rect { x: x + 3.0, y: y + 3.0, w, h }, 10.0, paint);
    }
    svg.rect(card.rect, 10.0, if card.tone == Tone::Spare { paint.dashed("7 4") } else { paint });
    if card.tone == Tone::Down {
        let (w, h) = (w - 8.0, h - 8.0);
        let at = |across: f64, down: f64| Point::new(x + 4.0 + across, y + 4.0 + down);
        let stripe = |sum: f64| Path::line(at(sum - sum.min(h), sum.min(h)), at(sum.min(w), sum - sum.min(w))).d;
        let stripes: String =
            (1..((w + h) / 20.0).ceil() as u32).map(|index| stripe(f64::from(index) * 20.0)).collect();
        svg.path(&stripes, Paint::line("--down-soft", 3.0));
    }
}

fn compact(card: &Card, view: View, svg: &mut Svg) {
    let (parts, [.., soft, ink]) = (card.parts(view.names, view.lang), colours(card.tone));
    let text = |place: Option<TextBox>, colour, text: &str, svg: &mut Svg| {
        let Some(TextBox { rect, size, wraps }) = place else { return };
        let (at, space, style) =
            (Point::new(rect.x, rect.y + 11.5), (rect.w + 0.5, 1 + usize::from(wraps)), TextStyle::plain(size, colour));
        if text.starts_with('→') {
            svg.lines_in_full(at, space, style, text);
        } else {
            _ = svg.lines(at, space, style, text);
        }
    };
    svg.open_group(card.rect.x, card.rect.y);
    if let Some(icon) = parts.icon {
        svg.icon(Point::new(7.0, 6.0), 14.0, icon, "--muted");
    }
    let TextBox { rect, size, .. } = parts.name;
    svg.name(Point::new(rect.x, rect.centre().y + 4.8), rect.w, TextStyle::bold(size, "--ink"), &card.name);
    if let Some((rect, badge)) = parts.badge.zip(card.badge) {
        svg.rect(rect, 5.0, Paint::fill(soft));
        svg.text(
            Point::new(rect.centre().x, rect.centre().y + 4.0),
            rect.w,
            TextStyle::bold(11.0, ink).centred(),
            badge.word,
        );
    }
    if let Some((TextBox { rect, size, .. }, value)) = parts.line.zip(card.value.as_ref()) {
        svg.name(Point::new(rect.x, rect.y + 11.5), rect.w, TextStyle::bold(size, value.ink), &card.line);
    } else {
        text(parts.line, if card.tone == Tone::Standby { "--muted" } else { ink }, &card.line, svg);
    }
    if let Gauge::Meter(meter) = &card.gauge {
        text(parts.reading, meter.ink, &meter.text, svg);
    }
    if let Some(rect) = parts.gauge {
        gauges::draw(card, rect, svg);
    }
    card.insets.iter().for_each(|(rect, each)| inset(*rect, each, svg));
    svg.close_group();
}

pub(super) fn inset(rect: Rect, inset: &Inset, svg: &mut Svg) {
    let at = |x| Point::new(x, rect.centre().y + 4.0);
    match inset {
        Inset::Chip(text, ink, fill) => {
            svg.rect(rect, 5.0, Paint::fill(fill));
            svg.text(at(rect.centre().x), rect.w, TextStyle::bold(11.0, ink).centred(), text);
        }
        Inset::Row(name, value, ink) => {
            let style = TextStyle::bold(11.0, ink);
            svg.text(at(rect.x), rect.w - svg.width(value, style) - 4.0, TextStyle::bold(11.0, "--ink"), name);
            svg.text(at(rect.right()), rect.w, style.to_the_left(), value);
        }
        Inset::Text(text, style) => {
            svg.text(at(if style.anchor == "end" { rect.right() } else { rect.x }), rect.w + 1.0, *style, text);
        }
        Inset::Marks(marks) => marks.draw(rect).iter().for_each(|area| svg.path(&area.d, Paint::fill(area.colour))),
        Inset::Button(..) => {}
    }
}

fn large(card: &Card, role: Badge, svg: &mut Svg) {
    let (Card { rect, name, .. }, [.., soft, ink]) = (card, colours(card.tone));
    let padding = if rect.w < 140.0 { 7.0 } else { 11.0 };
    let (left, max_width) = (rect.x + padding, rect.w - 2.0 * padding);

    // The badge goes beside the name, or below it if a typical badge would leave the name too little space.
    let (bold, style) = (TextStyle::bold(18.0, "--ink"), TextStyle::bold(13.0, ink));
    let is_stacked = svg.widest(name, bold) + 120.0 > max_width;
    let icon_width = if svg.widest(name, bold) + 145.0 > max_width { 0.0 } else { 23.0 };
    if icon_width > 0.0 {
        svg.icon(Point::new(left, rect.y + 11.0), 17.0, card.icon, "--muted");
    }
    svg.name(Point::new(left + icon_width, rect.y + if is_stacked { 22.0 } else { 26.0 }), max_width, bold, name);
    let space = if is_stacked { max_width } else { max_width - icon_width - svg.widest(name, bold) - 6.0 };
    let word_width = svg.widest(role.word, style);
    let indent = if word_width + 24.0 <= space { 15.0 } else { 0.0 };
    let w = (word_width + indent + 9.0).min(space);
    let badge = if is_stacked {
        Rect { x: left, y: rect.y + 28.0, w, h: 20.0 }
    } else {
        Rect { x: left + max_width - w, y: rect.y + 9.0, w, h: 21.0 }
    };
    svg.rect(badge, 5.0, Paint::fill(soft));
    if indent > 0.0 {
        svg.icon(Point::new(badge.x + 5.0, badge.centre().y - 6.0), 12.0, role.sign, ink);
    }
    svg.name(
        Point::new(badge.centre().x + indent / 2.0, badge.centre().y + 4.6),
        w - indent - 4.0,
        style.centred(),
        role.word,
    );

    let bar = Rect { x: left, y: rect.bottom() - if is_stacked { 20.0 } else { 25.0 }, w: max_width, h: 14.0 };
    gauges::draw(card, bar, svg);
    let bottom = match card.gauge {
        Gauge::None => rect.bottom() - 4.0,
        Gauge::Timer(_) => gauges::timer_track(bar).y,
        Gauge::Shards(_) => bar.y - gauges::SHARD_OVERHANG,
        _ => bar.y,
    };
    let top = badge.bottom() + if is_stacked { 2.0 } else { 6.0 };
    let mut area = Rect { x: left, y: top, w: max_width, h: bottom - top };
    if let Some(value) = &card.value {
        let style = TextStyle::bold(14.0, value.ink);
        svg.value(Point::new(left, top + 13.0), max_width, style, &value.text);
        let indent = svg.widest(&value.text, style) + 6.0;
        area = if is_stacked || indent > max_width / 2.0 {
            Rect { y: top + 16.0, h: area.h - 16.0, ..area }
        } else {
            Rect { x: left + indent, w: area.w - indent, ..area }
        };
    }
    if card.value.is_none() || area.h >= 13.0 {
        svg.paragraph(area, TextStyle::plain(14.0, "--ink"), &unbroken(&card.line));
    }
}

/// Draws the flags on a card's top edge. Warnings go on the left, and other flags on the right.
fn flags(Card { rect, flags, .. }: &Card, svg: &mut Svg) {
    let (left, y, max_width) = (rect.x + 11.0, rect.y, rect.w - 22.0);
    for flag in flags.iter().flatten() {
        let ink = if flag.is_bad { "--surface" } else { "--on-accent" };
        let style = TextStyle::bold(12.0, ink);
        let w = (svg.width(flag.word, style) + 14.0).min(max_width);
        let rect = Rect { x: if flag.is_bad { left } else { left + max_width - w }, y: y - 11.0, w, h: 19.0 };
        svg.rect(rect, 5.0, Paint::fill(if flag.is_bad { "--down" } else { "--accent" }));
        svg.text(Point::new(rect.x + 7.0, rect.y + 14.0), rect.w - 12.0, style, flag.word);
    }
}
