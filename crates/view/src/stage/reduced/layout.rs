//! Places the rows of a reduced stage. The sides of a partition, or else the zones, divide them into columns.

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::Layout;

use super::plan::{Plan, Row};
use crate::drawing::geometry::Rect;
use crate::families::cluster::manager::Shape;
use crate::stage::Subset;
use crate::stage::layout::{Area, AreaKind, Density, Placement, StageLayout, StageOptions, arc_depth};

const MARGIN: f64 = 6.0;
const CARD_GAP: f64 = 8.0;
const COLUMN_GAP: f64 = 18.0;

/// The least and the most space between two lines of cards.
const LINE_GAP: (f64, f64) = (24.0, 64.0);

/// What a link's label needs besides: between two lines, and between two cards of a line.
const FOR_LABELS: (f64, f64) = (20.0, 50.0);

/// The space above the first line, which has an area's heading, and below the last, where links and tags hang.
const ENDS: (f64, f64) = (28.0, 30.0);

/// The width from which the stage is enlarged, and its scale then.
const WIDE: (f64, f64) = (560.0, 1.25);

/// The width of a manager's box without servers.
const BOX_WIDTH: f64 = 330.0;

/// The least scale, which only a large system in a small frame needs.
const LEAST_SCALE: f64 = 0.3;

/// A column: its area if it has one, and its machines.
type Column = (Option<AreaKind>, Vec<MachineId>);

/// Returns the layout, and the largest scale at which it fits. A height of zero means any height.
pub(crate) fn fit(
    layout: &Layout,
    plan: &Plan,
    options: &StageOptions,
    [sides, zones]: [&[Vec<MachineId>]; 2],
    (width, height): (f64, f64),
) -> (StageLayout, f64) {
    let visible: Vec<MachineId> = plan.rows.iter().flat_map(|row| row.machines.clone()).collect();
    let columns_of = |groups: &[Vec<MachineId>], kind: fn(usize) -> AreaKind| -> Vec<Column> {
        let within = |group: &Vec<MachineId>| {
            group.iter().copied().filter(|machine| visible.contains(machine)).collect::<Vec<_>>()
        };
        groups
            .iter()
            .map(within)
            .enumerate()
            .filter(|(_, group)| !group.is_empty())
            .map(|(index, group)| (Some(kind(index)), group))
            .collect()
    };
    let columns = Some(columns_of(sides, AreaKind::Side))
        .filter(|sides| sides.len() > 1)
        .unwrap_or_else(|| columns_of(zones, AreaKind::Zone));
    // Minimal cards get the manager's box only in place of its servers.
    let manager = options.manager.as_ref().filter(|own| own.has_rows() && !(plan.is_minimal && own.has_servers));
    let is_small = plan.rows.len() + usize::from(manager.is_some()) <= 3 && plan.is_minimal;
    let mut scale = if width >= WIDE.0 && is_small { WIDE.1 } else { 1.0 };
    loop {
        let strip = manager.map(|own| {
            let most = if own.has_servers { Shape::STRIP_WIDTHS.1 } else { BOX_WIDTH };
            own.shape((width / scale - 8.0).min(most), false, Vec::new())
        });
        let below = strip.as_ref().map_or(0.0, |strip| strip.heights()[0] + MARGIN);
        let mut stage = place(layout, plan, &options.subset, columns.clone(), (width / scale, height / scale - below));
        let top = stage.places.iter().map(|place| place.rect.bottom() + ENDS.1).fold(MARGIN, f64::max);
        stage.manager = strip.map(|strip| Box::new(strip.at((stage.width - strip.width) / 2.0, top, below - MARGIN)));
        (stage.height, stage.least_height) = (stage.height + below, stage.least_height + below);
        let is_cramped = stage.places.iter().any(|place| place.rect.w < 80.0);
        if scale <= LEAST_SCALE || !is_cramped && (height <= 0.0 || stage.least_height * scale <= height + 0.5) {
            super::links::join(&mut stage, layout, &plan.rows);
            return (stage, scale);
        }
        scale -= 0.05;
    }
}

/// Breaks a row into lines of at most `most` cards. A ring has one card at its top, and pairs below it.
fn lines(machines: &[MachineId], most: usize, is_ring: bool) -> Vec<Vec<MachineId>> {
    let (top, rest) = machines.split_at(usize::from(is_ring && most > 1 && machines.len() % 2 == 1));
    let count = if is_ring { most.min(2) } else { rest.len().div_ceil(rest.len().div_ceil(most).max(1)) };
    top.chunks(1).chain(rest.chunks(count.max(1))).map(<[_]>::to_vec).collect()
}

/// Returns the rows as they are placed. A cache above the database would seem to call it, so they share a row.
fn placed_rows(rows: &[Row]) -> Vec<Row> {
    let merged = |rows: &[Row]| Row {
        machines: rows.iter().flat_map(|row| row.machines.clone()).collect(),
        are_peers: rows.iter().all(|row| row.are_peers),
        ..rows[0]
    };
    rows.chunk_by(|row, next| row.is_beside && next.is_on_path).map(merged).collect()
}

fn place(
    layout: &Layout,
    plan: &Plan,
    subset: &Subset,
    mut columns: Vec<Column>,
    (width, height): (f64, f64),
) -> StageLayout {
    let (rows, (more_gap, more_step)) =
        (placed_rows(&plan.rows), if subset.has_labels { FOR_LABELS } else { (0.0, 0.0) });
    let is_outside = |machine: &MachineId| columns.iter().all(|(_, machines)| !machines.contains(machine));
    // The first rows span all columns if they are in none, like the clients above the zones.
    let spanning = rows.iter().take_while(|row| row.machines.iter().all(is_outside)).count();
    let others: Vec<MachineId> =
        rows[spanning..].iter().flat_map(|row| row.machines.clone()).filter(is_outside).collect();
    columns.extend((!others.is_empty()).then_some((None, others)));
    let pitch = (width - 2.0 * MARGIN + COLUMN_GAP) / columns.len().max(1) as f64;
    let (least_width, card_height) = plan.card;
    let card_width = (plan.name_width * 12.0 + 36.0).max(least_width).min(pitch - COLUMN_GAP - 2.0 * MARGIN);

    // Each card with its line, the x of its middle, and its width.
    let (mut cards, mut count, mut first_in_areas) = (Vec::new(), 0, 0);
    for (index, row) in rows.iter().enumerate() {
        let (first, whole) = (count, [(None, row.machines.clone())]);
        let (cells, room) =
            if index < spanning { (&whole[..], width - 2.0 * MARGIN) } else { (&columns[..], pitch - COLUMN_GAP) };
        for (column, (_, members)) in cells.iter().enumerate() {
            let own: Vec<MachineId> =
                row.machines.iter().copied().filter(|machine| members.contains(machine)).collect();
            let is_ring = row.are_peers && layout.members.is_empty() && rows.len() <= 2 && (3..=5).contains(&own.len());
            for (line, machines) in
                lines(&own, ((room / (card_width + CARD_GAP)) as usize).max(1), is_ring).iter().enumerate()
            {
                let share = room / machines.len() as f64;
                let w = if plan.is_minimal { card_width } else { (share - 2.0 * CARD_GAP).min(170.0).max(card_width) };
                let step = if is_ring && line == 1 && own.len() != 4 {
                    (room - w - 2.0 * MARGIN).min(2.0 * w + 70.0 + 2.0 * more_step)
                } else {
                    share.min(w + 60.0 + more_step)
                };
                let left = MARGIN + column as f64 * pitch + (room - step * (machines.len() - 1) as f64) / 2.0;
                cards.extend(
                    machines
                        .iter()
                        .enumerate()
                        .map(|(place, machine)| (*machine, first + line, left + place as f64 * step, w)),
                );
                count = count.max(first + line + 1);
            }
        }
        first_in_areas = if index < spanning { count } else { first_in_areas };
    }

    // The arcs between the peers of the last row hang below it.
    let peers = plan
        .rows
        .last()
        .filter(|row| row.are_peers)
        .map_or(0, |_| cards.iter().filter(|card| card.1 + 1 == count).count());
    let below = if peers > 2 { ENDS.1.max(arc_depth(peers - 1) + 4.0 + more_gap) } else { ENDS.1 };
    let (gaps, fixed) = (count.saturating_sub(1) as f64, ENDS.0 + below + count as f64 * card_height);
    let least_height = fixed + gaps * (LINE_GAP.0 + more_gap);
    let height = if height > 0.0 { height.max(least_height) } else { least_height + gaps * 8.0 };
    let gap = ((height - fixed) / gaps.max(1.0)).min(LINE_GAP.1);
    let y = |line: usize| (height - fixed - gaps * gap) / 2.0 + ENDS.0 + line as f64 * (card_height + gap);
    let card = |(machine, line, x, w): (MachineId, usize, f64, f64)| Placement {
        machine,
        part: layout.part(machine),
        rect: Rect { x: x - w / 2.0, y: y(line), w, h: card_height },
    };
    let area = |(column, (kind, machines)): (usize, Column)| {
        let top = y(first_in_areas) - LINE_GAP.0;
        let rect = Rect {
            x: MARGIN + column as f64 * pitch,
            y: top,
            w: pitch - COLUMN_GAP,
            h: y(count) - gap + LINE_GAP.0 - top,
        };
        Some(Area { kind: kind?, rect, machines })
    };
    StageLayout {
        least_height,
        places: cards.into_iter().map(card).collect(),
        areas: columns.into_iter().enumerate().filter_map(area).collect(),
        reduced: Some(Box::new(plan.reduced.clone())),
        ..StageLayout::empty(width, height, Density::Compact, subset)
    }
}
