//! Outlines cold code: moves what never ran into separate functions, which the first part can leave out.
//!
//! In WebAssembly, control reaches an instruction only through the previous one in its sequence, so the unreached part
//! of a sequence is always its tail. Each tail becomes a function. Its parameters are the locals that it reads. Its
//! results are the live locals that it writes and, if it has several exits, the one that it took.

use std::collections::{BTreeMap, BTreeSet};

use walrus::ir::{
    Block, Br, BrIf, BrTable, Call, Const, IfElse, Instr, InstrLocId, InstrSeqId, InstrSeqType, LocalGet, LocalId,
    LocalSet, LocalTee, Loop, Return, Unreachable, Value,
};
use walrus::{FunctionBuilder, FunctionId, LocalFunction, Module, ModuleLocals, ModuleTypes, ValType};

use crate::coverage::points;

type Instrs = Vec<(Instr, InstrLocId)>;
type Locals = BTreeSet<LocalId>;
/// A sequence from this instruction to its end.
type Tail = (InstrSeqId, usize);

/// How control leaves a tail. Falling through sorts last.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Exit {
    /// To this label.
    Branch(InstrSeqId),
    /// Out of the function.
    Return,
    /// Past the end of the sequence.
    Fall,
}

/// Outlines the unreached code of a function. `reached` has an entry for each of its coverage [`points`].
pub fn outline(module: &mut Module, id: FunctionId, reached: &[bool]) {
    let Module { funcs, types, locals, .. } = module;
    let function = funcs.get(id).kind.unwrap_local();
    let reached = points(function).into_iter().zip(reached.iter().copied()).collect();
    let mut tails = Vec::new();
    find(function, function.entry_block(), &reached, &mut tails);
    let mut liveness = Liveness::default();
    liveness.after.insert(function.entry_block(), Locals::new());
    liveness.before(function, &function.block(function.entry_block()).instrs, Locals::new());
    let outlined: Vec<(Tail, Outlined)> = tails
        .into_iter()
        .filter_map(|tail| Some((tail, Outlined::new(function, tail, &liveness, types, locals)?)))
        .collect();
    let name = funcs.get(id).name.clone().unwrap_or_default();
    for ((seq, from), mut outlined) in outlined {
        outlined.builder.name(name.clone());
        let call = Instr::Call(Call { func: outlined.builder.finish(outlined.inputs.clone(), &mut module.funcs) });
        let function = module.funcs.get_mut(id).kind.unwrap_local_mut();
        let replacement = outlined.call_site.replacement(function, &outlined.inputs, call);
        let body = &mut function.block_mut(seq).instrs;
        body.truncate(from);
        body.extend(replacement);
    }
}

/// Collects the tails that were not reached although the code before them was.
fn find(function: &LocalFunction, seq: InstrSeqId, reached: &BTreeMap<Tail, bool>, tails: &mut Vec<Tail>) {
    if !reached[&(seq, 0)] {
        tails.push((seq, 0));
        return;
    }
    for (index, (instr, _)) in function.block(seq).instrs.iter().enumerate() {
        for seq in inner(instr) {
            find(function, seq, reached, tails);
        }
        if reached.get(&(seq, index + 1)) == Some(&false) {
            tails.push((seq, index + 1));
            return;
        }
    }
}

/// Returns the sequences nested in an instruction.
fn inner(instr: &Instr) -> Vec<InstrSeqId> {
    match instr {
        Instr::Block(Block { seq }) | Instr::Loop(Loop { seq }) => vec![*seq],
        Instr::IfElse(IfElse { consequent, alternative }) => vec![*consequent, *alternative],
        _ => Vec::new(),
    }
}

/// Returns the labels that an instruction branches to.
fn targets(instr: &Instr) -> Vec<InstrSeqId> {
    match instr {
        Instr::Br(Br { block }) | Instr::BrIf(BrIf { block }) => vec![*block],
        Instr::BrTable(BrTable { blocks, default }) => blocks.iter().copied().chain([*default]).collect(),
        _ => Vec::new(),
    }
}

/// Visits every instruction, including nested ones.
pub fn each(function: &LocalFunction, instrs: &[(Instr, InstrLocId)], visit: &mut impl FnMut(&Instr)) {
    for (instr, _) in instrs {
        visit(instr);
        for seq in inner(instr) {
            each(function, &function.block(seq).instrs, visit);
        }
    }
}

/// The result of liveness analysis.
#[derive(Default)]
struct Liveness {
    /// The locals that are live after each sequence, which is where its label leads unless it is a loop.
    after: BTreeMap<InstrSeqId, Locals>,
    /// The locals that are live at the start of each loop, which is where its label leads.
    loops: BTreeMap<InstrSeqId, Locals>,
}

impl Liveness {
    fn at_label(&self, label: InstrSeqId) -> &Locals {
        self.loops.get(&label).unwrap_or_else(|| &self.after[&label])
    }

    /// Returns the locals that are live before `instrs`, given those that are live after them.
    fn before(&mut self, function: &LocalFunction, instrs: &[(Instr, InstrLocId)], mut live: Locals) -> Locals {
        for (instr, _) in instrs.iter().rev() {
            match instr {
                Instr::LocalGet(LocalGet { local }) => drop(live.insert(*local)),
                Instr::LocalSet(LocalSet { local }) | Instr::LocalTee(LocalTee { local }) => drop(live.remove(local)),
                Instr::Return(_) | Instr::Unreachable(_) => live.clear(),
                Instr::Loop(Loop { seq }) => {
                    self.after.insert(*seq, live.clone());
                    let mut at_start = Locals::new();
                    loop {
                        self.loops.insert(*seq, at_start.clone());
                        let updated = self.before(function, &function.block(*seq).instrs, live.clone());
                        if updated == at_start {
                            break;
                        }
                        at_start = updated;
                    }
                    live = at_start;
                }
                _ => {
                    let mut before = Locals::new();
                    for seq in inner(instr) {
                        self.after.insert(seq, live.clone());
                        before.append(&mut self.before(function, &function.block(seq).instrs, live.clone()));
                    }
                    for label in targets(instr) {
                        before.extend(self.at_label(label));
                    }
                    if inner(instr).is_empty() && !matches!(instr, Instr::Br(_) | Instr::BrTable(_)) {
                        before.append(&mut live);
                    }
                    live = before;
                }
            }
        }
        live
    }
}

/// How the original function continues after calling an outlined tail.
struct CallSite {
    exits: Vec<Exit>,
    outputs: Vec<LocalId>,
    /// Temporaries for the original function's results, if returning is one of several exits.
    results: Vec<LocalId>,
}

/// A tail as a separate function.
struct Outlined {
    builder: FunctionBuilder,
    inputs: Vec<LocalId>,
    call_site: CallSite,
}

impl Outlined {
    /// Returns `None` if the call would be no shorter than the tail, or if an exit carries values on the stack.
    fn new(
        function: &LocalFunction,
        (seq, from): Tail,
        liveness: &Liveness,
        types: &mut ModuleTypes,
        locals: &mut ModuleLocals,
    ) -> Option<Self> {
        let instrs = &function.block(seq).instrs[from..];
        let entry = function.entry_block();
        let returned = types.get(function.ty()).results().to_vec();
        let (mut size, mut nested_labels, mut written, mut exits) =
            (0, BTreeSet::new(), Locals::new(), BTreeSet::new());
        each(function, instrs, &mut |instr| {
            size += 1;
            nested_labels.extend(inner(instr));
            exits.extend(targets(instr).into_iter().map(Exit::Branch));
            match instr {
                Instr::LocalSet(LocalSet { local }) | Instr::LocalTee(LocalTee { local }) => {
                    written.insert(*local);
                }
                Instr::Return(_) => drop(exits.insert(Exit::Return)),
                _ => {}
            }
        });
        exits.retain(|exit| !matches!(exit, Exit::Branch(label) if nested_labels.contains(label)));
        let jumps_out = exits.remove(&Exit::Branch(entry));
        if jumps_out {
            exits.insert(Exit::Return);
        }
        let falls = !matches!(
            instrs.last(),
            Some((Instr::Br(_) | Instr::BrTable(_) | Instr::Return(_) | Instr::Unreachable(_), _))
        );
        if falls {
            exits.insert(if seq == entry { Exit::Return } else { Exit::Fall });
        }
        let is_supported = |exit: &Exit| match exit {
            Exit::Branch(label) => liveness.loops.contains_key(label) || is_plain(function, *label),
            Exit::Return => returned.is_empty() || exits.len() == 1 || !(jumps_out || falls && seq == entry),
            Exit::Fall => is_plain(function, seq),
        };
        if !exits.iter().all(is_supported) {
            return None;
        }
        let exits: Vec<Exit> = exits.into_iter().collect();

        let live_outputs: Locals = exits
            .iter()
            .flat_map(|exit| match exit {
                Exit::Branch(label) => liveness.at_label(*label).clone(),
                Exit::Return => Locals::new(),
                Exit::Fall => liveness.after[&seq].clone(),
            })
            .filter(|local| written.contains(local))
            .collect();
        let mut inside = Liveness::default();
        for exit in &exits {
            if let Exit::Branch(label) = exit {
                inside.after.insert(*label, liveness.at_label(*label).intersection(&live_outputs).copied().collect());
            }
        }
        inside.after.insert(entry, Locals::new());
        let live_at_end = if exits.contains(&Exit::Fall) { live_outputs.clone() } else { Locals::new() };
        let inputs: Vec<LocalId> = inside.before(function, instrs, live_at_end).into_iter().collect();

        // A tail that can only return passes on the original function's results directly.
        let results: Vec<LocalId> = if exits.contains(&Exit::Return) && exits.len() > 1 {
            returned.iter().map(|ty| locals.add(*ty)).collect()
        } else {
            Vec::new()
        };
        let call_site =
            CallSite { exits, outputs: live_outputs.into_iter().chain(results.iter().copied()).collect(), results };
        // The size of the replacement: arguments, the indirect call, results, and the branch to each exit.
        if size < inputs.len() + 3 + call_site.outputs.len() + 2 * call_site.exits.len() {
            return None;
        }
        let builder = call_site.build(function, instrs, &inputs, &returned, types, locals);
        Some(Self { builder, inputs, call_site })
    }
}

/// Whether a sequence leaves no values on the stack.
fn is_plain(function: &LocalFunction, seq: InstrSeqId) -> bool {
    matches!(function.block(seq).ty, InstrSeqType::Simple(None))
}

pub fn plain(instr: impl Into<Instr>) -> (Instr, InstrLocId) {
    (instr.into(), InstrLocId::default())
}

impl CallSite {
    /// Builds the outlined function. Each exit has a block around the body, after which the exit's number is returned.
    fn build(
        &self,
        function: &LocalFunction,
        instrs: &[(Instr, InstrLocId)],
        inputs: &[LocalId],
        returned: &[ValType],
        types: &mut ModuleTypes,
        locals: &ModuleLocals,
    ) -> FunctionBuilder {
        let type_of = |local: &LocalId| locals.get(*local).ty();
        let parameters: Vec<ValType> = inputs.iter().map(type_of).collect();
        if let [] | [Exit::Return] = self.exits.as_slice() {
            let results = if self.exits.is_empty() { &[] } else { returned };
            let mut builder = FunctionBuilder::new(types, &parameters, results);
            let labels = BTreeMap::from([(function.entry_block(), builder.func_body_id())]);
            let body = self.copy(function, instrs, labels, None, &mut builder);
            *builder.func_body().instrs_mut() = body;
            return builder;
        }
        let several = self.exits.len() > 1;
        let results: Vec<ValType> =
            several.then_some(ValType::I32).into_iter().chain(self.outputs.iter().map(type_of)).collect();
        let mut builder = FunctionBuilder::new(types, &parameters, &results);
        let exit_blocks: Vec<InstrSeqId> = self.exits.iter().map(|_| builder.dangling_instr_seq(None).id()).collect();
        let (mut labels, mut returns) = (BTreeMap::new(), None);
        for (exit, exit_block) in self.exits.iter().zip(&exit_blocks) {
            match exit {
                Exit::Branch(label) => drop(labels.insert(*label, *exit_block)),
                Exit::Return => {
                    labels.insert(function.entry_block(), *exit_block);
                    returns = Some(*exit_block);
                }
                Exit::Fall => {}
            }
        }
        let mut body = self.copy(function, instrs, labels, returns, &mut builder);
        for (code, exit_block) in (0_i32..).zip(exit_blocks).collect::<Vec<_>>().into_iter().rev() {
            *builder.instr_seq(exit_block).instrs_mut() = body;
            body = vec![plain(Block { seq: exit_block })];
            if several {
                body.push(plain(Const { value: Value::I32(code) }));
            }
            body.extend(self.outputs.iter().map(|local| plain(LocalGet { local: *local })));
            if code > 0 {
                body.push(plain(Return {}));
            }
        }
        *builder.func_body().instrs_mut() = body;
        builder
    }

    /// Copies instructions into the new function, mapping their labels. `returns` is the label that replaces `return`.
    fn copy(
        &self,
        function: &LocalFunction,
        instrs: &[(Instr, InstrLocId)],
        labels: BTreeMap<InstrSeqId, InstrSeqId>,
        returns: Option<InstrSeqId>,
        builder: &mut FunctionBuilder,
    ) -> Instrs {
        let mut copy = Copy { function, labels, returns, results: &self.results };
        copy.instrs(instrs, builder)
    }

    /// Returns the instructions that replace the tail.
    fn replacement(&self, function: &mut LocalFunction, inputs: &[LocalId], call: Instr) -> Instrs {
        let mut body: Instrs = inputs.iter().map(|local| plain(LocalGet { local: *local })).collect();
        body.push(plain(call));
        if let [Exit::Return] = self.exits.as_slice() {
            body.push(plain(Return {}));
            return body;
        }
        body.extend(self.outputs.iter().rev().map(|local| plain(LocalSet { local: *local })));
        match self.exits.as_slice() {
            [] => body.push(plain(Unreachable {})),
            [Exit::Branch(label)] => body.push(plain(Br { block: *label })),
            [_] => {}
            several => {
                let builder = function.builder_mut();
                let (fall_label, return_label) =
                    (builder.dangling_instr_seq(None).id(), builder.dangling_instr_seq(None).id());
                let mut labels: Vec<InstrSeqId> = several
                    .iter()
                    .map(|exit| match exit {
                        Exit::Branch(label) => *label,
                        Exit::Return => return_label,
                        Exit::Fall => fall_label,
                    })
                    .collect();
                let default = labels.pop().expect("a branch table has a default label");
                body.push(plain(BrTable { blocks: labels.into(), default }));
                for (seq, exit) in [(return_label, Exit::Return), (fall_label, Exit::Fall)] {
                    if several.contains(&exit) {
                        function.block_mut(seq).instrs = body;
                        body = vec![plain(Block { seq })];
                        if exit == Exit::Return {
                            body.extend(self.results.iter().map(|local| plain(LocalGet { local: *local })));
                            body.push(plain(Return {}));
                        }
                    }
                }
            }
        }
        body
    }
}

struct Copy<'a> {
    function: &'a LocalFunction,
    labels: BTreeMap<InstrSeqId, InstrSeqId>,
    returns: Option<InstrSeqId>,
    results: &'a [LocalId],
}

impl Copy<'_> {
    fn instrs(&mut self, instrs: &[(Instr, InstrLocId)], builder: &mut FunctionBuilder) -> Instrs {
        let mut copied = Instrs::new();
        for (instr, at) in instrs {
            let instr = match instr {
                Instr::Block(Block { seq }) => Block { seq: self.seq(*seq, builder) }.into(),
                Instr::Loop(Loop { seq }) => Loop { seq: self.seq(*seq, builder) }.into(),
                Instr::IfElse(IfElse { consequent, alternative }) => {
                    let consequent = self.seq(*consequent, builder);
                    IfElse { consequent, alternative: self.seq(*alternative, builder) }.into()
                }
                Instr::Br(Br { block }) => Br { block: self.labels[block] }.into(),
                Instr::BrIf(BrIf { block }) => BrIf { block: self.labels[block] }.into(),
                Instr::BrTable(BrTable { blocks, default }) => {
                    let blocks = blocks.iter().map(|block| self.labels[block]).collect();
                    BrTable { blocks, default: self.labels[default] }.into()
                }
                Instr::Return(_) if self.returns.is_some() => {
                    copied.extend(self.results.iter().rev().map(|local| plain(LocalSet { local: *local })));
                    Br { block: self.returns.expect("checked by the match guard") }.into()
                }
                other => other.clone(),
            };
            copied.push((instr, *at));
        }
        copied
    }

    fn seq(&mut self, seq: InstrSeqId, builder: &mut FunctionBuilder) -> InstrSeqId {
        let old = self.function.block(seq);
        let new = builder.dangling_instr_seq(old.ty).id();
        self.labels.insert(seq, new);
        let instrs = self.instrs(&old.instrs, builder);
        *builder.instr_seq(new).instrs_mut() = instrs;
        new
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;
    use std::process::{Command, Stdio};

    use walrus::ir::{BinaryOp, UnaryOp};
    use walrus::{InstrSeqBuilder, ModuleConfig};

    use super::*;

    /// Arguments of the example, and its results. They take every exit of its loop.
    const CALLS: [([i32; 2], i32); 6] =
        [([0, 5], 4), ([3, 5], 4), ([3, 8], 7), ([1, 100], 99), ([3, 500], 499), ([3, 2000], 2001)];

    /// Reads modules and arguments as JSON, and prints each module's results.
    const RUN: &str = "
        const [modules, calls] = JSON.parse(require('node:fs').readFileSync(0, 'utf8'));
        const run = bytes => {
            const { sum } = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(bytes))).exports;
            return calls.map(call => sum(...call));
        };
        console.log(JSON.stringify(modules.map(run)));";

    /// A function that counts down in a loop with four exits: fall through, branch out, continue, and return.
    fn example() -> (Module, FunctionId) {
        let mut module = Module::with_config(ModuleConfig::new());
        let mut builder = FunctionBuilder::new(&mut module.types, &[ValType::I32, ValType::I32], &[ValType::I32]);
        let [left, sum] = [(); 2].map(|()| module.locals.add(ValType::I32));
        // Subtracts 1, with enough instructions to make a call shorter.
        let decrement = |to: &mut InstrSeqBuilder, local: LocalId| {
            for number in [1, -2, 4, -4] {
                to.local_get(local).i32_const(number).binop(BinaryOp::I32Add).local_set(local);
            }
        };
        builder.func_body().block(None, |done| {
            let done_id = done.id();
            done.loop_(None, |again| {
                let again_id = again.id();
                again.local_get(left).unop(UnaryOp::I32Eqz).br_if(done_id);
                decrement(again, left);
                again.block(None, |small| {
                    let small_id = small.id();
                    small.local_get(sum).i32_const(100).binop(BinaryOp::I32LtU).br_if(small_id);
                    small.local_get(sum).i32_const(1000).binop(BinaryOp::I32GtU).br_if(done_id);
                    decrement(small, sum);
                    small.local_get(sum).return_();
                });
                again.local_get(sum).i32_const(7).binop(BinaryOp::I32And).br_if(again_id);
                decrement(again, sum);
            });
            decrement(done, left);
        });
        decrement(&mut builder.func_body(), sum);
        builder.func_body().local_get(sum).local_get(left).binop(BinaryOp::I32Add);
        let id = builder.finish(vec![left, sum], &mut module.funcs);
        module.exports.add("sum", id);
        (module, id)
    }

    /// Runs the modules in Node.js, and returns the results of each for the arguments in `CALLS`.
    fn results(modules: &[&Vec<u8>]) -> Vec<Vec<i32>> {
        let mut node = Command::new("node")
            .args(["--eval", RUN])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("Node.js is installed");
        let input = serde_json::to_vec(&(modules, CALLS.map(|(arguments, _)| arguments))).unwrap();
        node.stdin.take().unwrap().write_all(&input).unwrap();
        let output = node.wait_with_output().unwrap();
        assert!(output.status.success(), "a module failed to run");
        serde_json::from_slice(&output.stdout).unwrap()
    }

    #[test]
    fn for_any_coverage_the_module_stays_valid_and_returns_the_same_results() {
        let count = {
            let (module, id) = example();
            points(module.funcs.get(id).kind.unwrap_local()).len()
        };
        let mut most = 0;
        // Each distinct module, with a coverage that produces it.
        let mut outlined = BTreeMap::new();
        for pattern in 0_u32..1 << count {
            let (mut module, id) = example();
            let reached: Vec<bool> = (0..count).map(|point| point == 0 || pattern & 1 << point != 0).collect();
            outline(&mut module, id, &reached);
            most = most.max(module.funcs.iter_local().count());
            let bytes = module.emit_wasm();
            wasmparser::validate(&bytes).unwrap_or_else(|error| panic!("{reached:?}: {error}"));
            outlined.insert(bytes, reached);
        }
        assert!(most > 2, "several tails can be outlined out of one function");

        let before = results(&[&example().0.emit_wasm()]).remove(0);
        assert_eq!(before, CALLS.map(|(_, result)| result));
        let after = results(&outlined.keys().collect::<Vec<_>>());
        assert_eq!(after.len(), outlined.len());
        for (after, reached) in after.iter().zip(outlined.values()) {
            assert_eq!(*after, before, "{reached:?}");
        }
    }
}
