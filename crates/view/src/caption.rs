//! The free corner of the stage, where the story of the scenario begins.

use ha_lab_systems::ha::Part;

use super::geometry::Rect;
use super::stage_layout::StageLayout;

/// Height of a line of the story.
pub const LINE: f64 = 18.0;
/// Lines of a long explanation, with its heading.
const LONG: f64 = 9.0;
/// Height of the button below it.
pub const BUTTON: f64 = 28.0;
/// From the story to what is drawn: half a handle, and a message beside its wire.
const GAP: f64 = 16.0;
/// From the edges of the stage.
const EDGE: (f64, f64) = (16.0, 8.0);
/// A letter of the widest system font, on the average, and a Han character.
const LETTER: f64 = 7.2;
const HAN: f64 = 12.5;

/// The largest box in the upper left corner in which no machine stands and no wire runs, for text up to 300 wide.
pub fn corner(plan: &StageLayout) -> Rect {
    free(plan, |x| x)
}

/// The same in the upper right corner.
pub fn right_corner(plan: &StageLayout) -> Rect {
    let room = free(plan, |x| plan.width - x);
    Rect { x: plan.width - room.right(), ..room }
}

/// The corners of the story and of the explanation. The explanation is longer: it stands on the right, unless a machine is in
/// its way there and not on the left.
pub fn corners(plan: &StageLayout) -> (Rect, Rect) {
    let (left, right) = (corner(plan), right_corner(plan));
    let (deep_left, deep_right) = (depth(plan, left, 0.0), depth(plan, right, 0.0));
    if deep_right < LONG * LINE && deep_left >= deep_right + 2.0 * LINE { (right, left) } else { (left, right) }
}

/// How far down sentences in that corner may go: over wires, to the first machine. Where that leaves less than `least`, and
/// somebody still wants to read them, to the nodes.
pub fn depth(plan: &StageLayout, corner: Rect, least: f64) -> f64 {
    let boxes = plan.places.iter().map(|place| place.rect).chain(plan.hub);
    let below = boxes.filter(|rect| rect.right() > corner.x && rect.x < corner.right());
    let nodes = plan.places.iter().filter(|place| matches!(place.part, Part::Data(_))).map(|place| place.rect);
    let room =
        |tops: &mut dyn Iterator<Item = Rect>| tops.map(|rect| rect.y).fold(plan.height, f64::min) - GAP - corner.y;
    Some(room(&mut { below })).filter(|room| *room >= least).unwrap_or_else(|| room(&mut { nodes }))
}

/// The largest such box on the side from which `x` is measured.
fn free(plan: &StageLayout, x: impl Fn(f64) -> f64) -> Rect {
    let boxes = plan.places.iter().map(|place| place.rect).chain(plan.hub);
    let boxes = boxes.flat_map(|rect| [(x(rect.x), rect.y), (x(rect.right()), rect.y)]);
    let wires = plan.links.iter().flat_map(|link| (0..=40).map(|step| link.path.at(f64::from(step) / 40.0).0));
    let drawn: Vec<(f64, f64)> = boxes.chain(wires.map(|point| (x(point.x), point.y))).collect();
    let of = |w: f64| {
        let under = drawn.iter().filter(|(x, _)| *x < EDGE.0 + w + GAP).map(|(_, y)| *y);
        let bottom = under.fold(plan.height, f64::min) - GAP;
        Rect { x: EDGE.0, y: EDGE.1, w, h: (bottom - EDGE.1).max(0.0) }
    };
    let widths = (18..=30).map(|tens| of(f64::from(tens) * 10.0));
    widths.max_by(|a, b| (a.w * a.h).total_cmp(&(b.w * b.h))).unwrap_or_default()
}

/// How a text begins in a box, how many lines there are for that, and whether it is all of it. If not, it ends with a
/// sentence where one fits, and there is room left for the button that leads to the rest.
pub fn beginning(text: &str, room: Rect) -> (&str, u32, bool) {
    // No line is quite full: words stay whole, and so does punctuation.
    let needed = |text: &str| {
        let width: f64 = text.chars().map(|letter| if letter < '\u{2e80}' { LETTER } else { HAN }).sum();
        (width / (room.w - 14.0).max(LETTER)).ceil()
    };
    if needed(text) * LINE <= room.h {
        return (text, needed(text) as u32 + 1, true);
    }
    let lines = ((room.h - BUTTON) / LINE).floor();
    if lines < 2.0 {
        return ("", 0, false);
    }
    let ends = text.match_indices([' ', '。']).map(|(at, end)| if end == " " { at } else { at + end.len() });
    let sentences = ends.map(|end| &text[..end]).filter(|said| said.ends_with(['.', '。']));
    let whole = sentences.take_while(|said| needed(said) <= lines).last();
    (whole.unwrap_or(text), lines as u32, false)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, presets};
    use ha_lab_systems::ha::Layout;

    use super::*;
    use crate::{Point, RouterKind};

    #[test]
    fn the_story_lies_on_nothing() {
        for preset in presets() {
            let scenario = parse(preset.json).unwrap();
            let player = ha_lab_engine::player::Player::new(scenario);
            let config = player.world().config();
            let plan = StageLayout::new(&config.layout, RouterKind::from(&config.router), 896.0, 474.0);
            let room = corner(&plan);
            let boxes = plan.places.iter().map(|place| place.rect).chain(plan.hub);
            assert!(boxes.clone().all(|rect| !rect.overlaps(room)), "{}: {room:?}", preset.name);
            let inside = |at: Point| at.x < room.right() && at.y < room.bottom();
            for link in &plan.links {
                let on_it = (0..=200).map(|step| link.path.at(f64::from(step) / 200.0).0).find(|at| inside(*at));
                assert_eq!(on_it, None, "{}: {} in {room:?}", preset.name, link.name);
            }
            let other = right_corner(&plan);
            assert!(plan.places.iter().all(|place| !place.rect.overlaps(other)), "{}: {other:?}", preset.name);
            let deep = Rect { h: depth(&plan, other, 0.0), ..other };
            let is_clear = plan.places.iter().all(|place| !place.rect.overlaps(deep));
            assert!(deep.h >= other.h && (is_clear || other.h < LINE), "{}: {deep:?}", preset.name);
            // The beginning of every story can be read there.
            for text in [&player.scenario().story.en, &player.scenario().story.zh] {
                let (said, lines, is_whole) = beginning(text, room);
                // Beside four sites there is room for the button only.
                let sites = config.layout.clients.len();
                assert!(lines >= 3 || sites == 4, "{}: {lines} lines in {room:?}", preset.name);
                assert!(!is_whole || said == text);
            }
        }
    }

    #[test]
    fn the_explanation_makes_way_for_a_name_server() {
        let is_on_the_right = |name| {
            let player =
                ha_lab_engine::player::Player::new(parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap());
            let config = player.world().config();
            let (story, explanation) =
                corners(&StageLayout::new(&config.layout, RouterKind::from(&config.router), 896.0, 474.0));
            explanation.x > story.x
        };
        assert!(is_on_the_right("crash") && !is_on_the_right("dns-long-ttl"));
    }

    #[test]
    fn what_does_not_fit_leaves_room_for_the_button() {
        let layout = Layout::new(3, false, 0, false, false, false, 2);
        let room = corner(&StageLayout::new(&layout, RouterKind::Address, 896.0, 474.0));
        assert_eq!(beginning("Short.", room), ("Short.", 2, true));
        let long = "A long story. ".repeat(200);
        let (said, lines, whole) = beginning(&long, room);
        assert!(!whole && said.ends_with("story.") && f64::from(lines) * LINE + BUTTON <= room.h);
    }
}
