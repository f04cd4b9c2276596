//! What the files leave open, and the extremes at which the review tries it beside the default.

use ha_lab_engine::scenario::products::Unit;

use super::rules::read_number;
use super::{Assumption, Experiment};
use crate::assemble::assemble;
use crate::deployment::{self, SECOND_US};
use crate::{Assumed, CountSource, DatabaseNote, DefectKind, Import, NodeCount, Note, Options};

const FEW_MACHINES: usize = 2;
const MANY_MACHINES: usize = 5;
const PRIORITY_GAPS: [u64; 2] = [10, 50];
const STARTUPS_US: [u64; 2] = [SECOND_US, 30 * SECOND_US];

/// An unknown: its assumed value, and the imports with its other values.
pub(super) struct Unknown {
    pub default: Assumption,
    pub extremes: Vec<(Assumption, Import)>,
}

/// Returns the unknowns of an import, which has these experiments.
pub(super) fn of(import: &Import, experiments: &[Experiment]) -> Vec<Unknown> {
    let mut all = Vec::new();
    let mut add = |describe: &dyn Fn(&Import) -> Option<Assumption>, imports: Vec<Option<Import>>| {
        let Some(default) = describe(import) else { return };
        let described = imports.into_iter().flatten().filter_map(|other| Some((describe(&other)?, other)));
        let mut extremes: Vec<_> = described.filter(|(value, _)| *value != default).collect();
        extremes.dedup_by(|first, second| first.0 == second.0);
        all.extend((!extremes.is_empty()).then_some(Unknown { default, extremes }));
    };
    let with = |change: &dyn Fn(&mut Options)| {
        let mut options = import.options.clone();
        change(&mut options);
        if import.workload.is_some() {
            return deployment::import(&import.inputs.files, &options).ok()?;
        }
        assemble(import.parts.clone(), &import.inputs, &options).ok()
    };
    let counts = |count: Option<&NodeCount>, few: usize, set: fn(&mut Options, usize)| {
        let open = count.filter(|count| count.source == CountSource::Assumed);
        let extremes = open
            .into_iter()
            .flat_map(|open| [few, MANY_MACHINES].map(|n| n.clamp(*open.range.start(), *open.range.end())));
        extremes.map(|count| with(&|options| set(options, count))).collect()
    };
    // One listed node is simulated as two, which is no guess about their number.
    let nodes = import.defects.iter().all(|defect| defect.kind != DefectKind::OneNode).then_some(&import.nodes);
    add(
        &|own| Some(Assumption::Nodes(own.nodes.count)),
        counts(nodes, FEW_MACHINES, |options, n| options.nodes = Some(n)),
    );
    // Without a file, it is open whether there are any Sentinels, so that assumption has to stay.
    let sentinels =
        import.sentinels.as_ref().filter(|_| !import.notes.contains(&Note::Database(DatabaseNote::NoSentinel)));
    add(
        &|own| Some(Assumption::Sentinels(own.sentinels.as_ref()?.count)),
        counts(sentinels, FEW_MACHINES, |options, n| options.sentinels = Some(n)),
    );
    add(
        &|own| Some(Assumption::DcsMembers(own.dcs_members.as_ref()?.count)),
        counts(import.dcs_members.as_ref(), 1, |options, n| options.dcs_members = Some(n)),
    );
    if import.startup().is_some_and(|startup| startup.is_assumed) {
        let imports = STARTUPS_US.map(|us| with(&|options| options.startup_us = Some(us)));
        add(&|own| Some(Assumption::Startup(own.startup()?.us)), imports.into());
    }
    if import.workload.is_none() && priority(import).is_some() {
        add(&priority, PRIORITY_GAPS.map(|gap| with(&|options| options.priority_gap = Some(gap))).into());
    }
    if import.asks_about_script() && import.options.script_stops_keepalived.is_none() {
        let options = Options { script_stops_keepalived: Some(true), ..import.options.clone() };
        let describe = |own: &Import| match own.options.script_stops_keepalived {
            Some(true) => Some(Assumption::ScriptStops),
            _ => Some(Assumption::ScriptKeepsRunning),
        };
        add(&describe, vec![crate::read_files(&import.inputs.files, &options).ok()]);
    }
    let is_open = |row: &&Assumed| {
        let assumption = Assumption::Setting(row.setting.clone(), row.value.clone());
        let is_assumed = experiments.iter().any(|experiment| experiment.assumptions.contains(&assumption));
        !["priority", "etcd_members"].contains(&row.setting.as_str())
            && (row.reason.is_unknown() || row.reason.is_unset() && is_assumed)
    };
    for row in import.assumed.iter().filter(is_open) {
        let imports = extremes(row).into_iter().map(|value| import.with(&row.product.name, &[(&row.setting, &value)]));
        add(&|own| setting(own, row), imports.collect());
    }
    all
}

/// Returns the assumed priority of keepalived's backup, or all priorities if they are variables.
fn priority(import: &Import) -> Option<Assumption> {
    let of_backup = import.notes.iter().find_map(|note| match note {
        Note::PriorityAssumed(priority) => Some(Assumption::BackupPriority(*priority)),
        _ => None,
    });
    of_backup.or_else(|| {
        setting(import, import.assumed.iter().find(|row| row.setting == "priority" && row.reason.is_unknown())?)
    })
}

/// Returns the value that an import has for the setting of a row.
fn setting(import: &Import, row: &Assumed) -> Option<Assumption> {
    let used = import.stated_values();
    let assumed = import.assumed.iter().map(|own| (own.product, &own.setting, &own.value));
    let (_, name, value) =
        used.chain(assumed).find(|(product, name, _)| *product == row.product && **name == row.setting)?;
    Some(Assumption::Setting(name.clone(), value.clone()))
}

/// Returns a hundredth and five times a time, 1 and twice a number, and the first and the last of a list of options.
fn extremes(row: &Assumed) -> Vec<String> {
    let Some(setting) = row.product.setting(&row.setting) else { return Vec::new() };
    let numbers = match (&setting.unit, setting.unit.time(), read_number(row.product, &row.setting, &row.value)) {
        (Unit::Flag, ..) => return vec!["false".into(), "true".into()],
        (Unit::OneOf(options), ..) => return options.first().into_iter().chain(options.last()).cloned().collect(),
        (_, Some((_, unit_us)), Some(us)) => [us / unit_us / 100, us / unit_us * 5],
        (_, None, Some(number)) => [1, number.saturating_mul(2)],
        _ => return Vec::new(),
    };
    numbers.map(|number| number.max(1).to_string()).into()
}
