//! Lists the main module's code and data by crate and module, for `./dev bench size`.
//!
//! A function belongs to the module in its name, and a constant to the first function that refers to it. Inlined code counts
//! toward its caller. Each row is compressed separately, so the rows add up to a little more than the compressed file.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Write as _;
use std::ops::Range;

use anyhow::Result;
use flate2::Compression;
use flate2::write::DeflateEncoder;
use wasmparser::{KnownCustom, Linking, Parser, Payload, RelocationEntry, RelocationType, SymbolInfo};

use crate::order;

/// The prefix of our crates.
const OURS: &str = "ha_lab";
/// The smallest compressed size that gets a row of its own.
const MIN_BYTES: usize = 3_000;

/// The code and the data of a crate or module.
#[derive(Debug, Default, PartialEq)]
struct Part {
    code: Vec<u8>,
    data: Vec<u8>,
}

/// Prints the table. `main` is the main module with its names, and `linked` is the program that it was split from.
pub fn print(main: &[u8], linked: &[u8]) -> Result<()> {
    let modules = parts(main, linked)?;
    let mut crates = BTreeMap::<_, Vec<_>>::new();
    for (module, part) in &modules {
        crates.entry(module.split("::").next().unwrap_or_default()).or_default().push((module.as_str(), part));
    }
    let mut rows = Vec::new();
    for (name, modules) in crates {
        let own = Row::of(name, modules.iter().map(|(_, part)| *part))?;
        let modules = modules.iter().filter(|_| name.starts_with(OURS));
        let modules = modules.map(|(module, part)| Row::of(&format!("  {module}"), [*part]));
        rows.push((own, modules.collect::<Result<Vec<_>>>()?));
    }
    rows.sort_by_key(|(own, _)| Reverse(own.compressed()));
    println!("\n{:>10} {:>10} {:>10} {:>10}  in the main module", "code", "gzip -9", "data", "gzip -9");
    for (own, mut modules) in rows {
        modules.sort_by_key(|module| Reverse(module.compressed()));
        [own].iter().chain(&modules).filter(|row| row.compressed() >= MIN_BYTES).for_each(Row::print);
    }
    Row::of(&format!("in all, with the rows below {MIN_BYTES} bytes"), modules.values())?.print();
    Ok(())
}

/// A line of the table. The pairs are the plain and the compressed size.
struct Row {
    name: String,
    code: (usize, usize),
    data: (usize, usize),
}

impl Row {
    fn of<'a>(name: &str, parts: impl IntoIterator<Item = &'a Part>) -> Result<Self> {
        let (code, data): (Vec<_>, Vec<_>) = parts.into_iter().map(|part| (&part.code[..], &part.data[..])).unzip();
        Ok(Self { name: name.to_owned(), code: sizes(&code.concat())?, data: sizes(&data.concat())? })
    }

    fn compressed(&self) -> usize {
        self.code.1 + self.data.1
    }

    fn print(&self) {
        let Self { name, code, data } = self;
        println!("{:>10} {:>10} {:>10} {:>10}  {name}", code.0, code.1, data.0, data.1);
    }
}

fn sizes(bytes: &[u8]) -> Result<(usize, usize)> {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    Ok((bytes.len(), if bytes.is_empty() { 0 } else { encoder.finish()?.len() }))
}

/// Returns the contents of `main` by module path.
fn parts(main: &[u8], linked: &[u8]) -> Result<BTreeMap<String, Part>> {
    let (symbols, mut counted) = (Symbols::of(linked)?, BTreeSet::new());
    let mut parts = BTreeMap::<_, Part>::new();
    let mut functions = functions(main)?;
    // A constant that a library's function also refers to is ours.
    functions.sort_by_key(|(name, _)| !name.contains(OURS));
    for (name, body) in functions {
        let part = parts.entry(module_of(&format!("{:#}", rustc_demangle::demangle(name)))).or_default();
        part.code.extend(&main[body]);
        let mut users = Vec::from_iter(symbols.functions.get(name));
        while let Some(user) = users.pop() {
            for constant in symbols.constants_in(user).filter(|constant| counted.insert(constant.start)) {
                part.data.extend(&linked[constant.clone()]);
                users.push(constant);
            }
        }
    }
    Ok(parts)
}

/// Returns each function's name, and where its body is in `module`.
fn functions(module: &[u8]) -> Result<Vec<(&str, Range<usize>)>> {
    let (imported, names) = order::names(module)?;
    let mut functions: Vec<_> = names.into_iter().skip(imported).zip(order::bodies(module)?).collect();
    functions.sort_by_key(|(name, _)| *name);
    Ok(functions)
}

/// Returns the crate and up to two modules of a function. An instance such as `drop_in_place<T>` counts toward our own type.
fn module_of(function: &str) -> String {
    let words = function.split(|ch: char| !ch.is_alphanumeric() && !"_:".contains(ch));
    let mut paths = words.filter(|word| word.contains("::") && !word.starts_with(':'));
    let path = paths.clone().find(|path| path.starts_with(OURS)).or_else(|| paths.next());
    let Some((parents, _)) = path.and_then(|path| path.rsplit_once("::")) else { return "(no crate)".into() };
    let modules = parents.split("::").take(3).take_while(|name| name.starts_with(char::is_lowercase));
    modules.collect::<Vec<_>>().join("::")
}

/// What the linker recorded about a program. All positions are offsets in its file.
struct Symbols<'a> {
    functions: BTreeMap<&'a str, Range<usize>>,
    /// Where each constant is, by symbol index.
    constants: BTreeMap<u32, Range<usize>>,
    /// The index of the symbol that each position refers to.
    references: BTreeMap<usize, u32>,
}

impl<'a> Symbols<'a> {
    fn of(linked: &'a [u8]) -> Result<Self> {
        let (mut sections, mut segments) = (Vec::new(), Vec::new());
        let (mut constants, mut references) = (BTreeMap::new(), BTreeMap::new());
        for payload in Parser::new(0).parse_all(linked) {
            let payload = payload?;
            sections.extend(payload.as_section().map(|(_, range)| range.start as usize));
            match payload {
                Payload::DataSection(data) => {
                    for segment in data {
                        let segment = segment?;
                        segments.push(segment.range.end as usize - segment.data.len());
                    }
                }
                Payload::CustomSection(custom) => match custom.as_known() {
                    KnownCustom::Linking(linking) => {
                        for subsection in linking {
                            let Linking::SymbolTable(table) = subsection? else { continue };
                            for (index, symbol) in (0..).zip(table) {
                                let SymbolInfo::Data { symbol: Some(data), .. } = symbol? else { continue };
                                // Zeroed variables have no segment in the file.
                                let Some(segment) = segments.get(data.index as usize) else { continue };
                                let start = segment + data.offset as usize;
                                constants.insert(index, start..start + data.size as usize);
                            }
                        }
                    }
                    KnownCustom::Reloc(relocations) => {
                        let section = sections[relocations.section_index() as usize];
                        for entry in relocations.entries() {
                            let RelocationEntry { ty, offset, index, .. } = entry?;
                            // This is the only kind whose index is not a symbol's.
                            if ty != RelocationType::TypeIndexLeb {
                                references.insert(section + offset as usize, index);
                            }
                        }
                    }
                    _ => {}
                },
                _ => {}
            }
        }
        Ok(Self { functions: functions(linked)?.into_iter().collect(), constants, references })
    }

    /// Returns the constants that a function or a constant refers to.
    fn constants_in(&self, user: &Range<usize>) -> impl Iterator<Item = &Range<usize>> {
        let constants = self.references.range(user.clone()).filter_map(|(_, symbol)| self.constants.get(symbol));
        constants.filter(|constant| !constant.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{
        CodeSection, CustomSection, DataSection, DataSymbolDefinition, Function, FunctionSection, LinkingSection,
        Module, NameMap, NameSection, SymbolTable,
    };

    use super::*;

    /// Returns a program of empty functions. The first refers to the constant `table`, which refers to `text`.
    fn program(functions: &[&str]) -> Vec<u8> {
        let (mut types, mut code, mut names) = (FunctionSection::new(), CodeSection::new(), NameMap::new());
        for (index, name) in (0..).zip(functions) {
            let mut body = Function::new([]);
            body.instructions().end();
            types.function(0);
            code.function(&body);
            names.append(index, name);
        }
        let (mut data, mut symbols, mut name_section) = (DataSection::new(), SymbolTable::new(), NameSection::new());
        data.passive(*b"tabletextunused");
        for (offset, size) in [(0, 5), (5, 4), (9, 6)] {
            symbols.data(0, "constant", Some(DataSymbolDefinition { index: 0, offset, size }));
        }
        name_section.functions(&names);
        let mut module = Module::new();
        module.section(&types).section(&code).section(&data).section(LinkingSection::new().symbol_table(&symbols));
        for (name, section, offset, symbol) in [("reloc.CODE", 1, 2, 0), ("reloc.DATA", 2, 3, 1)] {
            let entry = [section, 1, RelocationType::MemoryAddrI32 as u8, offset, symbol, 0];
            module.section(&CustomSection { name: name.into(), data: entry[..].into() });
        }
        module.section(&name_section);
        module.finish()
    }

    #[test]
    fn a_module_has_its_functions_in_the_main_module_and_the_constants_that_they_reach() {
        let [log, plain, later] =
            ["_ZN11ha_lab_text3log4lineE", "_ZN11ha_lab_text3log5plainE", "_ZN9ha_lab_ui5later4viewE"];
        let parts = parts(&program(&[plain, "memcpy", log]), &program(&[log, plain, later, "memcpy"])).unwrap();
        let found: Vec<_> = parts.iter().map(|(name, part)| (name.as_str(), part.code.len(), &part.data[..])).collect();
        assert_eq!(found, [("(no crate)", 2, &b""[..]), ("ha_lab_text::log", 4, b"tabletext")]);
    }

    #[test]
    fn a_function_belongs_to_the_first_of_our_modules_in_its_name() {
        for (function, module) in [
            ("ha_lab_systems::ha::pool::balancer::Balancer::step", "ha_lab_systems::ha::pool"),
            ("<ha_lab_sim::World<P> as core::clone::Clone>::clone", "ha_lab_sim"),
            ("core::ptr::drop_in_place<alloc::vec::Vec<ha_lab_view::stage::Card>>", "ha_lab_view::stage"),
            ("<&T as core::fmt::Debug>::fmt", "core::fmt"),
        ] {
            assert_eq!(module_of(function), module);
        }
    }
}
