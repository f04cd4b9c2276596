//! Draws the clients, routers and other helpers.

use super::cards::colours;
use super::gauges::ballots;
use super::svg::{Paint, Svg, TextStyle, name_width};
use crate::stage::database::{Kind, Member, SmallCard};
use crate::{Path, Point, Rect, Tone};

pub(super) fn draw(SmallCard { place, name, tone, line, kind, .. }: &SmallCard, svg: &mut Svg) {
    let rect = place.rect;
    match kind {
        Kind::Clients => {
            let colour = if *tone == Tone::Down { "--down" } else { "--muted" };
            let Point { x, y } = rect.top_middle();
            svg.rect(Rect::centred(x, y + 3.0, 26.0, 16.0), 2.0, Paint::fill("--surface").framed(colour, 1.7));
            let foot = Path::line(Point::new(x - 5.0, y + 23.0), Point::new(x + 5.0, y + 23.0));
            svg.path(&foot.d, Paint::line(colour, 1.7));
            svg.name(Point::new(x, y + 40.0), rect.w, TextStyle::plain(13.0, colour).centred(), name);
        }
        Kind::Device => _ = two_lines(rect, (name, "", line), *tone, svg),
        Kind::Member(Member { badge, ballots: None, .. }) => _ = two_lines(rect, (name, badge.word, line), *tone, svg),
        Kind::Member(Member { badge, ballots: Some(votes), .. }) => {
            if two_lines(rect, (name, badge.word, ""), *tone, svg) {
                ballots(*votes, Rect { x: rect.x + 10.0, y: rect.bottom() - 20.0, w: rect.w - 20.0, h: 13.0 }, svg);
            }
        }
    }
}

/// Draws a two-line card: the name and badge, and a status line. Returns false if the badge has taken the line's place.
fn two_lines(rect: Rect, (name, badge, line): (&str, &str, &str), tone: Tone, svg: &mut Svg) -> bool {
    let Rect { x, y, w, h } = rect;
    let [edge, fill, _, ink] = colours(tone);
    svg.rect(rect, 8.0, Paint::fill(fill).framed(edge, 1.5));
    let (bold, max_width) = (TextStyle::bold(13.5, "--ink"), w - 20.0);
    svg.name(Point::new(x + 10.0, y + 19.0), max_width, bold, name);
    let (used, badge_style) = (name_width(name, bold) + 8.0, TextStyle::bold(12.0, ink));
    let (bottom, plain) = (Point::new(x + 10.0, y + h - 9.0), TextStyle::plain(12.0, "--muted"));
    if !badge.is_empty() && used + svg.width(badge, badge_style).min(56.0) > max_width {
        // The role matters more than the status line.
        svg.text(bottom, max_width, badge_style, badge);
        return false;
    }
    svg.text(Point::new(x + 10.0 + used, y + 19.0), max_width - used, badge_style, badge);
    if line.starts_with('→') {
        svg.name(bottom, max_width, plain, line);
    } else {
        svg.text(bottom, max_width, plain, line);
    }
    true
}

/// Draws the virtual IP, DNS name or service discovery, with its targets.
pub(super) fn hub(rect: Rect, (name, targets): &(&str, String), svg: &mut Svg) {
    svg.rect(rect, rect.h / 2.0, Paint::fill("--surface").framed("--edge", 1.5));
    let middle = Point::new(rect.centre().x, rect.centre().y + 4.8);
    svg.name(middle, rect.w - 20.0, TextStyle::bold(13.5, "--ink").centred(), &format!("{name} {targets}"));
}
