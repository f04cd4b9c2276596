//! The outage breakdown figure: a bar of the outage's phases, with a legend.

use ha_lab_engine::explain::{Incident, WaitSamples};
use ha_lab_engine::player::Player;
use ha_lab_sim::SimTime;
use ha_lab_text::{cause, clock, duration, parts};

use super::svg::{Paint, Svg, TextStyle};
use super::{FigureOptions, caption, title_and_time};
use crate::drawing::geometry::{Point, Rect};
use crate::results::breakdown::Breakdown;
use crate::results::metrics;

use crate::stage::card::parts::widest;

/// The width of the view box. The figure is scaled to the requested size.
const WIDTH: f64 = 960.0;
const MARGIN: f64 = 18.0;
/// The height of a legend row.
const ROW: f64 = 30.0;
const BAR: Rect = Rect { x: MARGIN, y: 112.0, w: WIDTH - 2.0 * MARGIN, h: 52.0 };

/// Draws the ongoing outage, or else the last one.
pub fn outage(player: &Player, options: &FigureOptions) -> String {
    let t = options.lang.texts();
    let lang = options.lang;
    let title = title_and_time(player, options);
    let breakdown = |outage: Incident| Breakdown::of(player, &outage, &mut WaitSamples::default(), lang);
    let Some(incident) = Incident::at_playhead(player, None).map(breakdown) else {
        let mut svg = Svg::new(Some(player), options, WIDTH, 110.0, &format!("{title}: {}", t.no_outage));
        caption(&mut svg, player, WIDTH, 1.0);
        svg.text(Point::new(MARGIN, 76.0), BAR.w, TextStyle::plain(16.0, "--muted"), t.no_outage);
        return svg.finish();
    };
    let (until, phases, us) = (incident.until, &incident.phases, incident.lengths());
    let shown = parts(lang, &us);
    let named = phases.iter().filter(|phase| phase.us > 0).count() as f64;
    let height = BAR.bottom() + 46.0 + named * ROW;
    let heading = if incident.is_ongoing { t.this_outage } else { t.last_outage };
    let mut svg = Svg::new(Some(player), options, WIDTH, height, &format!("{title}. {heading}, {}", shown[0]));
    caption(&mut svg, player, WIDTH, 1.0);
    svg.text(Point::new(MARGIN, 70.0), BAR.w - 320.0, TextStyle::bold(20.0, "--ink"), heading);
    let summary =
        incident.known_cause().map_or(shown[0].clone(), |kind| format!("{} · {}", shown[0], cause(lang, kind).name));
    svg.text(Point::new(BAR.right(), 70.0), 300.0, TextStyle::bold(20.0, "--ink").to_the_left(), &summary);

    // Label the ends of the bar with the start and end times.
    let times = TextStyle::plain(13.0, "--muted");
    let clock = |at: SimTime| clock(at.us());
    svg.text(Point::new(BAR.x, BAR.y - 8.0), 200.0, times, &clock(incident.started));
    svg.text(Point::new(BAR.right(), BAR.y - 8.0), 200.0, times.to_the_left(), &clock(until));
    let mut x = BAR.x;
    for part in metrics::parts(&us, BAR.w) {
        let w = part.share * BAR.w;
        svg.rect(Rect { x, w: (w - 2.0).max(1.0), ..BAR }, 3.0, Paint::fill(phases[part.phase].colour));
        let middle = Point::new(x + w / 2.0, BAR.y + BAR.h / 2.0);
        // A narrow segment is labeled only in the legend.
        if w > 74.0 {
            let style = TextStyle::bold(14.0, "--on-phase").centred();
            svg.text(Point::new(middle.x, middle.y - 3.0), w - 8.0, style, &phases[part.phase].name);
            svg.text(Point::new(middle.x, middle.y + 15.0), w - 8.0, style, &shown[part.phase + 1]);
        }
        x += w;
    }
    let mut y = BAR.bottom() + 34.0;
    let name = TextStyle::bold(15.0, "--ink");
    let names_w = phases.iter().map(|phase| widest(&phase.name, name)).fold(130.0, f64::max);
    for (index, phase) in phases.iter().enumerate().filter(|(_, phase)| phase.us > 0) {
        svg.rect(Rect { x: BAR.x, y: y - 12.0, w: 14.0, h: 14.0 }, 3.0, Paint::fill(phase.colour));
        svg.text(Point::new(BAR.x + 24.0, y), names_w, name, &phase.name);
        svg.text(Point::new(BAR.x + names_w + 120.0, y), 100.0, name.to_the_left(), &shown[index + 1]);
        svg.text(
            Point::new(BAR.x + names_w + 140.0, y),
            BAR.w - names_w - 140.0,
            TextStyle::plain(14.0, "--muted"),
            &phase.explain,
        );
        y += ROW;
    }
    if let Some(us) = incident.notice_us {
        let notice = lang.metric_labels().notice;
        let text = format!("{} {}", notice.name, duration(lang, us));
        svg.text(Point::new(BAR.x, y - 4.0), BAR.w, TextStyle::plain(13.0, "--muted"), &text);
    }
    svg.finish()
}
