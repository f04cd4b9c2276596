//! Generates scenarios from seeds, and checks their results against a naive calculation, against other tools, and against
//! each other.
//!
//! A failing scenario is shrunk and printed as YAML. `HALAB_SEED=7` tries only that seed, and `--nocapture` shows to how many
//! scenarios each rule applied. Every test has "generated" in its name, so that `./dev prove samples` can leave them
//! to `./dev prove generated`.
#![cfg(not(target_arch = "wasm32"))]

mod advice;
mod capacity;
mod captions;
mod causes;
mod command_line;
mod completeness;
mod description;
mod drawing;
mod generator;
mod known_failures;
mod kubernetes;
mod lag;
mod multi_writer;
mod naive;
mod numbers;
mod omission;
mod options;
mod own_value;
mod paper_raft;
mod places;
mod predictions;
mod premises;
mod probes;
mod recovery;
mod search;
mod sequence;
mod stage;
mod status;
mod waits;
mod weak_spots;
mod yaml;
