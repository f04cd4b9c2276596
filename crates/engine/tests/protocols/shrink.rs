//! Shrinks a failing fault schedule, and reports how to replay it.
//!
//! Actions from `healed_us` on repair the faults, and are always kept.

use std::fmt::Write;

use ha_lab_engine::scenario::Scenario;

/// Returns the scenario with as few faults as still make it fail (delta debugging, Zeller 2002).
pub fn shrink(scenario: &Scenario, healed_us: u64, fails: &dyn Fn(&Scenario) -> bool) -> Scenario {
    let mut best = scenario.clone();
    let faults = |scenario: &Scenario| scenario.faults.scheduled.iter().filter(|s| s.span_us().0 < healed_us).count();
    let mut chunk = faults(&best).div_ceil(2).max(1);
    loop {
        let mut start = 0;
        let mut shrunk = false;
        while start < faults(&best) {
            let mut fewer = best.clone();
            let end = (start + chunk).min(faults(&fewer));
            fewer.faults.scheduled.drain(start..end);
            // Other actions may refer to a node that a removed action has added.
            if fewer.validate().is_ok() && fails(&fewer) {
                best = fewer;
                shrunk = true;
            } else {
                start = end;
            }
        }
        if chunk == 1 && !shrunk {
            return best;
        }
        chunk = (chunk / 2).max(1);
    }
}

/// Shrinks a failing scenario, writes it to a file, and panics with the command that replays it.
pub fn report(label: &str, scenario: &Scenario, healed_us: u64, fails: &dyn Fn(&Scenario) -> bool) -> ! {
    let small = shrink(scenario, healed_us, fails);
    let name = format!("failing-{}.json", scenario.seed);
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(&name);
    std::fs::write(&path, small.to_json()).expect("the directory for test files can be written");
    let mut faults = String::new();
    for scheduled in small.faults.scheduled.iter().filter(|scheduled| scheduled.span_us().0 < healed_us) {
        let _ = writeln!(faults, "  {:>9} µs {:?}", scheduled.span_us().0, scheduled.action);
    }
    let (seed, path) = (scenario.seed, path.display());
    panic!("{label}\nseed {seed}, these faults are enough:\n{faults}replay: halab run {path} --seed {seed}");
}
