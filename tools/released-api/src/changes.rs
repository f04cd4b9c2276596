//! Writes `docs/api-changes.md`: the fields and variants that released types have gained, and the renamed types.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};

use rustdoc_types::{Id, ItemEnum, Struct, StructKind, Variant, VariantKind};

use crate::api::{Api, Key, is_internal, last_segment};
use crate::earlier::{self, Members};

const HEADER: &str = "\
# Rust API changes

<!-- Generated from the last commit; do not edit. cargo run -p ha-lab-released-api -- changes -->

[Compatibility](compatibility.md#the-rust-library) says how to adapt your code to these changes. Paths are relative to \
`ha_lab`, unless they name another crate. The structs of `ha_lab_text`, which gain a field for each new text, are \
left out.
";

/// Stands for a hidden member. The checks of the releases have none, so it is unknown when one was added.
const HIDDEN: &str = "#[doc(hidden)]";

/// Returns the page. `releases` has the commit and the generated check of each release, oldest first.
pub fn page(api: &Api, releases: &[(String, String)]) -> Result<String, fmt::Error> {
    let mut page = HEADER.to_owned();
    let current = current_members(api);
    let mut known: Vec<_> = (1..=releases.len())
        .map(|count| earlier::members(api, releases[..count].iter().map(|(_, check)| check.as_str())))
        .collect();
    known.push(current.clone());
    for ((commit, _), pair) in releases.iter().zip(known.windows(2)).rev() {
        let mut list = String::new();
        for (path, before) in pair[0].iter().filter(|(path, _)| current.contains_key(*path)) {
            // A new variant's fields aren't listed.
            let is_listed = |name: &&String| {
                !name.ends_with(HIDDEN) && name.split_once('.').is_none_or(|(variant, _)| before.contains(variant))
            };
            let added: Vec<_> = pair[1][path].difference(before).filter(is_listed).map(String::as_str).collect();
            if !added.is_empty() {
                writeln!(list, "- `{path}`: `{}`", added.join("`, `"))?;
            }
        }
        if !list.is_empty() {
            write!(page, "\n## Fields and variants added after {commit}\n\n{list}")?;
        }
    }
    writeln!(page, "\n## Types with hidden fields or variants\n")?;
    for (path, _) in current.iter().filter(|(_, names)| names.iter().any(|name| name.ends_with(HIDDEN))) {
        writeln!(page, "- `{path}`")?;
    }
    writeln!(page, "\n## Other names of types\n\nEach name on the left still compiles, as an alias.\n")?;
    for (module, names) in aliases(api) {
        writeln!(page, "- `{module}`: {}", names.into_iter().collect::<Vec<_>>().join(", "))?;
    }
    Ok(page)
}

/// Returns the fields or variants of an item.
fn children(item: &ItemEnum) -> &[Id] {
    match item {
        ItemEnum::Struct(Struct { kind: StructKind::Plain { fields, .. }, .. })
        | ItemEnum::Variant(Variant { kind: VariantKind::Struct { fields, .. }, .. }) => fields,
        ItemEnum::Enum(definition) => &definition.variants,
        _ => &[],
    }
}

fn member_names(api: &Api, key: Key) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for &id in children(&api.item(key).inner) {
        let member = Key { id, ..key };
        let item = api.item(member);
        // A hidden member isn't part of the API, but a struct literal or a `match` has to allow for it.
        let name = item.name.as_deref().filter(|_| !is_internal(item)).unwrap_or(HIDDEN);
        names.extend(member_names(api, member).iter().map(|field| format!("{name}.{field}")));
        names.insert(name.to_owned());
    }
    names
}

fn current_members(api: &Api) -> Members {
    let holds_texts = |key: Key| {
        let root = api.item(Key { id: api.crates[key.krate].root, ..key });
        root.name.as_deref() == Some("ha_lab_text") && matches!(api.item(key).inner, ItemEnum::Struct(_))
    };
    let listed = api.paths.iter().filter(|(key, _)| !holds_texts(**key));
    listed.map(|(key, path)| (path.clone(), member_names(api, *key))).collect()
}

/// Returns the aliases of types, by module.
fn aliases<'a>(api: &'a Api) -> BTreeMap<&'a str, BTreeSet<String>> {
    let mut modules: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for (&key, shortest) in &api.paths {
        let item = api.item(earlier::renamed_to(api, key).unwrap_or(key));
        let is_type =
            matches!(item.inner, ItemEnum::Struct(_) | ItemEnum::Enum(_) | ItemEnum::Trait(_) | ItemEnum::TypeAlias(_));
        let Some(name) = item.name.as_deref().filter(|_| is_type) else { continue };
        for path in api.aliases(key).chain([shortest]).filter(|path| last_segment(path) != name) {
            let (module, alias) = path.rsplit_once("::").unwrap_or(("ha_lab", path));
            modules.entry(module).or_default().insert(format!("`{alias}` → `{name}`"));
        }
    }
    modules
}
