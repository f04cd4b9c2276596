//! Reads the files of earlier releases, and removes the checks that they already make.
//!
//! Both sides are split into facts: one exported name, field, variant or statement each. An item can have another name in
//! each file, so a fact names it by its path in the latest release, which has passed the earlier checks.

use std::collections::{BTreeMap, BTreeSet};

use rustdoc_types::{ItemEnum, Type};

use crate::api::{Api, Key};

/// Returns what remains of `lines` without the facts in the generated files `earlier`.
pub fn without_repeats(api: &Api, earlier: &[String], lines: &[String]) -> Vec<String> {
    let paths = current_paths(api);
    let mut known = BTreeSet::new();
    for file in earlier {
        let unwrapped = file.replace("\n    ", " ");
        retain(&paths, unwrapped.lines(), &mut |fact| known.insert(fact));
    }
    let checks = retain(&paths, lines.iter().map(String::as_str), &mut |fact| !known.contains(&fact));

    let used: BTreeSet<_> = checks.iter().flat_map(|line| line.split(|letter| !is_in_name(letter))).collect();
    let imports = lines.iter().filter_map(|line| import(line)).filter_map(|(module, mut names)| {
        // The other imports start with names from `ha_lab`.
        names.retain(|name| module == "ha_lab" || used.contains(name));
        (!names.is_empty()).then(|| format!("use {module}::{{{}}};", names.join(", ")))
    });
    imports.chain(checks.iter().cloned()).collect()
}

/// The fields and variants of each type, by its path. A variant's field is written as `Variant.field`.
pub type Members = BTreeMap<String, BTreeSet<String>>;

/// Returns the fields and variants that these generated files check, under the paths of `api`.
pub fn members<'a>(api: &Api, files: impl Iterator<Item = &'a str>) -> Members {
    let paths = current_paths(api);
    let mut members = Members::new();
    for file in files {
        let mut names = Names { paths: &paths, imports: BTreeMap::new() };
        for line in file.replace("\n    ", " ").lines() {
            if let Some((module, imported)) = import(line) {
                names.import(module, &imported);
            } else if let Some((owner, listed)) = listed_members(line) {
                members.entry(names.resolve(owner)).or_default().extend(listed);
            }
        }
    }
    members
}

/// Parses a function that calls `fields!` or `variants!`, and returns the type and its members.
fn listed_members(line: &str) -> Option<(&str, Vec<String>)> {
    let (head, body) = line.split_once(" { ")?;
    let owner = head.split_once("(x: ")?.1.split(['<', ')']).next()?;
    let call = split(body, ';').into_iter().find(|it| it.starts_with("fields!") || it.starts_with("variants!"))?;
    let name = |code: &str| code.chars().take_while(|letter| is_in_name(*letter)).collect::<String>();
    let mut listed = Vec::new();
    for member in split(call.strip_suffix(')')?.split_once(" =>")?.1, ',') {
        let fields = member.strip_suffix('}').and_then(|it| it.split_once('{')).map_or("", |(_, fields)| fields);
        listed.extend(split(fields, ',').into_iter().map(|field| format!("{}.{}", name(member), name(field))));
        listed.push(name(member));
    }
    Some((owner, listed))
}

/// Maps each path of an item other than a module to its shortest path. A deprecated type alias counts as its target.
fn current_paths<'a>(api: &'a Api) -> BTreeMap<&'a str, &'a str> {
    let mut paths = BTreeMap::new();
    for (&key, all) in &api.all_paths {
        if !matches!(api.item(key).inner, ItemEnum::Module(_)) {
            let shortest = renamed_to(api, key).and_then(|target| api.paths.get(&target)).unwrap_or(&api.paths[&key]);
            paths.extend(all.iter().map(|path| (path.as_str(), shortest.as_str())));
        }
    }
    paths
}

/// Returns the type that a deprecated alias stands for.
pub fn renamed_to(api: &Api, key: Key) -> Option<Key> {
    let item = api.item(key);
    let ItemEnum::TypeAlias(alias) = &item.inner else { return None };
    let Type::ResolvedPath(target) = &alias.type_ else { return None };
    api.resolve(key.krate, target.id).filter(|_| item.deprecation.is_some())
}

/// Calls `keep` with each fact in a file, and returns the checks of those that it accepts, without the imports.
fn retain<'a>(
    paths: &BTreeMap<&str, &str>,
    lines: impl Iterator<Item = &'a str>,
    keep: &mut dyn FnMut(String) -> bool,
) -> Vec<String> {
    let mut names = Names { paths, imports: BTreeMap::new() };
    let mut kept = Vec::new();
    for line in lines {
        let line = line.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some((module, imported)) = import(&line) {
            names.import(module, &imported);
        } else if line.starts_with("exports!") {
            kept.extend(retain_exports(&line, keep));
        } else if !line.starts_with("//") {
            kept.extend(retain_statements(&names, &line, keep));
        }
    }
    kept
}

/// Parses `use module::{names};`.
fn import(line: &str) -> Option<(&str, Vec<&str>)> {
    let (module, names) = line.strip_prefix("use ")?.strip_suffix("};")?.split_once("::{")?;
    Some((module, names.split(", ").collect()))
}

/// Filters `exports!(modules => {names});`.
fn retain_exports(line: &str, keep: &mut dyn FnMut(String) -> bool) -> Option<String> {
    let arguments = line.trim_start_matches("exports!(").trim_end_matches("});");
    let (modules, names) = arguments.split_once(" => {").expect("modules and names");
    let (mut kept_modules, mut kept_names) = (BTreeSet::new(), BTreeSet::new());
    for module in modules.split(", ") {
        for name in split(names, ',') {
            if keep(format!("{module}::{name}")) {
                kept_modules.insert(module);
                kept_names.insert(name);
            }
        }
    }
    let [modules, names] = [kept_modules, kept_names].map(|set| set.into_iter().collect::<Vec<&str>>().join(", "));
    (!names.is_empty()).then(|| format!("exports!({modules} => {{{names}}});"))
}

/// Filters the statements of a function, and the members in its calls of `fields!` and `variants!`.
fn retain_statements(names: &Names, line: &str, keep: &mut dyn FnMut(String) -> bool) -> Option<String> {
    let (head, body) = line.strip_suffix('}').and_then(|line| line.split_once(" { ")).expect("a function");
    let (keyword, numbered) = head.split_once("fn f").expect("a function's name");
    let raw_signature = numbered.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let signature = keyword.to_owned() + &names.resolve(raw_signature);
    if !body.trim_end().ends_with(';') {
        // `x` converts between two names of one type, which `resolve` makes equal.
        let spelling = if body.trim() == "x" && !signature.contains("-> impl") { raw_signature } else { "" };
        return keep(format!("{signature} {} {spelling}", names.resolve(body))).then(|| line.to_owned());
    }
    let mut kept = Vec::new();
    for statement in split(body, ';') {
        if statement.starts_with("fields!") || statement.starts_with("variants!") {
            let (call, members) = statement[..statement.len() - 1].split_once(" =>").expect("a list of members");
            let mut members = split(members, ',');
            members.retain(|member| {
                let (name, types) = member.split_at(member.find(|letter| !is_in_name(letter)).unwrap_or(member.len()));
                keep(format!("{signature} {name}{}", names.resolve(types)))
            });
            kept.extend((!members.is_empty()).then(|| format!("{call} => {})", members.join(", "))));
        } else {
            // `let _ =` compares two names of one item.
            let spelling = if statement.starts_with("let _ =") { statement } else { "" };
            let fact = format!("{signature} {} {spelling}", names.resolve(statement));
            kept.extend(keep(fact).then(|| statement.to_owned()));
        }
    }
    (!kept.is_empty()).then(|| format!("{head} {{ {}; }}", kept.join("; ")))
}

/// What the paths in one file refer to.
struct Names<'a> {
    paths: &'a BTreeMap<&'a str, &'a str>,
    imports: BTreeMap<String, String>,
}

impl Names<'_> {
    fn import(&mut self, module: &str, names: &[&str]) {
        let prefix = if module == "ha_lab" { String::new() } else { format!("{module}::") };
        self.imports.extend(names.iter().map(|&name| (name.to_owned(), format!("{prefix}{name}"))));
    }

    /// Replaces each path of a public item with its shortest path.
    fn resolve(&self, code: &str) -> String {
        let mut resolved = String::new();
        for word in code.split_inclusive(|letter| !is_in_name(letter) && letter != ':') {
            let written = word.trim_end_matches(|letter| !is_in_name(letter));
            let path = self.imports.get(written).map_or(written, String::as_str);
            resolved.push_str(self.paths.get(path).copied().unwrap_or(path));
            resolved.push_str(&word[written.len()..]);
        }
        resolved
    }
}

fn is_in_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Splits code at each `separator` outside brackets, and leaves out empty parts.
fn split(code: &str, separator: char) -> Vec<&str> {
    let (mut parts, mut start, mut depth) = (Vec::new(), 0, 0);
    for (index, letter) in code.char_indices() {
        match letter {
            '(' | '[' | '{' | '<' => depth += 1,
            '>' if code[..index].ends_with(['-', '=']) => {}
            ')' | ']' | '}' | '>' => depth -= 1,
            _ if letter == separator && depth == 0 => {
                parts.push(code[start..index].trim());
                start = index + 1;
            }
            _ => {}
        }
    }
    parts.push(code[start..].trim());
    parts.retain(|part| !part.is_empty());
    parts
}
