//! Removes the function types that a module doesn't use.
//!
//! The splitter copies all of the program's types into each module, which is most of a small one.

use std::convert::Infallible;

use anyhow::Result;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{Module, TypeSection};
use wasmparser::{Parser, TypeSectionReader};

/// Returns the module without its unused types.
pub fn prune(bytes: &[u8]) -> Result<Vec<u8>> {
    let (mut used, mut module) = (Used(Vec::new()), Module::new());
    // The types come before their uses, so a first pass has to find those.
    used.parse_core_module(&mut Module::new(), Parser::new(0), bytes)?;
    used.parse_core_module(&mut module, Parser::new(0), bytes)?;
    Ok(module.finish())
}

/// The old indices of the types that have been used, in their new order.
struct Used(Vec<u32>);

impl Reencode for Used {
    type Error = Infallible;

    fn type_index(&mut self, old: u32) -> Result<u32, Error> {
        let new = self.0.iter().position(|used| *used == old).unwrap_or_else(|| {
            self.0.push(old);
            self.0.len() - 1
        });
        Ok(new as u32)
    }

    fn parse_type_section(&mut self, new: &mut TypeSection, old: TypeSectionReader) -> Result<(), Error> {
        let old = old.into_iter_err_on_gc_types().collect::<Result<Vec<_>, _>>()?;
        for index in self.0.clone() {
            new.ty().func_type(&self.func_type(old[index as usize].clone())?);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use walrus::{FunctionBuilder, Module, ValType};

    #[test]
    fn only_the_used_types_are_left_and_functions_keep_theirs() {
        let mut module = Module::default();
        module.types.add(&[ValType::I32], &[]);
        let imported = module.types.add(&[ValType::F64], &[]);
        module.add_import_func("host", "f", imported);
        let mut builder = FunctionBuilder::new(&mut module.types, &[], &[ValType::I64]);
        builder.func_body().i64_const(7);
        builder.finish(Vec::new(), &mut module.funcs);
        assert_eq!(
            Module::from_buffer(&module.emit_wasm())
                .unwrap()
                .types
                .iter()
                .filter(|ty| ty.params() == [ValType::I32])
                .count(),
            1
        );

        let pruned = Module::from_buffer(&super::prune(&module.emit_wasm()).unwrap()).unwrap();
        assert!(pruned.types.iter().all(|ty| ty.params() != [ValType::I32]));
        let signatures: Vec<_> =
            pruned.funcs.iter().map(|function| pruned.types.params_results(function.ty())).collect();
        assert_eq!(signatures, [(&[ValType::F64][..], &[][..]), (&[], &[ValType::I64])]);
    }
}
