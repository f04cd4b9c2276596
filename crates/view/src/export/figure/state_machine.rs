//! The state machine figure: a node's current state and last transition.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::{Names, machine_status};

use super::svg::{Paint, Svg, TextStyle};
use super::{FigureOptions, caption, title_and_time};
use crate::drawing::fixed::tenths;
use crate::drawing::geometry::Point;
use crate::inspector::state_diagram::ArrowLabel;
use crate::inspector::state_machine::StateMachine;

/// The width of the view box. The figure is scaled to the requested size.
const WIDTH: f64 = 480.0;
const MARGIN: f64 = 9.0;
/// The top of the state boxes, below the caption and the node's name.
const TOP: f64 = 50.0;
/// The length and half-width of an arrowhead.
const ARROWHEAD: (f64, f64) = (5.0, 2.6);

/// Returns the selected machine if it has a state machine, and otherwise the first one that has.
pub fn machine_with_states(player: &Player, selected: MachineId) -> Option<MachineId> {
    let names = Names::of_player(player);
    let has_states = |machine: &MachineId| StateMachine::of(player, &names, *machine, WIDTH).is_some();
    std::iter::once(selected).chain(names.machines()).find(has_states)
}

/// Draws the state machine of a machine.
pub fn diagram(player: &Player, machine: MachineId, options: &FigureOptions) -> String {
    let names = Names::of_player(player);
    let (lang, content_width) = (options.lang, WIDTH - 2.0 * MARGIN);
    let name = names.heading(lang, machine);
    let states = StateMachine::of(player, &names, machine, content_width);
    let state = states.as_ref().and_then(|states| Some(states.name(lang, states.here?)));
    let state = state.unwrap_or_else(|| machine_status(lang, player.world().machine(machine).status()));
    let height = TOP + states.as_ref().map_or(26.0, |states| states.diagram.height + 8.0);
    let mut svg = Svg::new(
        Some(player),
        options,
        WIDTH,
        height,
        &format!("{}. {name}: {state}", title_and_time(player, options)),
    );
    caption(&mut svg, player, WIDTH, 0.5);
    svg.text(Point::new(MARGIN, 36.0), content_width, TextStyle::bold(12.0, "--ink"), &format!("{name} · {state}"));
    let Some(states) = states else {
        let text = lang.share().no_states;
        svg.text(Point::new(MARGIN, TOP + 8.0), content_width, TextStyle::plain(10.0, "--muted"), text);
        return svg.finish();
    };
    svg.open_group(MARGIN, TOP);
    let is_last = |arrow: &&crate::inspector::state_diagram::Arrow| states.last == Some((arrow.from, arrow.to));
    for arrow in &states.diagram.arrows {
        svg.arrow(&arrow.d, "--edge", 1.0);
    }
    // Draw the last transition on top of the others.
    for arrow in states.diagram.arrows.iter().filter(is_last) {
        svg.arrow(&arrow.d, "--accent", 2.2);
    }
    for label in states.diagram.labels() {
        let is_taken = states.diagram.arrows.iter().filter(is_last).any(|arrow| arrow.label == *label);
        let style = TextStyle {
            anchor: label.anchor,
            ..TextStyle::plain(ArrowLabel::SIZE, if is_taken { "--accent" } else { "--muted" })
        };
        svg.text(label.at, f64::INFINITY, style, label.trigger.label(lang));
    }
    for (state, rect) in &states.diagram.states {
        let is_current = states.here == Some(*state);
        let (fill, edge, ink) =
            if is_current { ("--accent", "--accent", "--on-accent") } else { ("--surface", "--edge", "--ink") };
        svg.rect(*rect, 7.0, Paint::fill(fill).framed(edge, 1.0));
        let style = TextStyle { bold: is_current, ..TextStyle::plain(10.5, ink) }.centred();
        let middle = Point::new(rect.x + rect.w / 2.0, rect.y + rect.h / 2.0 + 3.7);
        svg.text(middle, rect.w - 4.0, style, states.name(lang, *state));
    }
    svg.close_group();
    svg.finish()
}

impl Svg<'_> {
    /// Draws an arrow. It doesn't use an SVG marker, whose ID could clash with another figure on the same page.
    fn arrow(&mut self, d: &str, colour: &'static str, width: f64) {
        self.path(d, Paint::line(colour, width));
        let corners: Vec<Point> = d[1..].split('L').filter_map(point).collect();
        let [.., before, tip] = &corners[..] else { return };
        let length = libm::hypot(tip.x - before.x, tip.y - before.y).max(0.1);
        let direction = Point::new((tip.x - before.x) / length, (tip.y - before.y) / length);
        let corner = |(back, aside): (f64, f64)| {
            let (x, y) =
                (tip.x - back * direction.x - aside * direction.y, tip.y - back * direction.y + aside * direction.x);
            format!("{} {}", tenths(x), tenths(y))
        };
        let (long, wide) = ARROWHEAD;
        let corners = [(0.0, 0.0), (long, wide), (long, -wide)].map(corner);
        self.path(&format!("M{}z", corners.join("L")), Paint::fill(colour));
    }
}

fn point(text: &str) -> Option<Point> {
    let (x, y) = text.split_once(' ')?;
    Some(Point::new(x.parse().ok()?, y.parse().ok()?))
}
