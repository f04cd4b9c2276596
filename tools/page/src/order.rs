//! Reorders a module's functions and strips its custom sections, so that it compresses better.
//!
//! gzip has a window of 32 KB. Sorting by name puts similar code together, such as the instances of a generic function,
//! whereas `walrus` sorts by size. The main module is then ordered by the similarity of the code itself.

use std::convert::Infallible;

use anyhow::Result;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, FunctionSectionReader, KnownCustom, Name, Parser, Payload, TypeRef,
};

/// Returns the sorted module. The input must have a name section.
pub fn by_name(bytes: &[u8]) -> Result<Vec<u8>> {
    let (imported, names) = names(bytes)?;
    let mut bodies: Vec<usize> = (0..names.len() - imported).collect();
    bodies.sort_by_key(|body| names[imported + body]);
    Order::new(imported, bodies).apply(bytes)
}

/// Returns the module with similar functions next to each other. This saves 3 % more than [`by_name`], but takes seconds.
#[cfg(feature = "split")]
pub fn by_similarity(bytes: &[u8]) -> Result<Vec<u8>> {
    let bodies: Vec<_> = bodies(bytes)?.into_iter().map(|body| &bytes[body]).collect();
    Order::new(names(bytes)?.0, crate::similar::order(&bodies)).apply(bytes)
}

/// Returns where each function's body is in the module.
#[cfg(feature = "split")]
pub fn bodies(bytes: &[u8]) -> Result<Vec<std::ops::Range<usize>>> {
    let mut bodies = Vec::new();
    for payload in Parser::new(0).parse_all(bytes) {
        if let Payload::CodeSectionEntry(body) = payload? {
            bodies.push(body.range().start as usize..body.range().end as usize);
        }
    }
    Ok(bodies)
}

/// Returns the number of imported functions, and the names of all functions by index.
pub fn names(bytes: &[u8]) -> Result<(usize, Vec<&str>)> {
    let (mut imported, mut names) = (0, Vec::new());
    for payload in Parser::new(0).parse_all(bytes) {
        match payload? {
            Payload::ImportSection(imports) => {
                for import in imports.into_imports() {
                    imported += usize::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::FunctionSection(functions) => names = vec![""; imported + functions.count() as usize],
            Payload::CustomSection(custom) => {
                let KnownCustom::Name(lists) = custom.as_known() else { continue };
                for list in lists {
                    let Name::Function(list) = list? else { continue };
                    for naming in list {
                        let naming = naming?;
                        names[naming.index as usize] = naming.name;
                    }
                }
            }
            _ => {}
        }
    }
    Ok((imported, names))
}

struct Order {
    /// The old indices of the function bodies, in their new order.
    bodies: Vec<usize>,
    /// The new index of each function. Imported functions come first, and keep theirs.
    numbers: Vec<u32>,
}

impl Order {
    fn new(imported: usize, bodies: Vec<usize>) -> Self {
        let mut numbers: Vec<u32> = (0..(imported + bodies.len()) as u32).collect();
        for (new, old) in bodies.iter().enumerate() {
            numbers[imported + old] = (imported + new) as u32;
        }
        Self { bodies, numbers }
    }

    fn apply(mut self, bytes: &[u8]) -> Result<Vec<u8>> {
        let mut module = wasm_encoder::Module::new();
        self.parse_core_module(&mut module, Parser::new(0), bytes)?;
        Ok(module.finish())
    }
}

impl Reencode for Order {
    type Error = Infallible;

    fn function_index(&mut self, function: u32) -> Result<u32, Error> {
        Ok(self.numbers[function as usize])
    }

    fn parse_function_section(&mut self, new: &mut FunctionSection, old: FunctionSectionReader) -> Result<(), Error> {
        let types = old.into_iter().collect::<Result<Vec<_>, _>>()?;
        for body in &self.bodies {
            new.function(types[*body]);
        }
        Ok(())
    }

    fn parse_code_section(&mut self, new: &mut CodeSection, old: CodeSectionReader) -> Result<(), Error> {
        let old = old.into_iter().collect::<Result<Vec<_>, _>>()?;
        self.bodies.clone().into_iter().try_for_each(|body| self.parse_function_body(new, old[body].clone()))
    }

    fn parse_custom_section(&mut self, _: &mut wasm_encoder::Module, _: CustomSectionReader) -> Result<(), Error> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use walrus::ir::{Call, Const, Instr, Value};
    use walrus::{ExportItem, FunctionBuilder, FunctionId, Module};

    use super::*;

    #[test]
    fn functions_are_sorted_by_name_and_calls_keep_their_targets() {
        let mut module = Module::default();
        let nothing = module.types.add(&[], &[]);
        let (imported, _) = module.add_import_func("host", "z", nothing);
        let mut add = |name: &str, mark: i32, calls: FunctionId| {
            let mut builder = FunctionBuilder::new(&mut module.types, &[], &[]);
            builder.name(name.into()).func_body().i32_const(mark).drop().call(calls);
            builder.finish(Vec::new(), &mut module.funcs)
        };
        let b = add("b", 2, imported);
        let c = add("c", 3, b);
        let a = add("a", 1, c);
        module.exports.add("start", a);

        let module = Module::from_buffer(&by_name(&module.emit_wasm()).unwrap()).unwrap();
        let parts = |id| {
            let function = module.funcs.get(id).kind.unwrap_local();
            match function.block(function.entry_block()).instrs.as_slice() {
                [(Instr::Const(Const { value: Value::I32(mark) }), _), _, (Instr::Call(Call { func }), _)] => {
                    (*mark, *func)
                }
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(module.funcs.iter_local().map(|(id, _)| parts(id).0).collect::<Vec<_>>(), [1, 2, 3]);
        assert!(module.funcs.iter().all(|function| function.name.is_none()));
        let ExportItem::Function(start) = module.exports.iter().next().unwrap().item else { panic!("a function") };
        let (first, next) = parts(start);
        let (second, next) = parts(next);
        let (third, next) = parts(next);
        assert_eq!([first, second, third], [1, 3, 2]);
        assert_eq!(module.imports.get_func("host", "z").unwrap(), next);
    }
}
