//! Compiles a program, and calls its handlers. Compiled programs are cached for each thread, and hold no simulated state.

use std::cell::RefCell;
use std::rc::Rc;

use ha_lab_systems::ha::script::{Call, Error, Handler, MAX_CHARACTERS, Memory, Reply};
use rhai::{AST, CallFnOptions, Dynamic, Engine, Scope};

use crate::host::{self, HOST, Host};
use crate::values::{to_dynamic, to_fields, to_map};
use crate::{errors, library, limits, meter, mistakes};

/// The name and the parameters of each handler.
pub(crate) const HANDLERS: [(&str, &[&str]); 6] = [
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
    library::register(&mut engine);
    meter::install(&mut engine);
    host::register(&mut engine);
    engine
        .set_max_call_levels(limits::CALL_DEPTH)
        .set_max_expr_depths(limits::EXPRESSION_DEPTH, limits::EXPRESSION_DEPTH)
        .set_max_string_size(limits::STATE_BYTES)
        .set_max_array_size(limits::VALUE_ITEMS)
        .set_max_map_size(limits::VALUE_ITEMS)
        .set_max_variables(limits::VARIABLES)
        .set_max_functions(limits::FUNCTIONS)
        .set_fail_on_invalid_map_property(true)
        .set_allow_anonymous_fn(false);
    for word in ["eval", "Fn", "curry", "call", "try"] {
        engine.disable_symbol(word);
    }
    engine
}

/// Lets functions read `me`, `peers` and the constants. In Rhai, they otherwise see only their parameters.
fn provide(engine: &mut Engine, constants: Rc<RefCell<Scope<'static>>>) {
    engine.on_var(move |name, _, mut context| {
        if !context.scope().contains(name)
            && let Some(value) = host::variable(name)?.or_else(|| constants.borrow().get(name).cloned())
        {
            // If it were returned instead, its copies would be read-only too.
            context.scope_mut().push_constant_dynamic(name, value);
        }
        context.scope().get(name).into_iter().for_each(meter::charge);
        Ok(None)
    });
}

/// Computes the constants, each of which may call functions that use earlier ones.
fn constants(engine: &mut Engine, ast: &AST, source: &str) -> Result<Scope<'static>, Error> {
    let known = Rc::new(RefCell::new(Scope::new()));
    let earlier = Rc::clone(&known);
    provide(engine, Rc::clone(&known));
    engine.on_def_var(move |is_running, _, context| {
        if is_running && context.call_level() == 0 {
            earlier.replace(context.scope().iter().map(|(name, _, value)| (name.to_owned(), value)).collect());
        }
        Ok(true)
    });
    let mut all = Scope::new();
    meter::reset();
    engine.run_ast_with_scope(&mut all, ast).map_err(|error| errors::of_call(&error, source))?;
    known.replace(all.clone());
    engine.on_def_var(|_, _, _| Ok(true));
    Ok(all)
}

fn compile(source: &str) -> Result<Program, Error> {
    if source.chars().nth(MAX_CHARACTERS).is_some() {
        return Err(error!("A program has at most {MAX_CHARACTERS} characters.", "程序最多 {MAX_CHARACTERS} 个字符。"));
    }
    let mut engine = new_engine();
    let invalid = |error| errors::of_syntax(&error, source);
    let ast = engine.compile(source).map_err(invalid)?;
    mistakes::check_outline(source, &ast)?;
    let mut constants = constants(&mut engine, &ast, source)?;
    constants.push_constant("me", ()).push_constant("peers", ());
    let ast = engine.set_strict_variables(true).compile_with_scope(&constants, source).map_err(invalid)?;
    let defines = HANDLERS.map(|(name, _)| ast.iter_functions().any(|function| function.name == name));
    Ok(Program { source: source.to_owned(), engine, ast, defines })
}

fn handler_index(handler: &Handler) -> usize {
    match handler {
        Handler::Start => 0,
        Handler::Tick => 1,
        Handler::Message(..) => 2,
        Handler::Stop => 3,
        Handler::MayServe => 4,
        Handler::MayAcknowledge(_) => 5,
    }
}

/// Returns the name of a handler's function.
pub fn handler_name(handler: &Handler) -> &'static str {
    HANDLERS[handler_index(handler)].0
}

pub fn call(source: &str, call: Call, memory: &mut Memory) -> Result<Reply, Error> {
    let (program, name) = (cached(source)?, handler_name(&call.handler));
    meter::reset();
    if !program.defines[handler_index(&call.handler)] {
        return Ok(Reply::default());
    }
    let arguments = match &call.handler {
        Handler::Message(sender, message) => vec![host::node_name(*sender), to_dynamic(message)],
        Handler::MayAcknowledge(copies) => vec![i64::from(*copies).into()],
        _ => Vec::new(),
    };
    program.run(name, arguments, call, memory).map_err(|error| {
        let line = error.line.or(meter::LINES.with_borrow(|lines| lines.last_own));
        Error { handler: Some(name), line, ..error }
    })
}

impl Program {
    fn run(&self, name: &str, arguments: Vec<Dynamic>, call: Call, memory: &mut Memory) -> Result<Reply, Error> {
        let mut this = Dynamic::from_map(to_map(&memory.variables));
        HOST.set(Some(Host { call, memory: std::mem::take(memory), reply: Reply::default() }));
        meter::charge(&this);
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
        limits::charge(&mut memory.usage, host.call.now_ms, meter::operations(), host.reply.effects.len())?;
        Ok(host.reply)
    }
}
