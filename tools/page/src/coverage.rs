//! Instruments a module to record which of its code runs.

use std::cmp::Reverse;

use anyhow::{Result, ensure};
use walrus::ir::{Const, IfElse, Instr, InstrLocId, InstrSeqId, MemArg, Store, StoreKind, Value};
use walrus::{FunctionId, LocalFunction, Module, ModuleConfig};

/// The name of the exported memory that has one byte, or mark, for each coverage point.
pub const MARKS: &str = "marks";

const PAGE_BYTES: u32 = 65_536;

/// Returns a function's coverage points, always in the same order: the start of each instruction sequence, and the
/// position after each block, loop or conditional branch. The first point is the function's entry.
pub fn points(function: &LocalFunction) -> Vec<(InstrSeqId, usize)> {
    fn walk(function: &LocalFunction, seq: InstrSeqId, points: &mut Vec<(InstrSeqId, usize)>) {
        points.push((seq, 0));
        for (index, (instr, _)) in function.block(seq).instrs.iter().enumerate() {
            match instr {
                Instr::Block(block) => walk(function, block.seq, points),
                Instr::Loop(body) => walk(function, body.seq, points),
                Instr::IfElse(IfElse { consequent, alternative }) => {
                    walk(function, *consequent, points);
                    walk(function, *alternative, points);
                }
                Instr::BrIf(_) => {}
                _ => continue,
            }
            points.push((seq, index + 1));
        }
    }
    let mut points = Vec::new();
    walk(function, function.entry_block(), &mut points);
    points
}

/// Returns the functions that have a body, in the order of their marks.
pub fn with_bodies(module: &Module) -> Vec<FunctionId> {
    module.funcs.iter_local().map(|(id, _)| id).collect()
}

/// Returns the module with code that sets a mark at each coverage point.
///
/// The marks have their own memory. In the program's memory they would shift all addresses, and hash tables, which are
/// seeded with addresses, would take different paths than in the page that ships.
pub fn instrument(module: &[u8]) -> Result<Vec<u8>> {
    let mut module = ModuleConfig::new().parse(module)?;
    let memory = module.memories.add_local(false, false, 1, None, None);
    let mut next = 0;
    for id in with_bodies(&module) {
        let function = module.funcs.get_mut(id).kind.unwrap_local_mut();
        let mut points: Vec<_> = points(function).into_iter().zip(next..).collect();
        next += points.len() as u32;
        // Insert from the end, so that earlier indices stay valid.
        points.sort_by_key(|((_, index), _)| Reverse(*index));
        for ((seq, index), address) in points {
            let mark = [
                Instr::Const(Const { value: Value::I32(0) }),
                Instr::Const(Const { value: Value::I32(1) }),
                Instr::Store(Store {
                    memory,
                    kind: StoreKind::I32_8 { atomic: false },
                    arg: MemArg { align: 1, offset: u64::from(address) },
                }),
            ];
            function.block_mut(seq).instrs.splice(index..index, mark.map(|instr| (instr, InstrLocId::default())));
        }
    }
    module.memories.get_mut(memory).initial = u64::from(next.div_ceil(PAGE_BYTES));
    module.exports.add(MARKS, memory);
    Ok(module.emit_wasm())
}

/// Returns the page with a script that exposes the marks, and makes the page behave as if only the first part had
/// loaded.
pub fn with_hook(html: &str) -> Result<String> {
    ensure!(html.contains("<script"), "index.html starts no program");
    let hook = "<script>document.documentElement.dataset.part = 'first';
        addEventListener('TrunkApplicationStarted', (e) => { window.program = e.detail.wasm });</script>";
    Ok(html.replacen("<script", &format!("{hook}<script"), 1))
}
