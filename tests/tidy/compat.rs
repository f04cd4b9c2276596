//! Keeps our code from using what the crates have only for compatibility.

use std::collections::BTreeSet;

use crate::assert_none;
use crate::source::{code, files, is_identifier_char, items_under, relative, root, rust_files};

const VIEW: &str = "crates/view/src/";
const TEXT: &str = "crates/text/src/";

/// The files that provide the released names, or check them.
const EXEMPT: [&str; 6] = [
    "crates/text/src/compat/",
    "crates/view/src/compat/",
    "crates/page/src/lib.rs",
    "src/compat.rs",
    "tests/tidy/",
    "tools/released-api/",
];

/// Returns the name and code of each file that may not use `compat`, without its own `compat` block.
fn our_code() -> impl Iterator<Item = (String, String)> {
    let files = rust_files().filter(|file| !EXEMPT.iter().any(|prefix| relative(file).starts_with(prefix)));
    files.map(|file| {
        let code = code(&file);
        let block = compat_block(&code);
        (relative(&file), code.replacen(block, &"\n".repeat(block.matches('\n').count()), 1))
    })
}

/// Returns the body of a file's `compat` block, which is empty if there is none.
fn compat_block(code: &str) -> &str {
    code.split_once("\nmod compat {").and_then(|(_, rest)| rest.split_once("\n}")).map_or("", |(block, _)| block)
}

/// Returns the names that the type aliases and re-exports of a `compat` block define.
fn defined_names(block: &str) -> BTreeSet<&str> {
    let is_separator = |letter| !is_identifier_char(letter);
    let aliases = block.split("pub type ").skip(1).filter_map(|rest| rest.split(is_separator).next());
    let imports = block.split("pub use ").skip(1).filter_map(|rest| rest.split(';').next());
    let paths = imports.flat_map(|import| import.split(','));
    aliases.chain(paths.filter_map(|path| path.rsplit(is_separator).find(|word| !word.is_empty()))).collect()
}

#[test]
fn view_is_used_through_its_real_modules() {
    let library = code(&root().join(VIEW).join("lib.rs"));
    let mut violations = Vec::new();
    for (file, code) in our_code() {
        if ["ha_lab_view as ", "ha_lab::view"].iter().any(|alias| code.contains(alias)) {
            violations.push(format!("{file}: call the crate ha_lab_view, so that this test can check its paths"));
        }
        let name = if file.starts_with(VIEW) { "crate" } else { "ha_lab_view" };
        let product_lines = code.lines().take_while(|line| *line != "mod tests {").count();
        for (line, item) in items_under(name, &code) {
            // Released code needs tests too.
            let is_test_of_compat = item == "compat" && (file.ends_with("tests.rs") || line > product_lines);
            if !is_test_of_compat && !library.contains(&format!("pub mod {item};")) {
                violations
                    .push(format!("{file}:{line}: {name}::{item} is from compat: name the module that defines it"));
            }
        }
    }
    assert_none(&violations);
}

#[test]
fn text_is_used_through_its_real_modules() {
    let provider = format!("{TEXT}compat/flat.rs");
    let source = code(&root().join(&provider));
    let released = defined_names(&source);
    let mut violations = Vec::new();
    for (file, code) in our_code() {
        let is_aliased = ["ha_lab_text as i18n", "ha_lab_text::{self as i18n"].iter().any(|alias| code.contains(alias));
        let roots = [Some("ha_lab_text"), is_aliased.then_some("i18n"), file.starts_with(TEXT).then_some("crate")];
        let roots = roots.into_iter().flatten();
        for (line, item) in roots.flat_map(|root| items_under(root, &code)).filter(|(_, item)| released.contains(item))
        {
            violations.push(format!("{file}:{line}: ha_lab_text::{item} is from compat: {provider} has its real path"));
        }
    }
    assert_none(&violations);
}

#[test]
fn nothing_from_the_compat_block_of_a_view_module_is_used() {
    let users: Vec<_> =
        our_code().filter(|(file, code)| file.starts_with(VIEW) || code.contains("ha_lab_view")).collect();
    let mut violations = Vec::new();
    for provider in files(VIEW, &["rs"]) {
        let (path, source) = (relative(&provider), code(&provider));
        let names = defined_names(compat_block(&source));
        if names.is_empty() {
            continue;
        }
        let folder = path.trim_end_matches(".rs").trim_end_matches("/mod");
        let module = folder.rsplit('/').next().expect("a name");
        for (file, code) in &users {
            let roots = [module].into_iter().chain(file.starts_with(folder).then_some("super"));
            for (line, item) in roots.flat_map(|root| items_under(root, code)).filter(|(_, item)| names.contains(item))
            {
                violations.push(format!("{file}:{line}: {module}::{item} is only kept for compatibility: see {path}"));
            }
        }
    }
    assert_none(&violations);
}

/// Returns the names of the methods that some code defines.
fn methods(code: &str) -> impl Iterator<Item = &str> {
    let signatures = code.split("fn ").skip(1).filter_map(|rest| rest.split_once('('));
    signatures.filter(|(_, rest)| rest.trim_start().starts_with("&self")).map(|(name, _)| name)
}

#[test]
fn no_method_that_only_a_compat_module_has_is_used() {
    let is_compat = |file: &str| file.ends_with("/compat.rs") || file.contains("/compat/");
    let all: Vec<_> = rust_files().map(|file| (relative(&file), code(&file))).collect();
    let (released, ours): (Vec<_>, Vec<_>) = all.iter().partition(|(file, _)| is_compat(file));
    let ours: Vec<_> = ours.into_iter().filter(|(file, _)| !file.starts_with("tools/released-api/")).collect();
    let current: BTreeSet<_> = ours
        .iter()
        .flat_map(|(_, code)| code.split("fn ").skip(1))
        .filter_map(|rest| rest.split(['(', '<']).next())
        .collect();
    let mut violations = Vec::new();
    for (provider, source) in released.iter().filter(|(file, _)| file.starts_with(VIEW) || file.starts_with(TEXT)) {
        for method in
            methods(source).filter(|method| !current.contains(method) && source.contains(&format!("pub fn {method}(")))
        {
            // Released code needs tests too, but only beside it: one of its other users would test what nobody reads.
            let folder = provider.rsplit_once('/').map_or("", |(folder, _)| folder);
            let is_its_test = |file: &str| file.starts_with(folder) && file.ends_with("tests.rs");
            let users = ours.iter().filter(|(file, code)| !is_its_test(file) && code.contains(&format!(".{method}(")));
            violations.extend(
                users.map(|(file, _)| format!("{file}: {method} is only kept for compatibility: see {provider}")),
            );
        }
    }
    assert_none(&violations);
}

#[test]
fn the_lab_explains_with_the_chain_of_waits_only() {
    const RELEASED: [&str; 6] =
        ["why_not_master(", "oldest_write(", "oldest_write_of(", "troubles(", "Explanation::of(", "Explanation::with("];
    let mut violations = Vec::new();
    for (file, code) in our_code().filter(|(file, _)| !file.contains("/compat") && !file.contains("tests")) {
        let used = RELEASED.iter().filter(|call| code.contains(**call));
        violations.extend(
            used.map(|call| {
                format!("{file}: {call}) is from explain/compat: use the chain, or Explanation::at_playhead")
            }),
        );
    }
    assert_none(&violations);
}

#[test]
fn a_compat_block_defines_aliases_and_reexports() {
    let code = "pub use a::b;\nmod compat {\n pub type Old<'a> = New;\n pub use c::d as e;\n pub use f::{g, H};\n}\npub use i::j;";
    assert_eq!(defined_names(compat_block(code)), BTreeSet::from(["H", "Old", "e", "g"]));
}
