//! Invalid input in blocks that aren't selected, kept until they are selected again.

use ha_lab_theory::blocks::{Block, BlockPath};

use super::edit::{self, Edit};
use crate::calculator::FieldState;

/// The fields of each block that has invalid input. A block appears at most once.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Drafts(Vec<(BlockPath, Vec<FieldState>)>);

/// Whether any of the fields is invalid.
pub(crate) fn has_error(entries: &[FieldState]) -> bool {
    entries.iter().any(|entry| entry.wrong.is_some())
}

impl Drafts {
    /// Returns the first block that has a draft.
    pub fn first(&self) -> Option<&BlockPath> {
        self.0.first().map(|(path, _)| path)
    }

    /// Whether a block has a draft.
    pub fn has(&self, path: &[usize]) -> bool {
        self.0.iter().any(|(at, _)| at == path)
    }

    /// Stores a block's fields if any is invalid.
    pub fn put(&mut self, path: &BlockPath, entries: &[FieldState]) {
        if has_error(entries) {
            self.0.push((path.clone(), entries.to_vec()));
        }
    }

    /// Removes and returns a block's draft.
    pub fn take(&mut self, path: &BlockPath) -> Option<Vec<FieldState>> {
        let index = self.0.iter().position(|(at, _)| at == path)?;
        Some(self.0.remove(index).1)
    }

    /// Moves the drafts with their blocks when `edit` is applied at `selected`. Drops the drafts whose fields disappear.
    #[must_use]
    pub fn after(mut self, root: &Block, selected: &BlockPath, edit: &Edit) -> Self {
        if matches!(edit, Edit::Become(_) | Edit::AllNeeded(_)) {
            // The block gets different fields.
            self.take(selected);
        }
        // To see where the blocks move, give them names that can't be typed and apply the same edit to that copy.
        let name = |number: usize| format!("\u{1}{number}\u{1}");
        let mut marked = root.clone();
        for (number, (path, _)) in self.0.iter().enumerate() {
            if let Some(block) = marked.at_mut(path) {
                block.name = name(number);
            }
        }
        let Some((after, _)) = edit::apply(&marked, selected, edit) else { return self };
        let moved = self.0.into_iter().enumerate().filter_map(|(number, (_, entries))| {
            let mut path = BlockPath::new();
            find(&after, &name(number), &mut path).then_some((path, entries))
        });
        Self(moved.collect())
    }
}

/// Finds the first block with this name, and appends its path to `path`. An original comes before its copy.
fn find(block: &Block, name: &str, path: &mut BlockPath) -> bool {
    block.name == name
        || block.blocks().iter().enumerate().any(|(index, inside)| {
            path.push(index);
            let found = find(inside, name, path);
            if !found {
                path.pop();
            }
            found
        })
}
