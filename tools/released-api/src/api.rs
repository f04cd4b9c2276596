//! The public items of a release and the paths that lead to them, with re-exports followed across crates.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use rustdoc_types::{Attribute, Crate, Id, Item, ItemEnum, Use};

/// The names from the standard prelude that signatures use.
pub const PRELUDE: [&str; 26] = [
    "AsRef",
    "Box",
    "Clone",
    "Copy",
    "Default",
    "DoubleEndedIterator",
    "Eq",
    "ExactSizeIterator",
    "Fn",
    "FnMut",
    "FnOnce",
    "From",
    "Into",
    "IntoIterator",
    "Iterator",
    "Option",
    "Ord",
    "PartialEq",
    "PartialOrd",
    "Result",
    "Send",
    "Sized",
    "String",
    "Sync",
    "TryFrom",
    "Vec",
];

pub fn last_segment(path: &str) -> &str {
    path.rsplit_once("::").map_or(path, |(_, name)| name)
}

/// Whether an item exists only for our own crates. A hidden item that is deprecated is a released name.
pub fn is_internal(item: &Item) -> bool {
    let is_hidden = |attribute: &Attribute| matches!(attribute, Attribute::Other(text) if text.contains("doc(hidden)"));
    item.deprecation.is_none() && item.attrs.iter().any(is_hidden)
}

/// An item in one of the release's crates.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    /// The index of the crate that defines the item.
    pub krate: usize,
    pub id: Id,
}

/// A public module.
#[derive(Default)]
pub struct Module {
    /// Every path to the module.
    pub paths: Vec<String>,
    /// The names that it exports.
    pub names: BTreeSet<String>,
}

pub struct Api<'a> {
    pub crates: &'a [Crate],
    pub modules: BTreeMap<Key, Module>,
    /// The shortest path to each public item, through `ha_lab` if there is one. The prefix `ha_lab::` is left out.
    pub paths: BTreeMap<Key, String>,
    /// Every path to each public item, in the same form.
    pub all_paths: BTreeMap<Key, Vec<String>>,
    /// The types and traits whose names are unique. The check imports them, which keeps it short.
    pub imports: BTreeSet<Key>,
    /// Items by their kind and the path of their definition, which is how other crates refer to them.
    definitions: BTreeMap<(&'a [String], u8), Key>,
}

impl<'a> Api<'a> {
    pub fn new(crates: &'a [Crate]) -> Self {
        let mut definitions = BTreeMap::new();
        for (krate, docs) in crates.iter().enumerate() {
            for (&id, summary) in docs.paths.iter().filter(|(id, _)| docs.index.contains_key(id)) {
                if summary.crate_id == 0 {
                    definitions.insert((summary.path.as_slice(), summary.kind as u8), Key { krate, id });
                }
            }
        }
        let mut api = Self {
            crates,
            modules: BTreeMap::new(),
            paths: BTreeMap::new(),
            all_paths: BTreeMap::new(),
            imports: BTreeSet::new(),
            definitions,
        };
        for (krate, docs) in crates.iter().enumerate() {
            api.visit_crate(Key { krate, id: docs.root });
        }
        api.imports = api.uniquely_named_types();
        api
    }

    /// The name by which the check refers to an item. Returns `None` if the item has no public path.
    pub fn name(&self, key: Key) -> Option<&str> {
        let path = self.paths.get(&key)?;
        Some(if self.imports.contains(&key) { last_segment(path) } else { path })
    }

    /// The shortest path for each other name under which an item is re-exported.
    pub fn aliases(&self, key: Key) -> impl Iterator<Item = &String> {
        let mut names = BTreeSet::from([last_segment(&self.paths[&key])]);
        self.all_paths[&key].iter().filter(move |&path| names.insert(last_segment(path)))
    }

    pub fn item(&self, key: Key) -> &'a Item {
        &self.crates[key.krate].index[&key.id]
    }

    /// Finds the item that the crate `krate` calls `id`. Returns `None` for private items and those of dependencies.
    pub fn resolve(&self, krate: usize, id: Id) -> Option<Key> {
        let docs = &self.crates[krate];
        if docs.index.get(&id).is_some_and(|item| item.crate_id == 0) {
            return Some(Key { krate, id });
        }
        let summary = docs.paths.get(&id)?;
        self.definitions.get(&(summary.path.as_slice(), summary.kind as u8)).copied()
    }

    fn uniquely_named_types(&self) -> BTreeSet<Key> {
        let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (&key, path) in &self.paths {
            if let ItemEnum::Struct(_) | ItemEnum::Enum(_) | ItemEnum::TypeAlias(_) | ItemEnum::Trait(_) =
                self.item(key).inner
            {
                by_name.entry(last_segment(path)).or_default().push(key);
            }
        }
        by_name.retain(|name, keys| keys.len() == 1 && !PRELUDE.contains(name));
        by_name.into_values().flatten().collect()
    }

    /// Visits the modules breadth first, so that the first path to an item is the shortest.
    fn visit_crate(&mut self, root: Key) {
        let name = self.item(root).name.clone().expect("a crate has a name");
        let mut queue = VecDeque::from([(root, name)]);
        while let Some((module, path)) = queue.pop_front() {
            let exports = self.exports(module);
            // Procedural macros have no signature to check.
            if exports
                .iter()
                .any(|(_, key)| key.is_some_and(|key| matches!(self.item(key).inner, ItemEnum::ProcMacro(_))))
            {
                continue;
            }
            for (name, key) in &exports {
                let Some(key) = *key else { continue };
                let path = format!("{path}::{name}");
                let short = path.trim_start_matches("ha_lab::");
                self.paths.entry(key).or_insert_with(|| short.to_owned());
                self.all_paths.entry(key).or_default().push(short.to_owned());
                if matches!(self.item(key).inner, ItemEnum::Module(_)) {
                    queue.push_back((key, path));
                }
            }
            let module = self.modules.entry(module).or_default();
            module.paths.push(path);
            module.names.extend(exports.into_iter().map(|(name, _)| name));
        }
    }

    /// The names that a module or enum exports, with globs expanded, and without internal items.
    fn exports(&self, parent: Key) -> Vec<(String, Option<Key>)> {
        let children = match &self.item(parent).inner {
            ItemEnum::Module(module) => &module.items,
            ItemEnum::Enum(definition) => &definition.variants,
            other => panic!("cannot import from {other:?}"),
        };
        let mut exports = Vec::new();
        for &id in children {
            let key = Key { id, ..parent };
            let item = self.item(key);
            match &item.inner {
                ItemEnum::Use(import) => {
                    let target = import.id.and_then(|id| self.resolve(parent.krate, id));
                    if import.is_glob {
                        exports.extend(self.exports(target.expect("a glob re-exports one of our own modules")));
                    } else if import.name != "_" && !self.is_internal_reexport(item, import, target) {
                        exports.push((import.name.clone(), target));
                    }
                }
                ItemEnum::Module(module) if module.is_stripped => {}
                _ if is_internal(item) => {}
                _ => exports.extend(item.name.clone().map(|name| (name, Some(key)))),
            }
        }
        exports
    }

    /// Whether a `pub use` exists only for our own crates. Hidden re-exports of modules, and those that rename, are
    /// released paths.
    fn is_internal_reexport(&self, item: &Item, import: &Use, target: Option<Key>) -> bool {
        let target = target.map(|key| self.item(key));
        let is_module = target.is_some_and(|target| matches!(target.inner, ItemEnum::Module(_)));
        let renames = import.name != last_segment(&import.source);
        target.is_some_and(is_internal) || is_internal(item) && !is_module && !renames
    }
}
