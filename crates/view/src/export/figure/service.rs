//! The stage of a service in a figure or a clip. It has the page's picture, without the buttons.

use super::cards::colours;
use super::stage::Scene;
use super::svg::{Paint, Svg, TextStyle, wrap};
use crate::stage::service::{
    Card, Gauge, Heading, Label, Load, Picture, ServiceStage, Summary, Zone, ZoneLink, moving,
};
use crate::{Path, Point, Rect, Shape, Tone};

impl Scene<'_> {
    /// Draws a service that plays at this speed, and returns the shapes of its messages.
    pub(super) fn service(&self, service: &ServiceStage, svg: &mut Svg, speed_permille: u32) -> Vec<Shape> {
        let words = (self.names, self.options.lang);
        let Some(picture) = Picture::of(self.player, self.stage, words, speed_permille) else { return Vec::new() };
        for region in &service.regions {
            svg.rect(*region, 14.0, Paint::line("--edge", 1.0).dashed("5 4"));
        }
        for zone in &picture.zones {
            let [fill, edge, _] = zone_colours(zone);
            svg.rect(zone.rect, 12.0, Paint::fill(fill).framed(edge, 1.2));
        }
        for gap in picture.zone_links.iter().filter(|link| link.is_cut).filter_map(|link| link.place.gap) {
            let (from, to) = if service.is_upright {
                (gap.top_middle(), gap.bottom_middle())
            } else {
                (gap.left_middle(), gap.right_middle())
            };
            svg.path(&Path::line(from, to).d, Paint::line("--down-line", 2.0).dashed("6 6"));
        }
        for wire in &picture.wires {
            let (_, colour, dashes) = wire.state.style();
            svg.path(&wire.d, Paint::line(colour, wire.width).dashed(dashes));
        }
        for bundle in &service.bundles {
            svg.rect(*bundle, 10.0, Paint::fill("--sunken").framed("--accent-line", 1.0));
        }
        let messages = moving(self.player, self.stage, speed_permille, false);
        for message in &messages {
            if message.is_lost { svg.cross(message.at, 4.0) } else { svg.mark(message.at, message.mark) }
        }
        picture.headings.iter().for_each(|each| heading(each, service.is_upright, svg));
        picture.zones.iter().for_each(|each| zone_label(each, service.is_upright, svg));
        picture.zone_links.iter().for_each(|each| zone_link(each, svg));
        if !self.player.scenario().view.plain {
            load(&picture.load, svg);
        }
        picture.cards.iter().for_each(|each| card(each, picture.summary(each), svg));
        self.assumed(svg);
        picture.cards.iter().for_each(|each| pills(each, svg));
        messages.iter().map(|message| message.mark.shape).collect()
    }
}

fn label(label: &Label, at: Point, max_width: f64, style: TextStyle, svg: &mut Svg) {
    svg.text(at, max_width + 0.5, TextStyle { size: label.size, ..style }, &label.text);
}

/// Returns the colors of a zone's background, border and note.
fn zone_colours(zone: &Zone) -> [&'static str; 3] {
    match zone.has_majority {
        _ if zone.is_down => ["--down-soft", "--down-line", "--down"],
        Some(true) => ["--up-soft", "--up", "--up"],
        Some(false) => ["--warn-soft", "--warn-line", "--warn"],
        None => ["--surface", "--line", "--muted"],
    }
}

fn zone_label(zone: &Zone, is_upright: bool, svg: &mut Svg) {
    let ([fill, edge, ink], Rect { x, y, w, h }) = (zone_colours(zone), zone.label);
    let (name, note) = (TextStyle::bold(0.0, "--ink"), TextStyle::plain(0.0, ink));
    if zone.is_row() {
        let beside = zone.name.width(true) + 10.0;
        svg.rect(Rect { w: beside + zone.note.width(false) + 8.0, ..zone.label }, 8.0, Paint::fill(fill));
        label(&zone.name, Point::new(x + 6.0, y + 17.0), w, name, svg);
        label(&zone.note, Point::new(x + 6.0 + beside, y + 17.0), w, note, svg);
    } else if is_upright {
        svg.rect(zone.label, 12.0, Paint::fill(fill).framed(edge, 1.2));
        label(&zone.name, Point::new(x + w / 2.0, y + h / 2.0 - 3.0), w, name.centred(), svg);
        label(&zone.note, Point::new(x + w / 2.0, y + h / 2.0 + 13.0), w, note.centred(), svg);
    } else {
        label(&zone.name, Point::new(x + w - 8.0, y + 19.0), w, name.to_the_left(), svg);
        label(&zone.note, Point::new(x + w - 8.0, y + 34.0), w, note.to_the_left(), svg);
    }
}

fn zone_link(link: &ZoneLink, svg: &mut Svg) {
    let rect = link.place.button;
    let [fill, edge, ink] =
        if link.is_cut { ["--down-soft", "--down-line", "--down"] } else { ["--surface", "--line", "--muted"] };
    svg.rect(rect, 12.0, Paint::fill(fill).framed(edge, 1.0));
    label(
        &link.label,
        Point::new(rect.centre().x, rect.y + 16.0),
        rect.w - 12.0,
        TextStyle::plain(0.0, ink).centred(),
        svg,
    );
}

fn heading(heading: &Heading, is_upright: bool, svg: &mut Svg) {
    let Rect { x, y, w, .. } = heading.rect;
    let metrics = TextStyle::plain(0.0, if heading.is_failing { "--down" } else { "--muted" });
    let (title, subtitle) = (TextStyle::bold(0.0, "--ink"), TextStyle::plain(0.0, "--accent"));
    if heading.is_row() {
        svg.rect(heading.rect, 6.0, Paint::fill("--sunken"));
        label(&heading.title, Point::new(x + 6.0, y + 16.5), w, title, svg);
        label(&heading.subtitle, Point::new(x + 14.0 + heading.title.width(true), y + 16.5), w, subtitle, svg);
        label(&heading.metrics, Point::new(x + w - 6.0, y + 16.5), w, metrics.to_the_left(), svg);
    } else {
        for (line, style, baseline) in
            [(&heading.title, title, 13.0), (&heading.subtitle, subtitle, 28.0), (&heading.metrics, metrics, 43.0)]
        {
            let (x, style) = if is_upright { (x, style) } else { (x + w / 2.0, style.centred()) };
            label(line, Point::new(x, y + baseline), w, style, svg);
        }
    }
}

fn load(load: &Load, svg: &mut Svg) {
    let (rect, style) = (load.rect, TextStyle::bold(12.5, "--ink").centred());
    svg.text(Point::new(rect.centre().x, rect.y + 18.0), rect.w, style, &load.steps[load.position].1);
}

fn card(card: &Card, summary: Option<&Summary>, svg: &mut Svg) {
    let Rect { x, y, w, h } = card.rect;
    let [edge, fill, soft, ink] = colours(card.tone);
    let is_alarming = matches!(card.tone, Tone::Down | Tone::Warn | Tone::Suspects);
    let frame = Paint::fill(if is_alarming { soft } else { fill }).framed(edge, 1.3);
    if summary.is_some() {
        svg.rect(Rect { x: x + 3.0, y: y + 3.0, w, h }, 8.0, frame);
    }
    svg.rect(card.rect, 8.0, if card.tone == Tone::Down { frame.dashed("7 4") } else { frame });
    svg.open_group(x, y);
    for (bar, share, colour) in summary.iter().flat_map(|summary| &summary.bars) {
        svg.rect(*bar, 2.0, Paint::fill("--wire"));
        svg.rect(Rect { w: bar.w * share, ..*bar }, 2.0, Paint::fill(colour));
    }
    for meter in &card.meters {
        label(
            &meter.label,
            Point::new(meter.rect.x, meter.rect.y + 11.5),
            meter.rect.w,
            TextStyle::plain(0.0, meter.ink),
            svg,
        );
        meter.areas.iter().for_each(|area| svg.path(&area.d, Paint::fill(area.colour)));
    }
    svg.close_group();
    svg.name(Point::new(x + 8.0, y + 18.0), w - 14.0, TextStyle::bold(13.0, "--ink"), &card.name.text);
    let style = TextStyle::plain(card.line.size, ink);
    let lines = if card.wraps() {
        wrap(&card.line.text, w - 20.0, 2, style, svg.options.lang)
    } else {
        vec![card.line.text.clone()]
    };
    for (line, baseline) in lines.iter().zip([35.0, 48.0]) {
        svg.text(Point::new(x + 8.0, y + baseline), w - 13.5, style, line);
    }
    let bar = Rect { x: x + 8.0, y: y + h - 5.5, w: w - 16.0, h: 3.0 };
    match card.gauge {
        Gauge::None => {}
        Gauge::Bar(share, colour) => {
            svg.rect(bar, 1.5, Paint::fill("--line"));
            svg.rect(Rect { w: bar.w * share.min(1.0), ..bar }, 1.5, Paint::fill(colour));
        }
        Gauge::Votes(votes) => {
            let pitch = bar.w / f64::from(votes.voters.max(1));
            for index in 0..votes.voters {
                let paint = Paint::fill(if index < votes.votes { "--vote" } else { "--surface" }).framed("--vote", 1.0);
                svg.rect(
                    Rect { x: bar.x + f64::from(index) * pitch, y: bar.y - 0.5, w: pitch - 3.0, h: 4.0 },
                    1.0,
                    paint,
                );
            }
        }
    }
}

/// Draws the labels on a card's edges: why calls fail, and its tag.
fn pills(card: &Card, svg: &mut Svg) {
    let failure = (&card.failure, card.failure_rect(), ["--down-soft", "--down-line", "--down"]);
    let tag = (&card.tag, card.tag_rect(), ["--surface", "--edge", "--muted"]);
    for (text, pill, [fill, edge, ink]) in [failure, tag] {
        let (Some(text), Some(pill)) = (text, pill) else { continue };
        svg.rect(pill, 7.0, Paint::fill(fill).framed(edge, 1.0));
        svg.text(Point::new(pill.centre().x, pill.y + 11.0), pill.w, TextStyle::plain(11.0, ink).centred(), text);
    }
}
