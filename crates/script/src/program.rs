//! Compiles a program, and calls its handlers. Compiled programs are cached for each thread, and hold no simulated state.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use ha_lab_systems::ha::script::{Call, Error, Handler, MAX_CHARACTERS, Memory, Reply};
use rhai::packages::{
    ArithmeticPackage, BasicArrayPackage, BasicIteratorPackage, BasicMapPackage, BasicStringPackage, LogicPackage,
    Package as _,
};
use rhai::{AST, CallFnOptions, Dynamic, Engine, Scope};

use crate::host::{self, HOST, Host};
use crate::values::{to_dynamic, to_fields, to_map};
use crate::{errors, limits, mistakes};

/// The name and the parameters of each handler.
pub const HANDLERS: [(&str, &[&str]); 6] = [
    ("on_start", &[]),
    ("on_tick", &[]),
    ("on_message", &["sender", "message"]),
    ("on_stop", &[]),
    ("may_serve", &[]),
    ("may_acknowledge", &["copies"]),
];
/// The stage, a comparison, a check and the editor may each have another program.
const CACHED_PROGRAMS: usize = 4;

thread_local! {
    /// The programs that were used last, newest first.
    static CACHE: RefCell<Vec<Rc<Program>>> = const { RefCell::new(Vec::new()) };
    static OPERATIONS: Cell<u64> = const { Cell::new(0) };
}

struct Program {
    source: String,
    engine: Engine,
    ast: AST,
    /// Whether it defines each of the [`HANDLERS`].
    defines: [bool; 6],
}

/// Returns the first mistake that shows without running a program.
pub fn check_syntax(source: &str) -> Result<(), Error> {
    cached(source).map(drop)
}

fn cached(source: &str) -> Result<Rc<Program>, Error> {
    CACHE.with_borrow_mut(|cache| {
        let known = cache.iter().position(|program| program.source == source).map(|index| cache.remove(index));
        cache.insert(0, known.map_or_else(|| compile(source).map(Rc::new), Ok)?);
        cache.truncate(CACHED_PROGRAMS);
        Ok(Rc::clone(&cache[0]))
    })
}

fn new_engine() -> Engine {
    // It fails if the seed has been set already.
    let _ = rhai::config::hashing::set_hashing_seed(Some([1, 2, 3, 4]));
    let mut engine = Engine::new_raw();
    // Rhai's core package is left out, because it has `sleep`.
    ArithmeticPackage::new().register_into_engine(&mut engine);
    LogicPackage::new().register_into_engine(&mut engine);
    BasicStringPackage::new().register_into_engine(&mut engine);
    BasicIteratorPackage::new().register_into_engine(&mut engine);
    BasicArrayPackage::new().register_into_engine(&mut engine);
    BasicMapPackage::new().register_into_engine(&mut engine);
    host::register(&mut engine);
    engine
        .set_max_call_levels(limits::CALL_DEPTH)
        .set_max_expr_depths(limits::EXPRESSION_DEPTH, limits::EXPRESSION_DEPTH)
        .set_max_string_size(limits::TEXT_BYTES)
        .set_max_array_size(limits::ITEMS)
        .set_max_map_size(limits::ITEMS)
        .set_max_variables(limits::VARIABLES)
        .set_max_functions(limits::FUNCTIONS)
        .set_fail_on_invalid_map_property(true)
        .set_allow_anonymous_fn(false);
    // Rhai's own count forgets the operations of a callback, such as that of `map`.
    engine.on_progress(|_| {
        (OPERATIONS.replace(OPERATIONS.get() + 1) >= limits::OPERATIONS_PER_CALL).then_some(Dynamic::UNIT)
    });
    for word in ["eval", "Fn", "curry", "call", "try"] {
        engine.disable_symbol(word);
    }
    engine
}

/// Lets functions read `me`, `peers` and these constants. In Rhai, they otherwise see only their parameters.
fn provide(engine: &mut Engine, constants: Scope<'static>) {
    engine.on_var(move |name, index, _| {
        if index > 0 { Ok(None) } else { Ok(host::variable(name)?.or_else(|| constants.get(name).cloned())) }
    });
}

fn compile(source: &str) -> Result<Program, Error> {
    if source.chars().nth(MAX_CHARACTERS).is_some() {
        return Err(error!("A program has at most {MAX_CHARACTERS} characters.", "程序最多 {MAX_CHARACTERS} 个字符。"));
    }
    let (mut engine, mut constants) = (new_engine(), Scope::new());
    let invalid = |error| errors::of_syntax(&error, source);
    let ast = engine.compile(source).map_err(invalid)?;
    mistakes::check_outline(source, &ast)?;
    provide(&mut engine, Scope::new());
    OPERATIONS.set(0);
    engine.run_ast_with_scope(&mut constants, &ast).map_err(|error| errors::of_call(&error, source))?;
    provide(&mut engine, constants.clone());
    constants.push_constant("me", ()).push_constant("peers", ());
    let ast = engine.set_strict_variables(true).compile_with_scope(&constants, source).map_err(invalid)?;
    let defines = HANDLERS.map(|(name, _)| ast.iter_functions().any(|function| function.name == name));
    Ok(Program { source: source.to_owned(), engine, ast, defines })
}

pub fn call(source: &str, call: Call, memory: &mut Memory) -> Result<Reply, Error> {
    let program = cached(source)?;
    let (index, arguments) = match &call.handler {
        Handler::Start => (0, Vec::new()),
        Handler::Tick => (1, Vec::new()),
        Handler::Message(sender, message) => (2, vec![host::node_name(*sender), to_dynamic(message)]),
        Handler::Stop => (3, Vec::new()),
        Handler::MayServe => (4, Vec::new()),
        Handler::MayAcknowledge(copies) => (5, vec![i64::from(*copies).into()]),
    };
    if !program.defines[index] {
        return Ok(Reply::default());
    }
    let name = HANDLERS[index].0;
    program.run(name, arguments, call, memory).map_err(|error| Error { handler: Some(name), ..error })
}

impl Program {
    fn run(&self, name: &str, arguments: Vec<Dynamic>, call: Call, memory: &mut Memory) -> Result<Reply, Error> {
        let mut this = Dynamic::from_map(to_map(&memory.variables));
        HOST.set(Some(Host { call, memory: std::mem::take(memory), reply: Reply::default() }));
        OPERATIONS.set(0);
        let options = CallFnOptions::new().eval_ast(false).bind_this_ptr(&mut this);
        let result =
            self.engine.call_fn_with_options::<Dynamic>(options, &mut Scope::new(), &self.ast, name, arguments);
        let mut host = HOST.take().expect("only this function takes the host");
        *memory = std::mem::take(&mut host.memory);
        let answer = result.map_err(|error| errors::of_call(&error, &self.source))?;
        let variables = to_fields(&this)?;
        if host.is_question() {
            if variables != memory.variables {
                return Err(host::only_answers());
            }
            let no_answer = |_| error!("`{name}` has to return true or false.", "`{name}` 必须返回 true 或 false。");
            host.reply.refuses = !answer.as_bool().map_err(no_answer)?;
        }
        memory.variables = variables;
        limits::charge(&mut memory.usage, host.call.now_ms, OPERATIONS.get(), host.reply.effects.len())?;
        Ok(host.reply)
    }
}
