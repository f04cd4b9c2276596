//! The layout of a block diagram. Wires run from left to right, through serial blocks and along parallel branches.
//!
//! Parts never overlap, a frame encloses its children, and everything is within the bounds.

use ha_lab_theory::blocks::{Block, BlockPath, Kind};

use crate::drawing::geometry::Rect;

/// The width and height of a part.
const PART_SIZE: (f64, f64) = (128.0, 56.0);
/// The gap between serial blocks.
const GAP_X: f64 = 20.0;
/// The gap between parallel branches. It holds the badge of the weakest block.
const GAP_Y: f64 = 18.0;
/// The space left of the branches, where the wire splits.
const SPLIT_WIDTH: f64 = 22.0;
/// The space right of the branches, where the wires join and the "2/3" label is.
const JOIN_WIDTH: f64 = 48.0;
/// The padding inside a frame.
const FRAME_PADDING: f64 = 12.0;
/// The height of a frame's title.
const TITLE_HEIGHT: f64 = 24.0;
/// The margin around the diagram.
const MARGIN: f64 = 14.0;
/// The length of the wire at each end of the diagram.
const LEAD_LENGTH: f64 = 24.0;

/// The geometry of a block diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct DiagramLayout {
    /// The total width.
    pub width: f64,
    /// The total height.
    pub height: f64,
    /// Frames and boxes, from back to front.
    pub shapes: Vec<Shape>,
    /// The wires, as polylines of horizontal and vertical segments.
    pub wires: Vec<Vec<(f64, f64)>>,
    /// The "k/n" label of each parallel group: position, k and n.
    pub marks: Vec<((f64, f64), usize, usize)>,
    /// The two terminals.
    pub ends: [(f64, f64); 2],
}

/// The box of a part, or the frame of a group.
#[derive(Clone, Debug, PartialEq)]
pub struct Shape {
    /// The path to the block.
    pub spot: BlockPath,
    /// The bounds.
    pub rect: Rect,
    /// Whether the block is a group.
    pub is_frame: bool,
}

/// The direction of an arrow key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Left.
    Left,
    /// Right.
    Right,
    /// Up, or out of a frame.
    Up,
    /// Down, or into a frame.
    Down,
}

/// The size of a block, and the offset from its top at which the wire enters.
struct Extent {
    width: f64,
    height: f64,
    axis: f64,
}

fn extent(block: &Block, outermost: bool) -> Extent {
    let children: Vec<_> = block.blocks().iter().map(|block| extent(block, false)).collect();
    let mut total = match &block.kind {
        Kind::Series(_) if !children.is_empty() => {
            let axis = children.iter().map(|child| child.axis).fold(0.0, f64::max);
            let below = children.iter().map(|child| child.height - child.axis).fold(0.0, f64::max);
            let width = children.iter().map(|child| child.width + GAP_X).sum::<f64>() - GAP_X;
            Extent { width, height: axis + below, axis }
        }
        Kind::Parallel { .. } if !children.is_empty() => {
            let width = SPLIT_WIDTH + JOIN_WIDTH + children.iter().map(|child| child.width).fold(0.0, f64::max);
            let height = children.iter().map(|child| child.height + GAP_Y).sum::<f64>() - GAP_Y;
            let last = &children[children.len() - 1];
            Extent { width, height, axis: f64::midpoint(children[0].axis, height - last.height + last.axis) }
        }
        _ => Extent { width: PART_SIZE.0, height: PART_SIZE.1, axis: PART_SIZE.1 / 2.0 },
    };
    if block.is_group() && !outermost {
        total.width += 2.0 * FRAME_PADDING;
        total.height += TITLE_HEIGHT + FRAME_PADDING;
        total.axis += TITLE_HEIGHT;
    }
    total
}

impl DiagramLayout {
    /// Lays out a diagram.
    pub fn of(root: &Block) -> Self {
        let size = extent(root, true);
        let mut layout = Self {
            width: size.width + 2.0 * (MARGIN + LEAD_LENGTH),
            height: size.height + 2.0 * MARGIN,
            shapes: Vec::new(),
            wires: Vec::new(),
            marks: Vec::new(),
            ends: [(0.0, 0.0); 2],
        };
        let axis = MARGIN + size.axis;
        let (from, to) = (MARGIN + LEAD_LENGTH, MARGIN + LEAD_LENGTH + size.width);
        layout.ends = [(MARGIN, axis), (to + LEAD_LENGTH, axis)];
        if root.blocks().is_empty() && root.is_group() {
            layout.wires.push(vec![(MARGIN, axis), (to + LEAD_LENGTH, axis)]);
            return layout;
        }
        layout.wires.push(vec![(MARGIN, axis), (from, axis)]);
        layout.wires.push(vec![(to, axis), (to + LEAD_LENGTH, axis)]);
        layout.place(root, &mut Vec::new(), (from, axis));
        layout
    }

    /// Lays out a block whose wire enters at `(x, axis)`. Returns the x at which the wire leaves.
    fn place(&mut self, block: &Block, path: &mut BlockPath, (x, axis): (f64, f64)) -> f64 {
        let outermost = path.is_empty();
        let size = extent(block, outermost);
        let framed = block.is_group() && !outermost;
        if framed || !block.is_group() {
            let rect = Rect { x, y: axis - size.axis, w: size.width, h: size.height };
            self.shapes.push(Shape { spot: path.clone(), rect, is_frame: framed });
        }
        let pad = if framed { FRAME_PADDING } else { 0.0 };
        let (start, end) = (x + pad, x + size.width - pad);
        if framed {
            self.wires.push(vec![(x, axis), (start, axis)]);
            self.wires.push(vec![(end, axis), (x + size.width, axis)]);
        }
        match &block.kind {
            Kind::Series(blocks) => {
                let mut at = start;
                for (index, child) in blocks.iter().enumerate() {
                    path.push(index);
                    let exit_x = self.place(child, path, (at, axis));
                    path.pop();
                    at = exit_x + GAP_X;
                    if index + 1 < blocks.len() {
                        self.wires.push(vec![(exit_x, axis), (at, axis)]);
                    }
                }
            }
            Kind::Parallel { needed, blocks } => {
                let mut y = axis - size.axis + if framed { TITLE_HEIGHT } else { 0.0 };
                let join = end - JOIN_WIDTH + SPLIT_WIDTH;
                for (index, child) in blocks.iter().enumerate() {
                    let branch = extent(child, false);
                    // Center each branch between the split and the join.
                    let free = end - JOIN_WIDTH - (start + SPLIT_WIDTH);
                    let from = start + SPLIT_WIDTH + (free - branch.width) / 2.0;
                    let branch_axis = y + branch.axis;
                    path.push(index);
                    let exit_x = self.place(child, path, (from, branch_axis));
                    path.pop();
                    let split_x = start + SPLIT_WIDTH / 2.0;
                    self.wires.push(vec![(start, axis), (split_x, axis), (split_x, branch_axis), (from, branch_axis)]);
                    self.wires.push(vec![
                        (exit_x, branch_axis),
                        (join - SPLIT_WIDTH / 2.0, branch_axis),
                        (join - SPLIT_WIDTH / 2.0, axis),
                        (end, axis),
                    ]);
                    y += branch.height + GAP_Y;
                }
                self.marks.push((
                    (end - (JOIN_WIDTH - SPLIT_WIDTH / 2.0) / 2.0 + 2.0, axis),
                    *needed as usize,
                    blocks.len(),
                ));
            }
            _ => {}
        }
        x + size.width
    }

    /// Returns the shape of a block.
    pub fn shape(&self, path: &[usize]) -> Option<&Shape> {
        self.shapes.iter().find(|shape| shape.spot == path)
    }

    /// Returns the block that an arrow key selects.
    pub(crate) fn towards(&self, from: &[usize], direction: Direction) -> Option<BlockPath> {
        let Some(current) = self.shape(from) else { return self.shapes.first().map(|shape| shape.spot.clone()) };
        let inside = |outer: &[usize], inner: &[usize]| inner.len() > outer.len() && inner.starts_with(outer);
        if direction == Direction::Down && current.is_frame {
            return self.shapes.iter().find(|shape| inside(from, &shape.spot)).map(|shape| shape.spot.clone());
        }
        let middle = |rect: Rect| (rect.x + rect.w / 2.0, rect.y + rect.h / 2.0);
        let (x, y) = middle(current.rect);
        let distance = |other: &Shape| -> Option<f64> {
            let (to_x, to_y) = middle(other.rect);
            let (along, aside) = match direction {
                Direction::Left => (current.rect.x - other.rect.right(), (to_y - y).abs()),
                Direction::Right => (other.rect.x - current.rect.right(), (to_y - y).abs()),
                Direction::Up => (current.rect.y - other.rect.bottom(), (to_x - x).abs()),
                Direction::Down => (other.rect.y - current.rect.bottom(), (to_x - x).abs()),
            };
            let limit =
                if matches!(direction, Direction::Up | Direction::Down) { current.rect.w } else { f64::INFINITY };
            (along >= 0.0 && aside <= limit).then_some(along + 2.0 * aside)
        };
        let parts = self.shapes.iter().filter(|shape| !shape.is_frame && !inside(from, &shape.spot));
        let near = parts.filter_map(|shape| distance(shape).map(|distance| (distance, shape)));
        let nearest = near.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, shape)| shape.spot.clone());
        match (direction, nearest) {
            // Select the enclosing frame if no block inside it is above this one.
            (Direction::Up, nearest) => {
                let outer = &from[..from.len().saturating_sub(1)];
                let within = nearest.filter(|path| outer.is_empty() || inside(outer, path));
                within.or_else(|| self.shape(outer).map(|shape| shape.spot.clone()))
            }
            (_, nearest) => nearest,
        }
    }
}

fn char_width(letter: char) -> usize {
    if u32::from(letter) >= 0x2e80 { 2 } else { 1 }
}

/// Returns the width of a text in Latin letters. A Chinese character counts as two.
pub fn letters_of(text: &str) -> usize {
    text.chars().map(char_width).sum()
}

/// Truncates a text to the width of `letters` Latin letters, with an ellipsis.
pub fn fit(text: &str, letters: usize) -> String {
    if letters_of(text) <= letters {
        return text.to_owned();
    }
    let mut remaining = letters.saturating_sub(1);
    let mut prefix = String::new();
    for letter in text.chars() {
        let Some(left) = remaining.checked_sub(char_width(letter)) else { break };
        remaining = left;
        prefix.push(letter);
    }
    format!("{}…", prefix.trim_end())
}

#[cfg(test)]
mod tests {
    use ha_lab_text::Lang;

    use super::*;
    use crate::calculator::blocks::example;

    fn zones() -> Block {
        let row = Block::series("zone", vec![example(Lang::En).blocks()[1].clone(), Block::part("db", 100.0, 1.0)]);
        Block::series(
            "",
            vec![Block::part("dns", 100.0, 1.0), Block::parallel("zones", 1, vec![row.clone(), row.clone(), row])],
        )
    }

    fn overlap(a: Rect, b: Rect) -> bool {
        a.x < b.right() && b.x < a.right() && a.y < b.bottom() && b.y < a.bottom()
    }

    #[test]
    fn shapes_do_not_overlap_and_frames_enclose_their_children() {
        for root in [example(Lang::En), zones(), Block::part("alone", 1.0, 1.0), Block::series("", vec![])] {
            let layout = DiagramLayout::of(&root);
            let page = Rect { x: 0.0, y: 0.0, w: layout.width, h: layout.height };
            for shape in &layout.shapes {
                let rect = shape.rect;
                assert!(
                    rect.x >= 0.0 && rect.y >= 0.0 && rect.right() <= page.w && rect.bottom() <= page.h,
                    "{shape:?}"
                );
                for other in layout.shapes.iter().filter(|other| other.spot != shape.spot) {
                    let within = other.spot.starts_with(&shape.spot);
                    let outside = other.rect.x < rect.x
                        || other.rect.right() > rect.right()
                        || other.rect.bottom() > rect.bottom();
                    assert!(!within || !outside, "{other:?} sticks out of {shape:?}");
                    let apart = within || shape.spot.starts_with(&other.spot) || !overlap(rect, other.rect);
                    assert!(apart, "{shape:?} and {other:?}");
                }
            }
            let points = layout.wires.iter().flatten();
            assert!(points.into_iter().all(|(x, y)| *x >= 0.0 && *y >= 0.0 && *x <= page.w && *y <= page.h));
            for wire in &layout.wires {
                let straight = wire
                    .windows(2)
                    .all(|pair| (pair[0].0 - pair[1].0).abs() < 0.01 || (pair[0].1 - pair[1].1).abs() < 0.01);
                assert!(straight, "{wire:?}");
            }
        }
    }

    #[test]
    fn every_parallel_group_has_a_label() {
        let layout = DiagramLayout::of(&example(Lang::En));
        let labels: Vec<_> = layout.marks.iter().map(|(_, needed, total)| (*needed, *total)).collect();
        assert_eq!(labels, [(1, 2), (2, 3)]);
    }

    #[test]
    fn the_arrow_keys_reach_every_block() {
        for root in [example(Lang::En), zones()] {
            let layout = DiagramLayout::of(&root);
            let mut reached = vec![layout.shapes[0].spot.clone()];
            let mut next = 0;
            while let Some(path) = reached.get(next).cloned() {
                for direction in [Direction::Left, Direction::Right, Direction::Up, Direction::Down] {
                    let neighbor = layout.towards(&path, direction);
                    reached.extend(neighbor.filter(|neighbor| !reached.contains(neighbor)));
                }
                next += 1;
            }
            for shape in &layout.shapes {
                assert!(reached.contains(&shape.spot), "{:?} cannot be reached", shape.spot);
            }
        }
        let layout = DiagramLayout::of(&example(Lang::En));
        assert_eq!(layout.towards(&[0], Direction::Down), Some(vec![0, 0]), "into the frame");
        assert_eq!(layout.towards(&[0, 0], Direction::Up), Some(vec![0]), "and out of it");
        assert_eq!(layout.towards(&[0, 0], Direction::Down), Some(vec![0, 1]));
        assert_eq!(layout.towards(&[0, 1], Direction::Right), Some(vec![1, 1]));
        assert_eq!(layout.towards(&[3], Direction::Right), None);
    }

    #[test]
    fn long_names_are_truncated() {
        assert_eq!(fit("Load balancer", 13), "Load balancer");
        assert_eq!(fit("Load balancer 1", 13), "Load balance…");
        assert_eq!(fit("负载均衡器一", 8), "负载均…");
    }
}
