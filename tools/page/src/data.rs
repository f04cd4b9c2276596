//! Finds the static data that only the full program needs.
//!
//! With `--emit-relocs`, the linker records every use of a symbol's address in code and data. Following these
//! relocations from the first part's code gives the data that it needs, and the rest can be loaded later. wasm-bindgen
//! doesn't change addresses, so they also apply to its output.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use anyhow::{Result, ensure};
use wasmparser::{
    DataKind, DefinedDataSymbol, KnownCustom, Linking, Operator, Parser, Payload, RelocAddendKind, RelocationEntry,
    SymbolInfo,
};

/// The shortest range that is worth the overhead of a new data segment.
const MIN_RANGE_BYTES: u32 = 24;

/// The symbols and relocations of the linker's output.
#[derive(Default)]
pub struct Linked {
    /// Address of each data segment, and where its bytes begin in the data section.
    segments: Vec<(u32, u32)>,
    symbols: Vec<Option<DefinedDataSymbol>>,
    in_code: Vec<RelocationEntry>,
    in_data: Vec<RelocationEntry>,
}

/// Adds all symbols that are reachable from `symbols`.
fn follow(symbols: &mut BTreeSet<u32>, pointers: &BTreeMap<u32, Vec<u32>>) {
    let mut pending: Vec<u32> = symbols.iter().copied().collect();
    while let Some(symbol) = pending.pop() {
        for target in pointers.get(&symbol).into_iter().flatten() {
            if symbols.insert(*target) {
                pending.push(*target);
            }
        }
    }
}

/// Sorts ranges, and merges those that overlap or touch.
fn ranges(unordered: impl Iterator<Item = Range<u32>>) -> Vec<Range<u32>> {
    let mut all: Vec<Range<u32>> = unordered.filter(|range| !range.is_empty()).collect();
    all.sort_by_key(|range| (range.start, range.end));
    let mut merged: Vec<Range<u32>> = Vec::new();
    for range in all {
        match merged.last_mut() {
            Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
            _ => merged.push(range),
        }
    }
    merged
}

/// Returns the parts of `these` that are not in `those`. Both must be sorted.
fn without(these: &[Range<u32>], those: &[Range<u32>]) -> Vec<Range<u32>> {
    let mut remaining = Vec::new();
    for range in these {
        let mut from = range.start;
        for other in those.iter().filter(|other| other.start < range.end && range.start < other.end) {
            remaining.push(from..other.start.max(from));
            from = from.max(other.end);
        }
        remaining.push(from..range.end.max(from));
    }
    remaining.retain(|range| !range.is_empty());
    remaining
}

impl Linked {
    /// Returns the address ranges that are unreachable from code that contains only these `constants`.
    pub fn unreachable_from(&self, constants: &BTreeSet<u32>) -> Vec<Range<u32>> {
        let (mut needed, mut deferred) = (BTreeSet::new(), BTreeSet::new());
        for entry in &self.in_code {
            let Some(span) = self.range_of(entry.index) else { continue };
            let address = i64::from(span.start) + entry.addend;
            let is_used = u32::try_from(address).is_ok_and(|address| constants.contains(&address));
            if is_used { &mut needed } else { &mut deferred }.insert(entry.index);
        }
        let pointers = self.pointers();
        follow(&mut needed, &pointers);
        follow(&mut deferred, &pointers);
        let kept = ranges(needed.iter().filter_map(|symbol| self.range_of(*symbol)));
        let unused = ranges(deferred.difference(&needed).filter_map(|symbol| self.range_of(*symbol)));
        without(&unused, &kept).into_iter().filter(|range| range.end - range.start >= MIN_RANGE_BYTES).collect()
    }

    pub fn read(bytes: &[u8]) -> Result<Self> {
        let mut linked = Self::default();
        let mut sections = 0;
        let (mut code_section, mut data_section) = (None, None);
        for payload in Parser::new(0).parse_all(bytes) {
            match payload? {
                Payload::CodeSectionStart { .. } => {
                    code_section = Some(sections);
                    sections += 1;
                }
                Payload::DataSection(segments) => {
                    let data = segments.range().start;
                    data_section = Some(sections);
                    for segment in segments {
                        let segment = segment?;
                        let DataKind::Active { offset_expr, .. } = segment.kind else { continue };
                        let Operator::I32Const { value } = offset_expr.get_operators_reader().read()? else {
                            anyhow::bail!("a data segment whose address is not a number");
                        };
                        let at = segment.range.end - segment.data.len() - data;
                        linked.segments.push((value.cast_unsigned(), at as u32));
                    }
                    sections += 1;
                }
                Payload::CustomSection(custom) => {
                    match custom.as_known() {
                        KnownCustom::Linking(linking) => linked.read_symbols(linking.subsections())?,
                        KnownCustom::Reloc(reloc) => {
                            let entries = reloc.entries().into_iter().collect::<Result<Vec<_>, _>>()?;
                            // Relocations of functions and types are indices, not addresses.
                            let addresses =
                                entries.into_iter().filter(|entry| entry.ty.addend_kind() != RelocAddendKind::None);
                            if Some(reloc.section_index()) == code_section {
                                linked.in_code = addresses.collect();
                            } else if Some(reloc.section_index()) == data_section {
                                linked.in_data = addresses.collect();
                            }
                        }
                        _ => {}
                    }
                    sections += 1;
                }
                other => sections += u32::from(other.as_section().is_some()),
            }
        }
        ensure!(
            !linked.symbols.is_empty() && !linked.in_code.is_empty(),
            "the module was not linked with --emit-relocs"
        );
        Ok(linked)
    }

    fn read_symbols<'a>(&mut self, subsections: wasmparser::Subsections<'a, Linking<'a>>) -> Result<()> {
        for subsection in subsections {
            let Linking::SymbolTable(symbols) = subsection? else { continue };
            for symbol in symbols {
                self.symbols.push(match symbol? {
                    SymbolInfo::Data { symbol, .. } => symbol,
                    _ => None,
                });
            }
        }
        Ok(())
    }

    /// Returns the address range of a symbol.
    fn range_of(&self, symbol: u32) -> Option<Range<u32>> {
        let symbol = self.symbols.get(symbol as usize).copied().flatten()?;
        let (address, _) = self.segments.get(symbol.index as usize)?;
        Some(address + symbol.offset..address + symbol.offset + symbol.size)
    }

    /// Returns, for each symbol, the symbols that its data points to.
    fn pointers(&self) -> BTreeMap<u32, Vec<u32>> {
        let mut owners: Vec<(Range<u32>, u32)> =
            (0..self.symbols.len() as u32).filter_map(|symbol| Some((self.range_of(symbol)?, symbol))).collect();
        owners.sort_by_key(|(range, _)| range.start);
        let longest = owners.iter().map(|(range, _)| range.end - range.start).max().unwrap_or(0);
        let mut pointers: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        for entry in &self.in_data {
            let segment = self.segments.partition_point(|(_, at)| *at <= entry.offset).saturating_sub(1);
            let Some((address, at)) = self.segments.get(segment) else { continue };
            let pointer = address + (entry.offset - at);
            // Symbols can overlap, because strings share common suffixes. The pointer belongs to all that contain it.
            let upto = owners.partition_point(|(range, _)| range.start <= pointer);
            for (range, owner) in owners[..upto].iter().rev().take_while(|(range, _)| range.start + longest > pointer) {
                if range.contains(&pointer) {
                    pointers.entry(*owner).or_default().push(entry.index);
                }
            }
        }
        pointers
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_merged_and_subtracted() {
        let these = ranges([10..20, 0..5, 5..8, 18..30].into_iter());
        assert_eq!(these, [0..8, 10..30]);
        assert_eq!(without(&these, &[6..12, 15..16]), [0..6, 12..15, 16..30]);
        assert_eq!(without(&these, &ranges([0..15, 9..40].into_iter())), []);
    }
}
