//! Parses a system model from JSON, either with the fields of [`SystemModel`] or as a `theory` request.
//!
//! Any model that parses can be simulated. Otherwise the error gives the field's path, the value found and the value
//! expected.

use ha_lab_engine::scenario::{Actual, Expected, Mismatch, Problems, read_as};
use ha_lab_theory::blocks::{Block, Kind};
use ha_lab_theory::models::{Composite, Model};
use ha_lab_theory::{self as theory, Request};
use ha_lab_typed::json::shorten;
use ha_lab_typed::{Path, Problem};
use serde::Serialize;
use serde_json::{Value as Json, json};

use super::diagram::{Diagram, ExactResults, UnsupportedBlock, UnsupportedReason};
use super::distribution::Distribution;
use super::from_theory::system_model_of;
use super::limits;
use super::model::{FailoverConfig, ModelError, NODES, SHORTEST_US, Serving, SystemModel};

/// The reason a document doesn't yield a system model.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum ReadError {
    /// The document isn't a system model, or the model can't be simulated.
    #[error("{0}")]
    SystemModel(#[from] Problems),
    /// The document is an invalid `theory` request.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
    Question(Vec<theory::Problem>),
}

/// Parses a system model, or a request `{"family": …, "params": …}` whose model can be simulated.
///
/// ```
/// use ha_lab_years::read_system_model;
///
/// let node = r#"{"nodes": 1, "needed": 1, "crews": 1, "serving": "everybody",
///     "up": {"exponential": {"mean_us": 3600000000}}, "repair": {"constant": {"us": 60000000}}}"#;
/// assert_eq!(read_system_model(node).unwrap().nodes, 1);
///
/// let message = read_system_model(&node.replace("3600000000", "1")).unwrap_err().to_string();
/// assert!(message.starts_with(r#"up: found {"exponential":{"mean_us":1}}; expected a mean of at least a minute"#), "{message}");
/// ```
pub fn read_system_model(text: &str) -> Result<SystemModel, ReadError> {
    let is_request = || serde_json::from_str::<Json>(text).is_ok_and(|json| json.get("family").is_some());
    if text.len() <= limits::MODEL_BYTES && is_request() {
        let request = Request::parse(text).map_err(ReadError::Question)?;
        if !request.t_hours.is_empty() {
            let expected =
                Expected::Other("the family of the model: years tell of the long run, not of an hour".to_owned());
            return Err(Problems::from(problem("family", &"transient", expected)).into());
        }
        let model = system_model_of(&request.model).map_err(|problem| Problems(vec![problem]))?;
        check(&model)?;
        return Ok(model);
    }
    let mut model: SystemModel = read_as(text, limits::MODEL_BYTES)?;
    if let Serving::Leader(FailoverConfig { by_hand, automatic, covered_ppm: 1_000_000.., .. }) = &mut model.serving
        && *by_hand == Distribution::missing()
    {
        // With full coverage, the manual failover time is never used.
        *by_hand = automatic.clone();
    }
    check(&model)?;
    Ok(model)
}

/// Parses a block diagram request, as built on the page, and returns the diagram with its analytical results. Returns
/// `None` for other kinds of document.
///
/// ```
/// use ha_lab_years::read_diagram;
///
/// let request = r#"{"family": "composite", "params": {"model": "blocks", "block":
///     {"series": [{"mttf_hours": 900, "mttr_hours": 1}, {"mttf_hours": 900, "mttr_hours": 9}]}}}"#;
/// let (diagram, exact) = read_diagram(request).unwrap().unwrap();
/// assert_eq!((diagram.count(), (exact.down * 1e4).round()), (3, 110.0));
/// assert_eq!(read_diagram("{}"), Ok(None));
/// ```
pub fn read_diagram(text: &str) -> Result<Option<(Diagram, ExactResults)>, ReadError> {
    let is_about_blocks = |json: Json| json.pointer("/params/model").is_some_and(|model| model == "blocks");
    if text.len() > limits::MODEL_BYTES || !serde_json::from_str(text).is_ok_and(is_about_blocks) {
        return Ok(None);
    }
    let Model::Composite(Composite { block }) = Request::parse(text).map_err(ReadError::Question)?.model else {
        return Ok(None);
    };
    let diagram = Diagram::of(&block).map_err(|UnsupportedBlock { spot: block_path, why }| {
        let expected = match why {
            UnsupportedReason::Nodes => "at most 16 nodes, which is what is simulated",
            UnsupportedReason::Coverage => {
                "a coverage of at most six digits: what is simulated counts in parts of a million"
            }
            UnsupportedReason::Length => "an mttr_hours: its availability alone does not say how long an outage lasts",
            UnsupportedReason::Times => "mean up times of a minute or more, and no time beyond ten thousand years",
            UnsupportedReason::Other => "a block that can be simulated",
        };
        let name =
            block.at(&block_path).map_or(Actual::Missing, |block| Actual::Literal(format!("\"{}\"", block.name)));
        Problems::from(Mismatch::at(path_of(&block, &block_path), name, Expected::Other(expected.to_owned())))
    })?;
    // Parsing has already checked that the request can be answered.
    Ok(block.answer().ok().map(|answer| (diagram, (&answer).into())))
}

/// Returns a block's path in the request.
fn path_of(root: &Block, block_path: &[usize]) -> Path {
    let mut path = Path::of("params.block");
    for (depth, index) in block_path.iter().enumerate() {
        let is_series = root.at(&block_path[..depth]).is_some_and(|block| matches!(block.kind, Kind::Series(_)));
        path = path.key(if is_series { "series" } else { "parallel" }).index(*index);
    }
    path
}

/// Reports everything that keeps a model from being simulated, with field paths.
pub(super) fn check(model: &SystemModel) -> Result<(), Problems> {
    let mut problems = Vec::new();
    let mut count = |field: &str, found: u8, max: u8| {
        if !(1..=max).contains(&found) {
            problems.push(problem(field, &found, Expected::Number { min: 1, max: max.into() }));
        }
    };
    count("nodes", model.nodes, NODES);
    let nodes = model.nodes.clamp(1, NODES);
    count("needed", model.needed, nodes);
    count("crews", model.crews, nodes);
    let mut check_times = |field: &str, distribution: Option<&Distribution>| {
        let Some(distribution) = distribution else { return };
        if *distribution == Distribution::missing() {
            let expected =
                Expected::Other("how long a takeover by hand takes, where covered_ppm is below 1000000".to_owned());
            problems.push(Mismatch::at(Path::of(field), Actual::Missing, expected));
        } else if let Some(expected) = expected_times(distribution) {
            problems.push(problem(field, distribution, Expected::Other(expected.to_owned())));
        } else if is_time_between_events(field) && distribution.mean_us() < SHORTEST_US {
            let expected = "a mean of at least a minute, 60000000 us".to_owned();
            problems.push(problem(field, distribution, Expected::Other(expected)));
        }
    };
    check_times("up", Some(&model.up));
    check_times("repair", Some(&model.repair));
    check_times("common_cause", model.common_cause.as_ref());
    for (index, node) in model.each.iter().enumerate() {
        check_times(&format!("each[{index}].up"), node.up.as_ref());
        check_times(&format!("each[{index}].repair"), node.repair.as_ref());
    }
    for (index, cause) in model.other_causes.iter().enumerate() {
        check_times(&format!("other_causes[{index}].up"), Some(&cause.up));
        check_times(&format!("other_causes[{index}].repair"), Some(&cause.repair));
    }
    for (index, zone) in model.zones.iter().enumerate() {
        check_times(&format!("zones[{index}].up"), Some(&zone.up));
        check_times(&format!("zones[{index}].repair"), Some(&zone.repair));
    }
    for (index, dependency) in model.supports.iter().enumerate() {
        check_times(&format!("supports[{index}].up"), Some(&dependency.up));
        check_times(&format!("supports[{index}].repair"), Some(&dependency.repair));
        check_times(&format!("supports[{index}].takeover"), Some(&dependency.takeover));
        check_times(&format!("supports[{index}].common_cause"), dependency.common_cause.as_ref());
        check_times(&format!("supports[{index}].goes_on"), dependency.goes_on.as_ref());
    }
    if let Some(maintenance) = &model.maintenance {
        check_times("maintenance.every", Some(&maintenance.every));
        check_times("maintenance.takes", Some(&maintenance.takes));
        check_times("maintenance.switchover", Some(&maintenance.switchover));
    }
    if let Serving::Leader(failover) = &model.serving {
        check_times("serving.leader.automatic", Some(&failover.automatic));
        check_times("serving.leader.by_hand", Some(&failover.by_hand));
        check_times("serving.leader.restart", failover.restart.as_ref());
        check_times("serving.leader.unseen_until", failover.unseen_until.as_ref());
        check_times("serving.leader.failback.wait", failover.failback.as_ref().map(|failback| &failback.wait));
        check_times("serving.leader.failback.takes", failover.failback.as_ref().map(|failback| &failback.takes));
        if failover.covered_ppm > 1_000_000 {
            let range = Expected::Number { min: 0, max: 1_000_000 };
            problems.push(problem("serving.leader.covered_ppm", &failover.covered_ppm, range));
        }
    }
    for (index, zone) in model.invalid_zones() {
        let expected = format!("one or more of the nodes from 0 to {}, each once", nodes - 1);
        problems.push(problem(&format!("zones[{index}].nodes"), &zone.nodes, Expected::Other(expected)));
    }
    let mut list = |field: &str, found: usize, max: usize| {
        if found > max {
            problems.push(Mismatch::at(Path::of(field), Actual::Items(found), Expected::List(Some(max))));
        }
    };
    list("each", model.each.len(), usize::from(nodes));
    list("other_causes", model.other_causes.len(), limits::OTHER_CAUSES);
    list("zones", model.zones.len(), limits::ZONES);
    if !(0.0..=10.0).contains(&model.stress) {
        problems.push(problem("stress", &model.stress, Expected::Other("a number from 0 to 10".to_owned())));
    }
    Problems::check(problems)?;
    // The remaining checks are cross-field rules.
    model.check().map_err(|error| {
        let message = error.to_string();
        let (field, expected) = message.split_once(": expected ").unwrap_or(("", &message));
        let found = match (&error, &model.serving) {
            (ModelError::OneServes, _) => model.needed.into(),
            (ModelError::Dormancy, Serving::Leader(failover)) => failover.dormancy_factor.into(),
            (ModelError::Supports, _) => json!(model.supports),
            (ModelError::InSync, _) => true.into(),
            (ModelError::Unseen, Serving::Leader(failover)) => json!(failover.unseen_until),
            _ => Json::from(model.rest_while_down),
        };
        problem(field, &found, Expected::Other(expected.to_owned())).into()
    })
}

/// Whether the field is a time between failures or maintenance windows. Those must average at least a minute.
fn is_time_between_events(field: &str) -> bool {
    matches!(field, "up" | "common_cause" | "maintenance.every")
        || ["].up", "].common_cause"].iter().any(|end| field.ends_with(end))
}

/// Returns what is expected if the distribution is invalid.
fn expected_times(distribution: &Distribution) -> Option<&'static str> {
    if let Distribution::Empirical(list) = distribution
        && !(1..=limits::TIMES).contains(&list.len())
    {
        return Some("from 1 to 10000 times");
    }
    if distribution.is_possible() {
        return None;
    }
    Some(match distribution {
        Distribution::Exponential { .. } => "a mean of 1 us or more, and of less than ten thousand years",
        Distribution::Uniform { .. } => "lo_us not above hi_us, and less than ten thousand years",
        Distribution::Weibull { .. } => {
            "a shape from 0.1 to 100, and a scale of 1 us or more and less than ten thousand years"
        }
        Distribution::Lognormal { .. } => {
            "a sigma from 0 to 5, and a median of 1 us or more and less than ten thousand years"
        }
        Distribution::Constant { .. } | Distribution::Empirical(_) => "less than ten thousand years",
    })
}

fn problem(path: &str, found: &impl Serialize, expected: Expected) -> Problem<Mismatch> {
    let found = serde_json::to_string(found).unwrap_or_default();
    Mismatch::at(Path::of(path), Actual::Literal(shorten(&found)), expected)
}
