//! Draws what surrounds the cards of a service or a pool: zones, headings and the load.

use super::stage::{Heading, Label, Load, ServiceStage, Tiers, Zone, ZoneLink};
use crate::drawing::geometry::{Path, Point, Rect};
use crate::export::figure::svg::{Paint, Svg, TextStyle};

/// Draws what lies below the wires.
pub(crate) fn ground(service: &ServiceStage, picture: &Tiers, svg: &mut Svg) {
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
}

/// Draws what lies between the wires and the cards.
pub(crate) fn labels(service: &ServiceStage, picture: &Tiers, has_load: bool, svg: &mut Svg) {
    for bundle in &service.bundles {
        svg.rect(*bundle, 10.0, Paint::fill("--sunken").framed("--accent-line", 1.0));
    }
    picture.headings.iter().for_each(|each| heading(each, service.is_upright, svg));
    picture.zones.iter().for_each(|each| zone_label(each, service.is_upright, svg));
    picture.zone_links.iter().for_each(|each| zone_link(each, svg));
    if has_load {
        load(&picture.load, svg);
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
        None => ["--surface", "--edge", "--muted"],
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
