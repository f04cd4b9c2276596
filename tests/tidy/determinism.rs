//! The simulation must not use anything that differs between runs or platforms.

use crate::assert_none;
use crate::source::{code, files, is_identifier_char, relative};

const SIMULATION: [&str; 3] = ["crates/sim/src", "crates/consensus/src", "crates/systems/src/ha"];

/// Banned identifiers, and what to use instead.
const BANNED: [(&str, &str); 8] = [
    ("HashMap", "use BTreeMap or a Vec: the order of a hash map differs from run to run"),
    ("HashSet", "use BTreeSet or a sorted Vec: the order of a hash set differs from run to run"),
    ("Instant", "use SimTime or LocalTime: the engine must not read the host clock"),
    ("SystemTime", "use SimTime or LocalTime: the engine must not read the host clock"),
    ("thread_rng", "use the step's Rng: all randomness comes from the scenario's seed"),
    ("f32", "use integers, or f64 with libm"),
    ("println", "emit a trace note: the engine does no I/O"),
    ("eprintln", "emit a trace note: the engine does no I/O"),
];

/// Float methods of std whose last bits differ between native code and WebAssembly.
const FLOAT_METHODS: [&str; 17] = [
    "exp", "exp2", "exp_m1", "ln", "ln_1p", "log", "log2", "log10", "powf", "cbrt", "hypot", "sin", "cos", "tan",
    "sinh", "cosh", "tanh",
];

#[test]
fn the_simulation_uses_no_host_clock_hash_order_or_platform_floats() {
    let mut violations = Vec::new();
    for file in SIMULATION.into_iter().flat_map(|folder| files(folder, &["rs"])) {
        for (number, line) in (1..).zip(code(&file).lines()) {
            let location = format!("{}:{number}", relative(&file));
            for (identifier, fix) in BANNED {
                if has_identifier(line, identifier) {
                    violations.push(format!("{location}: {identifier}: {fix}"));
                }
            }
            for method in FLOAT_METHODS {
                // `.log()` is an accessor: std's logarithm takes a base.
                if line.replace(".log()", "").contains(&format!(".{method}(")) {
                    violations.push(format!("{location}: .{method}(): use libm: std's result depends on the platform"));
                }
            }
        }
    }
    assert_none(&violations);
}

fn has_identifier(line: &str, identifier: &str) -> bool {
    line.split(|letter| !is_identifier_char(letter)).any(|word| word == identifier)
}

#[test]
fn only_whole_identifiers_match() {
    assert!(has_identifier("let x: f32 = 0.0;", "f32") && !has_identifier("elf32", "f32"));
}
