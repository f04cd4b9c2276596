//! Reports the errors and the output of a scenario's script.

use ha_lab_engine::scenario::Scenario;
use ha_lab_sim::World;
use ha_lab_systems::ha::limits::Limit;
use ha_lab_systems::ha::{Ha, script};
use ha_lab_systems::measure::MetricsRecorder;
use ha_lab_text::stage::script::located;
use ha_lab_text::{Names, clock_fine};

use crate::error::Error;
use crate::language::{lang, tr};

/// Refuses a script that can't be compiled.
pub fn check_syntax(name: &str, scenario: &Scenario) -> Result<(), Error> {
    let result = scenario.script().map_or(Ok(()), ha_lab_script::check_syntax);
    result.map_err(|error| {
        Error::Script(tr!("the script of {name}: {}", "{name} 的程序：{}", located(lang(), None, &error)))
    })
}

/// Fails if a script has stopped the run.
pub fn check_run(name: &str, world: &World<Ha>, recorder: &MetricsRecorder) -> Result<(), Error> {
    let Some(first) = recorder.reached_limits().iter().find(|reached| reached.limit == Limit::ScriptError) else {
        return Ok(());
    };
    let (names, at) = (Names::of(world.config()), clock_fine(first.at.us()));
    let text = match script::on(world, first.machine).and_then(|program| program.error.as_ref()) {
        Some(error) => located(lang(), Some(&names.name(lang(), first.machine)), error),
        None => ha_lab_text::playback::limit::reached(lang(), first, &names),
    };
    Err(Error::Script(tr!("the script of {name} stopped at {at}. {text}", "{name} 的程序在 {at} 停止。{text}")))
}

/// Prints the last output of each node on standard error.
pub fn print_output(world: &World<Ha>) {
    for (index, node) in (0..).zip(&world.config().layout.data) {
        for (at_ms, line) in script::on(world, *node).into_iter().flat_map(|program| &program.memory.output) {
            eprintln!("{at_ms} ms {}: {line}", Names::data(index));
        }
    }
}
