//! Splits a module into a first part with the code that first visits need, and the full program that replaces it.
//!
//! Both share memory, tables and globals. The first part calls each missing function through a table slot, which
//! initially holds a stub for that function's type. The stub loads the full program, which writes its own functions
//! into all slots, and then calls the slot again. From then on, every call through the table goes to the full program.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use anyhow::{Context as _, Result, bail, ensure};
use walrus::ir::{Call, Const, GlobalGet, GlobalSet, Instr, Load, Store, UnaryOp, Value};
use walrus::passes::gc;
use walrus::{
    ConstExpr, DataId, DataKind, ElementId, ElementItems, ElementKind, ExportId, ExportItem, FunctionBuilder,
    FunctionId, FunctionKind, GlobalId, GlobalKind, LocalId, MemoryId, Module, TableId, TypeId, ValType,
};

use crate::cold::{self, each, plain};
use crate::coverage::{points, with_bodies};
use crate::data::Linked;
use crate::order::by_name;

/// The module name under which the full program imports from the first part.
const FIRST: &str = "first";

/// The largest module that Chromium compiles synchronously, as a stub requires.
const MAX_MODULE_BYTES: usize = 8 << 20;

/// Functions whose names contain one of these take the same paths in every first visit.
const OURS: [&str; 2] = ["ha_lab", "yew"];

/// The unsplit program, and which of its coverage [`points`] first visits reach.
#[derive(Clone, Copy)]
pub struct Program<'a> {
    pub bytes: &'a [u8],
    pub reached: &'a [bool],
}

/// The modules of a split program.
pub struct Split {
    pub first: Vec<u8>,
    /// The data that the first part lacks. It is a module of its own because of [`MAX_MODULE_BYTES`].
    pub data: Vec<u8>,
    /// The code of the full program.
    pub code: Vec<u8>,
}

/// Splits the program. `linked` is the linker's output.
pub fn in_two(program: Program, linked: &[u8]) -> Result<Split> {
    let mut first = Parts::of(program)?;
    let slots = first.make_first_part();
    let deferred = Linked::read(linked)?.unreachable_from(&first.constants());
    let pieces = first.take_data(&deferred)?;
    let mut whole = Parts::of(program)?;
    whole.make_full_program(&slots)?;
    let code = by_name(&whole.module.emit_wasm())?;
    ensure!(
        code.len() <= MAX_MODULE_BYTES,
        "the full program has {} bytes of code, and Chromium can load only {MAX_MODULE_BYTES} on demand",
        code.len()
    );
    Ok(Split { first: by_name(&first.module.emit_wasm())?, data: data_module(pieces), code })
}

/// Returns a module that writes `pieces` to their addresses in the first part's memory.
fn data_module(pieces: Vec<(u32, Vec<u8>)>) -> Vec<u8> {
    let mut module = Module::default();
    let (memory, _) = module.add_import_memory(FIRST, "m", false, false, 0, None, None);
    put_data(&mut module, memory, pieces);
    module.emit_wasm()
}

fn put_data(module: &mut Module, memory: MemoryId, pieces: impl IntoIterator<Item = (u32, Vec<u8>)>) {
    for (address, bytes) in pieces.into_iter().filter(|(_, bytes)| !bytes.is_empty()) {
        let offset = ConstExpr::Value(Value::I32(address.cast_signed()));
        let id = module.data.add(DataKind::Active { memory, offset }, bytes);
        module.memories.get_mut(memory).data_segments.insert(id);
    }
}

/// Lists the first part's functions with their sizes in instructions, largest first.
pub fn largest(program: Program) -> Result<String> {
    let parts = Parts::of(program)?;
    let mut list: Vec<(u64, String)> = Vec::new();
    for id in parts.functions.iter().filter(|id| parts.kept.contains(id)) {
        let function = parts.module.funcs.get(*id);
        let name = function.name.clone().unwrap_or_default();
        list.push((function.kind.unwrap_local().size(), format!("{:#}", rustc_demangle::demangle(&name))));
    }
    list.sort_by(|a, b| b.cmp(a));
    let lines: Vec<String> = list.into_iter().map(|(size, name)| format!("{size:6} {name}")).collect();
    Ok(lines.join("\n"))
}

/// A parsed module with its items in order, so that the items of two parses can be matched.
struct Parts {
    module: Module,
    /// All functions. The outlined ones come last.
    functions: Vec<FunctionId>,
    /// The functions of the first part.
    kept: BTreeSet<FunctionId>,
    functions_table: TableId,
    tables: Vec<TableId>,
    memory: MemoryId,
    globals: Vec<GlobalId>,
}

impl Parts {
    fn of(program: Program) -> Result<Self> {
        let mut module = Module::from_buffer(program.bytes)?;
        let (mut kept, mut reached) = (BTreeSet::new(), program.reached);
        for id in with_bodies(&module) {
            let points = points(module.funcs.get(id).kind.unwrap_local()).len();
            let (own, others) = reached.split_at_checked(points).context("the marks belong to another module")?;
            reached = others;
            if own[0] {
                kept.insert(id);
                // Don't outline library code: a collection or the allocator may take another path the next time.
                let name = module.funcs.get(id).name.as_deref().unwrap_or_default();
                if OURS.iter().any(|crate_name| name.contains(crate_name)) {
                    cold::outline(&mut module, id, own);
                }
            }
        }
        // The page's script may call these at any time.
        kept.extend(module.exports.iter().filter_map(|export| match export.item {
            ExportItem::Function(id) => Some(id),
            _ => None,
        }));
        // The rest is padding in the last page of marks.
        ensure!(!reached.contains(&true), "the marks belong to another module");
        let memory = module.memories.iter().next().context("a memory")?.id();
        Ok(Self {
            functions: module.funcs.iter().map(walrus::Function::id).collect(),
            kept,
            functions_table: module.tables.main_function_table()?.context("a table of functions")?,
            tables: module.tables.iter().map(walrus::Table::id).collect(),
            memory,
            globals: module.globals.iter().map(walrus::Global::id).collect(),
            module,
        })
    }

    /// Turns the module into the first part. Returns the indices of the missing functions that got new table slots, in
    /// slot order.
    fn make_first_part(&mut self) -> Vec<usize> {
        let stubs = Stubs::new(self);
        let new = self.call_through_table(&stubs);
        let module = &mut self.module;
        for (position, table) in self.tables.iter().enumerate() {
            module.exports.add(&format!("t{position}"), *table);
        }
        module.exports.add("m", self.memory);
        for (position, global) in self.globals.iter().enumerate() {
            module.exports.add(&format!("g{position}"), *global);
        }
        gc::run(module);
        new
    }

    fn is_missing(&self, id: FunctionId) -> bool {
        !self.kept.contains(&id) && matches!(self.module.funcs.get(id).kind, FunctionKind::Local(_))
    }

    /// Replaces missing functions in the table with stubs, and returns their slots.
    fn empty_slots(&mut self, stubs: &Stubs) -> BTreeMap<FunctionId, u32> {
        let mut slots = BTreeMap::new();
        let elements: Vec<ElementId> = self.module.elements.iter().map(walrus::Element::id).collect();
        for id in elements {
            let element = self.module.elements.get(id);
            let ElementKind::Active { offset: ConstExpr::Value(Value::I32(from)), .. } = element.kind else { continue };
            let ElementItems::Functions(mut functions) = element.items.clone() else { continue };
            for (slot, function) in (from.cast_unsigned()..).zip(&mut functions) {
                if self.is_missing(*function) {
                    slots.insert(*function, slot);
                    *function = stubs.of(&self.module, *function);
                }
            }
            self.module.elements.get_mut(id).items = ElementItems::Functions(functions);
        }
        slots
    }

    /// Redirects calls of missing functions through the table. Returns the indices of those that got new slots.
    fn call_through_table(&mut self, stubs: &Stubs) -> Vec<usize> {
        let mut slots = self.empty_slots(stubs);
        let positions: BTreeMap<FunctionId, usize> = self.functions.iter().copied().zip(0..).collect();
        let first_new = self.module.tables.get(self.functions_table).initial as u32;
        let mut new = Vec::new();
        for id in &self.kept {
            let sequences: BTreeSet<_> =
                points(self.module.funcs.get(*id).kind.unwrap_local()).into_iter().map(|(seq, _)| seq).collect();
            for seq in sequences {
                let mut instrs = Vec::new();
                for (instr, at) in self.module.funcs.get(*id).kind.unwrap_local().block(seq).instrs.clone() {
                    match instr {
                        Instr::Call(Call { func }) if self.is_missing(func) => {
                            let slot = *slots.entry(func).or_insert_with(|| {
                                new.push(positions[&func]);
                                first_new + new.len() as u32 - 1
                            });
                            instrs.push(plain(Const { value: Value::I32(slot.cast_signed()) }));
                            instrs.push(plain(GlobalSet { global: stubs.slot }));
                            instrs.push(plain(Call { func: stubs.of(&self.module, func) }));
                        }
                        Instr::CallIndirect(_) => {
                            instrs.push(plain(GlobalSet { global: stubs.slot }));
                            instrs.push(plain(GlobalGet { global: stubs.slot }));
                            instrs.push((instr, at));
                        }
                        _ => instrs.push((instr, at)),
                    }
                }
                self.module.funcs.get_mut(*id).kind.unwrap_local_mut().block_mut(seq).instrs = instrs;
            }
        }
        grow(&mut self.module, self.functions_table, new.len());
        new
    }

    /// Returns every constant in the code that may be an address.
    fn constants(&self) -> BTreeSet<u32> {
        let mut constants = BTreeSet::new();
        for (_, function) in self.module.funcs.iter_local() {
            each(function, &function.block(function.entry_block()).instrs, &mut |instr| match instr {
                Instr::Const(Const { value: Value::I32(value) }) => drop(constants.insert(value.cast_unsigned())),
                Instr::Load(Load { arg, .. }) | Instr::Store(Store { arg, .. }) => {
                    constants.insert(arg.offset as u32);
                }
                _ => {}
            });
        }
        constants
    }

    /// Removes these address ranges from the data segments, and returns their contents.
    fn take_data(&mut self, data: &[Range<u32>]) -> Result<Vec<(u32, Vec<u8>)>> {
        let mut taken = Vec::new();
        for (start, bytes) in self.take_segments()? {
            let mut from = start;
            let end = start + bytes.len() as u32;
            let part = |range: Range<u32>| bytes[(range.start - start) as usize..(range.end - start) as usize].to_vec();
            for range in data.iter().filter(|range| start <= range.start && range.end <= end) {
                put_data(&mut self.module, self.memory, [(from, part(from..range.start))]);
                taken.push((range.start, part(range.clone())));
                from = range.end;
            }
            put_data(&mut self.module, self.memory, [(from, part(from..end))]);
        }
        Ok(taken)
    }

    /// Removes all data segments, and returns their addresses and contents.
    fn take_segments(&mut self) -> Result<Vec<(u32, Vec<u8>)>> {
        let segments: Vec<DataId> = self.module.data.iter().map(walrus::Data::id).collect();
        let taken = segments.iter().map(|id| {
            let segment = self.module.data.get(*id);
            let DataKind::Active { offset: ConstExpr::Value(Value::I32(start)), .. } = segment.kind else {
                bail!("a data segment whose address is not a number")
            };
            Ok((start.cast_unsigned(), segment.value.clone()))
        });
        let taken = taken.collect::<Result<_>>()?;
        self.module.memories.get_mut(self.memory).data_segments.clear();
        for id in segments {
            self.module.data.delete(id);
        }
        Ok(taken)
    }

    /// Turns the module into the full program, which uses the first part's memory and fills its table. `slots` are the
    /// indices of the functions for the new slots.
    fn make_full_program(&mut self, slots: &[usize]) -> Result<()> {
        self.take_segments()?;
        let module = &mut self.module;
        let exports: Vec<ExportId> = module.exports.iter().map(walrus::Export::id).collect();
        for id in exports {
            module.exports.delete(id);
        }
        module.start = None;

        let table = self.functions_table;
        let first_new = grow(module, table, slots.len());
        let offset = ConstExpr::Value(Value::I32(first_new.cast_signed()));
        let functions = slots.iter().map(|position| self.functions[*position]).collect();
        let element = module.elements.add(ElementKind::Active { table, offset }, ElementItems::Functions(functions));
        module.tables.get_mut(table).elem_segments.insert(element);

        for (position, table) in self.tables.iter().enumerate() {
            module.tables.get_mut(*table).import = Some(module.imports.add(FIRST, &format!("t{position}"), *table));
        }
        module.memories.get_mut(self.memory).import = Some(module.imports.add(FIRST, "m", self.memory));
        for (position, global) in self.globals.iter().enumerate() {
            let import = module.imports.add(FIRST, &format!("g{position}"), *global);
            module.globals.get_mut(*global).kind = GlobalKind::Import(import);
        }
        Ok(())
    }
}

/// The stubs that are called in place of missing functions, one for each function type.
struct Stubs {
    /// The global that holds the table slot being called.
    slot: GlobalId,
    by_type: BTreeMap<TypeId, FunctionId>,
}

impl Stubs {
    fn new(parts: &mut Parts) -> Self {
        let types: BTreeSet<TypeId> = parts.functions.iter().map(|id| parts.module.funcs.get(*id).ty()).collect();
        let module = &mut parts.module;
        let zero = ConstExpr::Value(Value::I32(0));
        let slot = module.globals.add_local(ValType::I32, true, false, zero.clone());
        let is_whole = module.globals.add_local(ValType::I32, true, false, zero);
        module.exports.add("isWhole", is_whole);
        let void_type = module.types.add(&[], &[]);
        let (need_whole, _) = module.add_import_func("more", "needWhole", void_type);
        let by_type = types.into_iter().map(|ty| {
            let (parameters, results) =
                (module.types.get(ty).params().to_vec(), module.types.get(ty).results().to_vec());
            let mut builder = FunctionBuilder::new(&mut module.types, &parameters, &results);
            let arguments: Vec<LocalId> = parameters.iter().map(|parameter| module.locals.add(*parameter)).collect();
            let mut body = builder.func_body();
            body.global_get(is_whole).unop(UnaryOp::I32Eqz).if_else(
                None,
                |if_not_loaded| {
                    if_not_loaded.call(need_whole).i32_const(1).global_set(is_whole);
                },
                |_| {},
            );
            for argument in &arguments {
                body.local_get(*argument);
            }
            body.global_get(slot).call_indirect(ty, parts.functions_table);
            (ty, builder.finish(arguments, &mut module.funcs))
        });
        let by_type = by_type.collect();
        Self { slot, by_type }
    }

    fn of(&self, module: &Module, function: FunctionId) -> FunctionId {
        self.by_type[&module.funcs.get(function).ty()]
    }
}

fn grow(module: &mut Module, table: TableId, by: usize) -> u32 {
    let table = module.tables.get_mut(table);
    let slots = table.initial;
    table.initial += by as u64;
    if let Some(maximum) = &mut table.maximum {
        *maximum = (*maximum).max(table.initial);
    }
    slots as u32
}
