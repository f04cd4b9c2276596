//! The state machine of a node, as a still picture: where it is, and how it came there.

use ha_lab_engine::player::Player;
use ha_lab_sim::MachineId;
use ha_lab_text::{Names, status};

use super::svg::{Paint, Svg, TextStyle};
use super::{FigureOptions, caption, what_and_when};
use crate::{Point, StateMachine, tenths};

/// The picture is drawn in this width, and then made as large as it is to be.
const WIDTH: f64 = 480.0;
const MARGIN: f64 = 9.0;
/// Where the boxes begin, below caption and name.
const TOP: f64 = 50.0;
/// Length of an arrow's head, and half of its width.
const HEAD: (f64, f64) = (5.0, 2.6);

/// Draws the state machine of a machine.
pub fn diagram(player: &Player, machine: MachineId, look: &FigureOptions) -> String {
    let names = Names::in_scenario(player.scenario(), player.world().config());
    let (lang, room) = (look.lang, WIDTH - 2.0 * MARGIN);
    let name = names.heading(lang, machine);
    let states = StateMachine::of(player, &names, machine, room);
    let state = states.as_ref().and_then(|it| Some(it.name(lang, it.here?)));
    let state = state.unwrap_or_else(|| status(lang, player.world().machine(machine).status()));
    let height = TOP + states.as_ref().map_or(26.0, |it| it.diagram.height + 8.0);
    let mut svg = Svg::new(look, WIDTH, height, &format!("{}. {name}: {state}", what_and_when(player, look)));
    caption(&mut svg, player, WIDTH, 0.5);
    svg.text(Point::new(MARGIN, 36.0), room, TextStyle::bold(12.0, "--ink"), &format!("{name} · {state}"));
    let Some(states) = states else {
        let text = lang.share().no_states;
        svg.text(Point::new(MARGIN, TOP + 8.0), room, TextStyle::plain(10.0, "--muted"), text);
        return svg.finish();
    };
    svg.open_group(MARGIN, TOP);
    let is_last = |arrow: &&crate::Arrow| states.last == Some((arrow.from, arrow.to));
    for arrow in &states.diagram.arrows {
        svg.arrow(&arrow.d, "--edge", 1.0);
    }
    // What happened lies above what can happen.
    for arrow in states.diagram.arrows.iter().filter(is_last) {
        svg.arrow(&arrow.d, "--accent", 2.2);
    }
    for (state, rect) in &states.diagram.states {
        let is_here = states.here == Some(*state);
        let (fill, edge, ink) =
            if is_here { ("--accent", "--accent", "--on-accent") } else { ("--surface", "--edge", "--ink") };
        svg.rect(*rect, 7.0, Paint::fill(fill).framed(edge, 1.0));
        let word = TextStyle { bold: is_here, ..TextStyle::plain(10.5, ink) }.centred();
        let middle = Point::new(rect.x + rect.w / 2.0, rect.y + rect.h / 2.0 + 3.7);
        svg.text(middle, rect.w - 4.0, word, states.name(lang, *state));
    }
    svg.close_group();
    svg.finish()
}

impl Svg<'_> {
    /// A way between two boxes, with its head. Without a marker: its name could be another picture's on the same page.
    fn arrow(&mut self, d: &str, colour: &'static str, width: f64) {
        self.path(d, Paint::line(colour, width));
        let corners: Vec<Point> = d[1..].split('L').filter_map(point).collect();
        let [.., before, tip] = &corners[..] else { return };
        let length = libm::hypot(tip.x - before.x, tip.y - before.y).max(0.1);
        let way = Point::new((tip.x - before.x) / length, (tip.y - before.y) / length);
        let corner = |(back, aside): (f64, f64)| {
            let (x, y) = (tip.x - back * way.x - aside * way.y, tip.y - back * way.y + aside * way.x);
            format!("{} {}", tenths(x), tenths(y))
        };
        let (long, wide) = HEAD;
        let corners = [(0.0, 0.0), (long, wide), (long, -wide)].map(corner);
        self.path(&format!("M{}z", corners.join("L")), Paint::fill(colour));
    }
}

fn point(text: &str) -> Option<Point> {
    let (x, y) = text.split_once(' ')?;
    Some(Point::new(x.parse().ok()?, y.parse().ok()?))
}
