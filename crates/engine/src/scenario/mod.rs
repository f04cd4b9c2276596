//! Scenarios: versioned JSON documents that describe a system, its clients and its faults, and the runs built from
//! them.
//!
//! [`parse`] reads a document and reports its errors, and [`read`] also takes the YAML form. [`Scenario::world`] builds the
//! world that it describes. A [`Run`] combines that world with the plan of scheduled and random faults.
//!
//! Invariants: a scenario accepted by [`parse`] or [`Scenario::validate`] builds a world without panicking, and the
//! scenario and seed fully determine the run.

mod action_error;
mod advice;
mod changes;
mod controls;
mod cue;
mod database_access;
mod defaults;
mod document;
mod drawing;
mod geography;
mod link_rules;
pub(crate) mod options;
mod parse;
mod plan;
mod presets;
mod problem;
mod problems;
pub mod products;
mod ranges;
pub(crate) mod rules;
mod run;
mod schedule;
#[cfg(test)]
mod schema;
mod settings;
mod spelling;
mod supervisor;
pub(crate) mod systems;
pub mod timings;
mod wiring;
mod words;
pub(crate) mod write;
pub(crate) mod yaml;

pub use crate::families::kubernetes::rules::KubernetesRule;
pub use action_error::ActionError;
pub use advice::{Advice, time_text};
pub use changes::{Change, changes};
pub use controls::{EventButton, SettingControl};
pub use cue::{Cue, Trigger};
pub use defaults::with_defaults;
pub(crate) use defaults::{field_without_defaults, without_defaults};
pub use document::{
    Class, Distribution, Faults, Objective, RandomFaults, RandomKind, Recurring, Scenario, Scheduled, Text, VERSION,
    View,
};
pub use drawing::{Cards, Drawing, SequencePlace, StagePart};
pub use geography::{Geography, Zone, ZoneLink, place_added_machines};
use ha_lab_systems::ha::action;
pub use ha_lab_systems::ha::action::{Action, Setting, SettingValue, Target};
pub use ha_lab_systems::ha::config::{
    Backup, ClientConfig as Clients, Decision, Detection, Dns, Durability, Fallback, Fencing, Lease, MasterStandby,
    MinReplicas, Proxy, Replication, ReplicationMode, Sentinels, SilenceLimit, Standby, Stonith,
};
pub use ha_lab_systems::ha::manager::{
    Cluster, Continuous, DataPath, Election, Etcd, Hashicorp, Jvm, LeaseConfig, Manager, ManagerLease, Members,
    Reads as ReadLevel, Ticks, Timing, Wire, Workers, Zookeeper,
};
pub use ha_lab_systems::ha::pool::{
    BalancerConfig as Balancer, Check, Ejection, PassiveCheck, PoolConfig as Pool, Retries, RetryBudget, Service,
    Strategy, WarmUp, WorkerConfig as Worker,
};
pub use link_rules::{LinkRule, LinkTraffic};
pub use options::{ClockOf, Latency, Machines, NameOf, Network, Router};
pub(crate) use parse::parse_object;
pub use parse::{MAX_BYTES, normalize_numbers, parse, parse_lenient, read_as, read_back};
pub use presets::later::install as install_presets;
pub(crate) use presets::parse_built_in;
pub use presets::{Preset, Topic, loaded_presets, preset, preset_index, presets, presets_with_clients};
pub(crate) use problem::MAX_PROBLEMS;
pub use problem::{Actual, Expected, Mismatch, Rule};
pub use problems::{Problem, Problems};
pub(crate) use ranges::MAX_SAFE_INTEGER;
pub use ranges::{LENGTHS, Length, RANGES, Range, Table, range_of};
pub(crate) use run::has_no_agent;
pub use run::{AppliedAction, Run, Skipped, trace_hash};
pub use schedule::{STEP_US, Schedule, ScheduleEntry};
pub use spelling::closest;
pub use supervisor::{LivenessProbe, StartLimit, Supervisor};
pub use systems::{Conventions, Redundancy, Setup, SingleNode, Stateless, Theory};
pub use words::{Term, Word, Words};
pub use write::{to_text, to_value};
pub use yaml::{
    Mistake, MistakeKind, Noun, ReadError, SetError, Unsupported, Wanted, Warning, WarningKind, WrittenEvents,
    assignments, field_path, is_json, is_top_level_key, is_yaml, read, read_event, read_machine, read_machines,
    read_with_warnings, regroup, set_key, to_yaml, unquoted,
};
pub(crate) use yaml::{field_path_in, write_event};
