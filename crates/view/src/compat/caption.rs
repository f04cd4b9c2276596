//! Places the scenario's description and the explanation in the free corners of the stage. The page has its caption above the
//! stage instead.

use ha_lab_systems::ha::Part;

use crate::drawing::geometry::Rect;
use crate::stage::layout::StageLayout;

/// The line height of a caption.
pub const LINE: f64 = 18.0;
/// The number of lines in a long explanation, including its heading.
const LONG_TEXT_LINES: f64 = 9.0;
/// The height of the button below a truncated caption.
pub const BUTTON: f64 = 28.0;
/// The gap between a caption and the drawing. It leaves space for half a link handle, or a message beside its wire.
const GAP: f64 = 16.0;
/// The horizontal and vertical margin of the stage.
const MARGIN: (f64, f64) = (16.0, 8.0);
/// The average width of a Latin letter in the widest system font, and the width of a Han character.
const LATIN_WIDTH: f64 = 7.2;
const HAN_WIDTH: f64 = 12.5;

/// Returns the largest box in the top left corner that contains no machine or wire. It is at most 300 pixels wide.
pub fn corner(stage: &StageLayout) -> Rect {
    free_box(stage, |x| x)
}

/// Like [`corner`], for the top right corner.
pub fn right_corner(stage: &StageLayout) -> Rect {
    let area = free_box(stage, |x| stage.width - x);
    Rect { x: stage.width - area.right(), ..area }
}

/// Returns the boxes for the description and the explanation. The explanation is longer, and goes on the right unless a
/// machine leaves it too little height there and the left has more.
pub fn corners(stage: &StageLayout) -> (Rect, Rect) {
    let (left, right) = (corner(stage), right_corner(stage));
    let (left_depth, right_depth) = (depth(stage, left, 0.0), depth(stage, right, 0.0));
    if right_depth < LONG_TEXT_LINES * LINE && left_depth >= right_depth + 2.0 * LINE {
        (right, left)
    } else {
        (left, right)
    }
}

/// Returns the height available to text in `corner`. Text may cover wires, but stops at the first machine. If that
/// leaves less than `min_height`, it may extend down to the data nodes.
pub fn depth(stage: &StageLayout, corner: Rect, min_height: f64) -> f64 {
    let boxes = stage.places.iter().map(|placement| placement.rect).chain(stage.hub);
    let below = boxes.filter(|rect| rect.right() > corner.x && rect.x < corner.right());
    let nodes =
        stage.places.iter().filter(|placement| matches!(placement.part, Part::Data(_))).map(|placement| placement.rect);
    let area =
        |tops: &mut dyn Iterator<Item = Rect>| tops.map(|rect| rect.y).fold(stage.height, f64::min) - GAP - corner.y;
    Some(area(&mut { below })).filter(|area| *area >= min_height).unwrap_or_else(|| area(&mut { nodes }))
}

/// Returns the largest free box in the top corner from which `x` is measured.
fn free_box(stage: &StageLayout, x: impl Fn(f64) -> f64) -> Rect {
    let boxes = stage.places.iter().map(|placement| placement.rect).chain(stage.hub);
    let boxes = boxes.flat_map(|rect| [(x(rect.x), rect.y), (x(rect.right()), rect.y)]);
    let wires = stage.links.iter().flat_map(|link| (0..=40).map(|step| link.path.at(f64::from(step) / 40.0).0));
    let drawn: Vec<(f64, f64)> = boxes.chain(wires.map(|point| (x(point.x), point.y))).collect();
    let box_of_width = |w: f64| {
        let under = drawn.iter().filter(|(x, _)| *x < MARGIN.0 + w + GAP).map(|(_, y)| *y);
        let bottom = under.fold(stage.height, f64::min) - GAP;
        Rect { x: MARGIN.0, y: MARGIN.1, w, h: (bottom - MARGIN.1).max(0.0) }
    };
    let widths = (18..=30).map(|tens| box_of_width(f64::from(tens) * 10.0));
    widths.max_by(|a, b| (a.w * a.h).total_cmp(&(b.w * b.h))).unwrap_or_default()
}

/// Fits a text into a box. Returns the text to show, the number of lines, and whether the text is complete. A truncated
/// text ends after a sentence if possible, and leaves space for the button that shows the rest.
pub fn beginning(text: &str, area: Rect) -> (&str, u32, bool) {
    // Lines break between words, so they are never quite full.
    let needed = |text: &str| {
        let width: f64 = text.chars().map(|letter| if letter < '\u{2e80}' { LATIN_WIDTH } else { HAN_WIDTH }).sum();
        (width / (area.w - 14.0).max(LATIN_WIDTH)).ceil()
    };
    if needed(text) * LINE <= area.h {
        return (text, needed(text) as u32 + 1, true);
    }
    let lines = ((area.h - BUTTON) / LINE).floor();
    if lines < 2.0 {
        return ("", 0, false);
    }
    let ends = text.match_indices([' ', '。']).map(|(at, end)| if end == " " { at } else { at + end.len() });
    let sentences = ends.map(|end| &text[..end]).filter(|shown| shown.ends_with(['.', '。']));
    let complete = sentences.take_while(|shown| needed(shown) <= lines).last();
    (complete.unwrap_or(text), lines as u32, false)
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::{parse, presets};
    use ha_lab_systems::ha::Layout;

    use super::*;
    use crate::drawing::geometry::Point;
    use crate::stage::layout::RouterKind;

    #[test]
    fn captions_cover_no_machine_or_wire() {
        for preset in presets() {
            let scenario = parse(preset.json).unwrap();
            // The stage of a service has headings in its corners.
            if scenario.is_service() {
                continue;
            }
            let player = ha_lab_engine::player::Player::new(scenario);
            let config = player.world().config();
            let stage = StageLayout::new(&config.layout, RouterKind::from(&config.router), 896.0, 474.0);
            let area = corner(&stage);
            let boxes = stage.places.iter().map(|placement| placement.rect).chain(stage.hub);
            assert!(boxes.clone().all(|rect| !rect.overlaps(area)), "{}: {area:?}", preset.name);
            let inside = |at: Point| at.x < area.right() && at.y < area.bottom();
            for link in &stage.links {
                let covered = (0..=200).map(|step| link.path.at(f64::from(step) / 200.0).0).find(|at| inside(*at));
                assert_eq!(covered, None, "{}: {} in {area:?}", preset.name, link.name);
            }
            let other = right_corner(&stage);
            assert!(stage.places.iter().all(|placement| !placement.rect.overlaps(other)), "{}: {other:?}", preset.name);
            let deep = Rect { h: depth(&stage, other, 0.0), ..other };
            let is_clear = stage.places.iter().all(|placement| !placement.rect.overlaps(deep));
            assert!(deep.h >= other.h && (is_clear || other.h < LINE), "{}: {deep:?}", preset.name);
            // The start of every description must fit.
            for text in [&player.scenario().story.en, &player.scenario().story.zh] {
                let (shown, lines, is_whole) = beginning(text, area);
                // Four client groups leave space only for the button.
                let client_groups = config.layout.clients.len();
                assert!(lines >= 2 || client_groups == 4, "{}: {lines} lines in {area:?}", preset.name);
                assert!(!is_whole || shown == text);
            }
        }
    }

    #[test]
    fn the_explanation_avoids_the_dns_server() {
        let is_on_the_right = |name| {
            let player =
                ha_lab_engine::player::Player::new(parse(ha_lab_engine::scenario::preset(name).unwrap().json).unwrap());
            let config = player.world().config();
            let (description, explanation) =
                corners(&StageLayout::new(&config.layout, RouterKind::from(&config.router), 896.0, 474.0));
            explanation.x > description.x
        };
        assert!(is_on_the_right("crash") && !is_on_the_right("dns-long-ttl"));
    }

    #[test]
    fn a_truncated_caption_leaves_space_for_the_button() {
        let layout = Layout::new(3, false, 0, false, false, false, 2);
        let area = corner(&StageLayout::new(&layout, RouterKind::Address, 896.0, 474.0));
        assert_eq!(beginning("Short.", area), ("Short.", 2, true));
        let long = "A long story. ".repeat(200);
        let (shown, lines, complete) = beginning(&long, area);
        assert!(!complete && shown.ends_with("story.") && f64::from(lines) * LINE + BUTTON <= area.h);
    }
}
