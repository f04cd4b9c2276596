//! Edits to a block diagram, as pure functions from one diagram to the next.

use ha_lab_theory::blocks::{Block, BlockPath, Kind, KnownPart};
use ha_lab_theory::explore::{Architecture, Input, Inputs};
use ha_lab_theory::limits;
use ha_lab_theory::models::Single;

/// The kind of a leaf block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PartKind {
    /// A component with a known MTTF and MTTR.
    Part,
    /// A component with a known availability and MTTR.
    Known,
    /// A component with only a known availability, such as one from an SLA.
    Promised,
    /// One of the calculator's architectures.
    Built(Architecture),
}

/// An edit to the selected block.
#[derive(Clone, Debug, PartialEq)]
pub enum Edit {
    /// Adds a block with this name after it, in series.
    After(String),
    /// Adds a copy of it in parallel.
    Beside,
    /// Groups it with the next block.
    Group,
    /// Replaces a group with its children.
    Ungroup,
    /// Removes it.
    Remove,
    /// Swaps it with the previous block.
    Earlier,
    /// Swaps it with the next block.
    Later,
    /// Changes the kind of a leaf block.
    Become(PartKind),
    /// Makes a group serial (`true`) or parallel (`false`).
    AllNeeded(bool),
    /// Renames it.
    Rename(String),
}

/// The MTTF and MTTR of a new part, in hours.
const NEW_PART_HOURS: (f64, f64) = (1_000.0, 4.0);

/// Applies an edit to the block at `path`. Returns the new diagram and selection, or `None` if the edit doesn't apply.
pub fn apply(root: &Block, path: &[usize], edit: &Edit) -> Option<(Block, BlockPath)> {
    let mut root = root.clone();
    let Some((&index, parent_path)) = path.split_last() else {
        let Edit::After(name) = edit else { return None };
        let blocks = root.blocks_mut()?;
        blocks.push(Block::part(name, NEW_PART_HOURS.0, NEW_PART_HOURS.1));
        let last = blocks.len() - 1;
        return Some((root, vec![last]));
    };
    let at = |index: usize| -> BlockPath { parent_path.iter().copied().chain([index]).collect() };
    let selected = root.at(path)?.clone();
    let parent = root.at_mut(parent_path)?;
    let is_series = matches!(parent.kind, Kind::Series(_));
    let blocks = parent.blocks_mut()?;
    let mut selection = path.to_vec();
    match edit {
        Edit::After(name) => {
            let new = Block::part(name, NEW_PART_HOURS.0, NEW_PART_HOURS.1);
            if is_series {
                blocks.insert(index + 1, new);
                selection = at(index + 1);
            } else {
                blocks[index] = Block::series("", vec![selected, new]);
                selection.push(1);
            }
        }
        Edit::Beside => {
            let mut copy = selected.clone();
            copy.name = next_name(&selected.name);
            if is_series {
                blocks[index] = Block::parallel("", 1, vec![selected, copy]);
                selection.push(1);
            } else {
                blocks.insert(index + 1, copy);
                selection = at(index + 1);
            }
        }
        Edit::Group => {
            if index + 1 >= blocks.len() {
                return None;
            }
            let next = blocks.remove(index + 1);
            match (&mut blocks[index].kind, is_series) {
                (Kind::Series(inside), true) => inside.push(next),
                (_, true) => blocks[index] = Block::series("", vec![selected, next]),
                (_, false) => blocks[index] = Block::parallel("", 1, vec![selected, next]),
            }
        }
        Edit::Ungroup => {
            let can_flatten = is_series && matches!(selected.kind, Kind::Series(_)) || selected.blocks().len() == 1;
            if !selected.is_group() || !can_flatten {
                return None;
            }
            blocks.splice(index..=index, selected.blocks().iter().cloned());
        }
        Edit::Remove => {
            blocks.remove(index);
            selection = match blocks.len() {
                0 => parent_path.to_vec(),
                remaining => at(index.min(remaining - 1)),
            };
        }
        Edit::Earlier => {
            blocks.swap(index.checked_sub(1)?, index);
            selection = at(index - 1);
        }
        Edit::Later => {
            if index + 1 >= blocks.len() {
                return None;
            }
            blocks.swap(index, index + 1);
            selection = at(index + 1);
        }
        Edit::Become(part_kind) => {
            if selected.is_group() {
                return None;
            }
            blocks[index].kind = convert(&selected.kind, *part_kind);
        }
        Edit::AllNeeded(all) => {
            let inside = selected.blocks().to_vec();
            blocks[index].kind = match (all, &selected.kind) {
                (true, Kind::Parallel { .. }) => Kind::Series(inside),
                (false, Kind::Series(_)) => Kind::Parallel { needed: 1, blocks: inside },
                _ => return None,
            };
        }
        Edit::Rename(name) => blocks[index].name = name.chars().take(limits::NAME_CHARS).collect(),
    }
    normalize(&mut root, parent_path, &mut selection);
    Some((root, selection))
}

/// Normalizes a group after an edit: limits `needed` to its size, unwraps a single child, and removes an empty group.
/// The root is never unwrapped or removed.
fn normalize(root: &mut Block, parent_path: &[usize], selection: &mut BlockPath) {
    let Some(group) = root.at_mut(parent_path) else { return };
    let remaining = group.blocks().len();
    if let Kind::Parallel { needed, .. } = &mut group.kind {
        *needed = (*needed).clamp(1, remaining.max(1) as u32);
    }
    if parent_path.is_empty() || remaining > 1 {
        return;
    }
    if remaining == 1 {
        *group = group.blocks()[0].clone();
        if selection.len() > parent_path.len() {
            selection.remove(parent_path.len());
        }
    } else if let Some((&index, outer)) = parent_path.split_last() {
        if let Some(blocks) = root.at_mut(outer).and_then(Block::blocks_mut) {
            blocks.remove(index);
            *selection = outer.to_vec();
            if !blocks.is_empty() {
                selection.push(index.min(blocks.len() - 1));
            }
        }
        normalize(root, outer, selection);
    }
}

/// Converts a leaf block to another kind, keeping its MTTF and MTTR where possible.
fn convert(kind: &Kind, part_kind: PartKind) -> Kind {
    let times = match kind {
        Kind::Part(part) => part.clone(),
        Kind::Known(KnownPart { availability, mttr_hours }) => {
            let mttr_hours = if *mttr_hours > 0.0 { *mttr_hours } else { NEW_PART_HOURS.1 };
            let mttf_hours = mttr_hours * availability.up / availability.down;
            Single { mttf_hours: mttf_hours.clamp(limits::HOURS.0, limits::HOURS.1), mttr_hours }
        }
        Kind::Built(inputs) => Single { mttf_hours: inputs.hours(Input::Mttf), mttr_hours: inputs.hours(Input::Mttr) },
        Kind::Series(_) | Kind::Parallel { .. } => return kind.clone(),
    };
    // Reuse a typed availability, because converting it to times and back would lose digits.
    let availability = if let Kind::Known(known) = kind { known.availability } else { times.availability() };
    match part_kind {
        PartKind::Part => Kind::Part(times),
        PartKind::Known => Kind::Known(KnownPart { availability, mttr_hours: times.mttr_hours }),
        PartKind::Promised => Kind::Known(KnownPart { availability, mttr_hours: 0.0 }),
        PartKind::Built(architecture) => {
            let mut inputs = match kind {
                Kind::Built(inputs) => (**inputs).clone(),
                _ => Inputs::of(architecture),
            };
            inputs.architecture = architecture;
            inputs.set(Input::Mttf, times.mttf_hours * 3_600.0);
            inputs.set(Input::Mttr, times.mttr_hours * 3_600.0);
            // The previous architecture's inputs may be invalid for this one, for example k > n.
            let fits = inputs.answer().is_ok();
            Kind::Built(Box::new(if fits { inputs } else { Inputs::of(architecture) }))
        }
    }
}

/// Returns the name for a copy: "App 2" for both "App 1" and "App".
fn next_name(name: &str) -> String {
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
    let next = match name[stem.len()..].parse::<u32>() {
        Ok(number) => format!("{stem}{}", number.saturating_add(1)),
        Err(_) if name.is_empty() => String::new(),
        Err(_) => format!("{name} 2"),
    };
    next.chars().take(limits::NAME_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outline(block: &Block) -> String {
        let inside: Vec<_> = block.blocks().iter().map(outline).collect();
        match &block.kind {
            Kind::Series(_) => format!("({})", inside.join(" - ")),
            Kind::Parallel { needed, .. } => format!("[{needed}: {}]", inside.join(" | ")),
            _ => block.name.clone(),
        }
    }

    /// Applies edits in order, each at the given block or else at the current selection.
    fn apply_all(start: &[&str], edits: &[(Option<&[usize]>, Edit)]) -> (String, BlockPath) {
        let parts = start.iter().map(|name| Block::part(name, 100.0, 1.0)).collect();
        let (mut root, mut selection) = (Block::series("", parts), vec![0]);
        for (path, edit) in edits {
            let at = path.map_or_else(|| selection.clone(), <[usize]>::to_vec);
            (root, selection) =
                apply(&root, &at, edit).unwrap_or_else(|| panic!("{edit:?} at {at:?} of {}", outline(&root)));
        }
        (outline(&root), selection)
    }

    #[test]
    fn edits_build_two_zones() {
        let edits = [
            (Some(&[1][..]), Edit::Beside),
            (None, Edit::Beside),
            (Some(&[0]), Edit::Group),
            (None, Edit::Beside),
            (Some(&[0]), Edit::After("disk".into())),
        ];
        let (drawn, selection) = apply_all(&["web", "db"], &edits);
        assert_eq!(drawn, "([1: (web - [1: db | db 2 | db 3]) | (web - [1: db | db 2 | db 3])] - disk)");
        assert_eq!(selection, [1]);
    }

    #[test]
    fn a_group_of_one_is_unwrapped() {
        let edits = [(Some(&[0][..]), Edit::Beside), (None, Edit::Remove)];
        assert_eq!(apply_all(&["a", "b"], &edits), ("(a - b)".into(), vec![0]));
        let edits = [(Some(&[0][..]), Edit::Remove), (None, Edit::Remove)];
        assert_eq!(apply_all(&["a", "b"], &edits), ("()".into(), vec![]), "the root may be empty");
        let edits = [(Some(&[0][..]), Edit::Beside), (None, Edit::After("c".into())), (Some(&[0, 0]), Edit::Remove)];
        assert_eq!(apply_all(&["a", "b"], &edits).0, "((a 2 - c) - b)");
    }

    #[test]
    fn blocks_can_be_moved_and_ungrouped() {
        assert_eq!(
            apply_all(&["a", "b", "c"], &[(None, Edit::Later), (None, Edit::Later)]),
            ("(b - c - a)".into(), vec![2])
        );
        assert_eq!(apply_all(&["a", "b"], &[(Some(&[1]), Edit::Earlier)]), ("(b - a)".into(), vec![0]));
        let edits = [(None, Edit::Group), (None, Edit::Group), (None, Edit::Ungroup)];
        assert_eq!(apply_all(&["a", "b", "c"], &edits).0, "(a - b - c)");
        let edits = [(None, Edit::Group), (None, Edit::AllNeeded(false)), (None, Edit::AllNeeded(true))];
        assert_eq!(apply_all(&["a", "b"], &edits).0, "((a - b))");
        let root = Block::series("", vec![Block::part("a", 1.0, 1.0)]);
        for edit in [Edit::Earlier, Edit::Later, Edit::Group, Edit::Ungroup, Edit::AllNeeded(true)] {
            assert!(apply(&root, &[0], &edit).is_none(), "{edit:?}");
        }
    }

    #[test]
    fn removing_a_block_lowers_the_number_needed() {
        let parts = vec![Block::part("a", 1.0, 1.0); 3];
        let root = Block::series("", vec![Block::parallel("", 3, parts)]);
        let (root, _) = apply(&root, &[0, 1], &Edit::Remove).expect("the block can be removed");
        assert_eq!(outline(&root), "([2: a | a])");
    }

    #[test]
    fn changing_the_kind_keeps_the_times() {
        let part = Kind::Part(Single { mttf_hours: 900.0, mttr_hours: 9.0 });
        let known = convert(&part, PartKind::Known);
        let Kind::Known(KnownPart { availability, .. }) = known else { panic!("{known:?}") };
        assert!((availability.down - 1.0 / 101.0).abs() < 1e-15);
        let promised = convert(&known, PartKind::Promised);
        assert!(
            matches!(promised, Kind::Known(known) if known.availability == availability && known.mttr_hours <= 0.0)
        );
        assert!(
            matches!(convert(&promised, PartKind::Part), Kind::Part(part) if (part.mttr_hours - NEW_PART_HOURS.1).abs() < 1e-12)
        );
        let Kind::Part(back) = convert(&known, PartKind::Part) else { panic!("a part") };
        assert!((back.mttf_hours / 900.0 - 1.0).abs() < 1e-12);
        for architecture in ha_lab_theory::blocks::ARCHITECTURES {
            let Kind::Built(inputs) = convert(&part, PartKind::Built(architecture)) else { panic!("built") };
            assert!(inputs.answer().is_ok() && (inputs.hours(Input::Mttf) - 900.0).abs() < 1e-9, "{architecture:?}");
        }
    }

    #[test]
    fn copies_get_the_next_number() {
        let all = ["App 1", "App 9", "db", "", "节点 2"].map(next_name);
        assert_eq!(all, ["App 2", "App 10", "db 2", "", "节点 3"]);
    }
}
