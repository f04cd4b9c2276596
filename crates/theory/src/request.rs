//! JSON requests, `{"family": …, "params": {"model": …, …}}`, alone or in a list, and their responses.
//!
//! The family `transient` evaluates a chain at the times in `t_hours`; every other family returns its model's normal results.
//! Fields other than `family` and `params`, such as an `id`, are ignored.

use ha_lab_typed::json::{self, ParseError, SyntaxError, quote};
use ha_lab_typed::{Path, Problem};
use serde_json::{Map, Value as Json};

use super::fields::Fields;
use super::models::{Model, check_precision};
use super::outputs::Outputs;
use super::problem::{Kind, Problems, Range, ValidationError};
use super::transient::TransientState;
use super::{field_problem, limits};

/// The family that evaluates chains at given times.
const TRANSIENT: &str = "transient";

/// A request to solve a model.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    /// The model and its parameters.
    pub model: Model,
    /// The times, in hours, for a transient analysis. If empty, the model's normal results are returned.
    pub t_hours: Vec<f64>,
}

impl Request {
    /// Parses one request from text.
    pub fn parse(text: &str) -> Result<Self, Vec<field_problem::Problem>> {
        document(text).and_then(|json| Self::from_json(&json)).map_err(field_problem::convert)
    }

    /// Reads one request from a JSON value.
    pub fn read(json: &Json) -> Result<Self, Vec<field_problem::Problem>> {
        Self::from_json(json).map_err(field_problem::convert)
    }

    /// Computes the results. The parameters must already be validated.
    pub fn answer(&self) -> Result<Outputs, Vec<field_problem::Problem>> {
        self.solve().map_err(field_problem::convert)
    }

    fn from_json(json: &Json) -> Result<Self, Problems> {
        let fail = |path: &str, kind| Err(vec![Problem { path: Path::of(path), kind }]);
        let Some(json) = json.as_object() else {
            return fail("", ValidationError::Kind { found: quote(json), expected: Kind::Object });
        };
        let family = match string_field(json, "family") {
            Ok(family) => family,
            Err(kind) => return fail("family", kind),
        };
        let families = families();
        if !families.contains(&family) {
            return fail("family", ValidationError::Word { found: quote(&family.into()), known: families });
        }
        let params = match json.get("params") {
            None => return fail("params", ValidationError::Missing),
            Some(Json::Object(params)) => params,
            Some(other) => {
                return fail("params", ValidationError::Kind { found: quote(other), expected: Kind::Object });
            }
        };
        let name = match string_field(params, "model") {
            Ok(name) => name,
            Err(kind) => return fail("params.model", kind),
        };
        let Some(mut model) = Model::named(name) else {
            let known = Model::ALL.iter().filter(|(_, model_family)| *model_family == family || family == TRANSIENT);
            let known = known.map(|(name, _)| *name).collect();
            return fail("params.model", ValidationError::Word { found: quote(&name.into()), known });
        };
        if family != TRANSIENT && family != model.family() {
            let right = vec![model.family()];
            return fail("family", ValidationError::Family { found: quote(&family.into()), right });
        }
        let mut visitor = Fields::reading(params, "params");
        visitor.known("model");
        model.fields(&mut visitor);
        let mut t_hours = Vec::new();
        if family == TRANSIENT {
            visitor.numbers("t_hours", &mut t_hours, limits::TIMES, Range::closed("hours", limits::HOURS));
        }
        let problems = visitor.finish();
        if !problems.is_empty() {
            return Err(problems);
        }
        if family == TRANSIENT && model.chain().is_none() {
            let right = vec![model.family()];
            return fail("family", ValidationError::Family { found: quote(&family.into()), right });
        }
        Ok(Self { model, t_hours })
    }

    fn solve(&self) -> Result<Outputs, Problems> {
        let chain = self.model.chain().filter(|_| !self.t_hours.is_empty());
        let Some(chain) = chain else { return self.model.answer() };
        let rows = self.t_hours.iter().map(|&hours| {
            let state = TransientState::of(&chain, hours);
            Outputs::new()
                .number("t_hours", hours)
                .share("point_availability", state.now)
                .share("interval_availability_0_t", state.so_far)
                .number("expected_downtime_minutes_0_t", state.so_far.down * hours * 60.0)
        });
        check_precision(Outputs::table(rows.collect()))
    }
}

/// Answers one request or a list of them. The response is JSON of the same shape, with `outputs` for each.
///
/// ```
/// let request = r#"{"family": "single", "params": {"model": "single", "mttf_hours": 99, "mttr_hours": 1}}"#;
/// let answer = ha_lab_theory::answer(request).unwrap();
/// assert!(answer.contains(r#""availability": 0.99,"#), "{answer}");
///
/// let problems = ha_lab_theory::answer(&request.replace("99", "-99")).unwrap_err();
/// assert_eq!(problems[0].to_string(), "params.mttf_hours: found -99; expected from 1e-9 to 1e9 hours");
/// ```
pub fn answer(text: &str) -> Result<String, Vec<field_problem::Problem>> {
    respond(text).map_err(field_problem::convert)
}

fn respond(text: &str) -> Result<String, Problems> {
    let json = document(text)?;
    let Json::Array(items) = json else {
        let outputs = Request::from_json(&json).and_then(|request| request.solve())?;
        return Ok(response(&outputs, 0));
    };
    if items.is_empty() || items.len() > limits::REQUESTS {
        let kind = ValidationError::Items { found: items.len(), most: limits::REQUESTS };
        return Err(vec![Problem::at_root(kind)]);
    }
    let (mut answers, mut problems) = (Vec::new(), Vec::new());
    for (index, item) in items.iter().enumerate() {
        match Request::from_json(item).and_then(|request| request.solve()) {
            Ok(outputs) => answers.push(response(&outputs, 2)),
            Err(found) => {
                problems.extend(found.into_iter().map(|problem| problem.within(&Path::default().index(index))));
            }
        }
        if problems.len() > limits::PROBLEMS {
            break;
        }
    }
    if problems.is_empty() { Ok(format!("[\n  {}\n]", answers.join(",\n  "))) } else { Err(problems) }
}

/// Returns the paths of model parameters that are misplaced outside `params`, where they are ignored.
///
/// ```
/// let request = r#"{"family": "single", "mttr_hours": 5, "params": {"model": "single", "mttf_hours": 99, "mttr_hours": 1}}"#;
/// assert_eq!(ha_lab_theory::beside_params(request), ["mttr_hours"]);
/// ```
pub fn beside_params(text: &str) -> Vec<String> {
    match document(text) {
        Ok(Json::Array(items)) => {
            let items = items.iter().take(limits::REQUESTS).enumerate();
            items.flat_map(|(index, item)| misplaced(item).map(move |name| format!("[{index}].{name}"))).collect()
        }
        Ok(request) => misplaced(&request).collect(),
        Err(_) => Vec::new(),
    }
}

fn misplaced(request: &Json) -> impl Iterator<Item = String> {
    let params = request.get("params").and_then(Json::as_object);
    let model = params.and_then(|params| Model::named(params.get("model")?.as_str()?));
    let mut known = Vec::new();
    if let (Some(params), Some(mut model)) = (params, model) {
        let mut visitor = Fields::reading(params, "params");
        model.fields(&mut visitor);
        visitor.known("model");
        visitor.known("t_hours");
        known = visitor.names();
    }
    let names = request.as_object().into_iter().flat_map(Map::keys);
    names.filter(|name| known.contains(&name.as_str())).cloned().collect::<Vec<_>>().into_iter()
}

fn document(text: &str) -> Result<Json, Problems> {
    json::parse(text, limits::REQUEST_BYTES).map_err(|Problem { path, kind }| {
        let kind = match kind {
            ParseError::TooLarge { max_bytes } => ValidationError::TooLarge { max_bytes },
            ParseError::Syntax(error) => ValidationError::Syntax { field: field_before(text, &error), error },
            ParseError::DuplicateField => ValidationError::Twice,
        };
        vec![Problem { path, kind }]
    })
}

/// Returns the last field name before a syntax error, if there is one on the same line.
fn field_before(text: &str, error: &SyntaxError) -> Option<String> {
    let before: String = error.line_in(text).chars().take(error.position.column).collect();
    let (name, _) = before.rsplit_once(':')?;
    name.trim_end().strip_suffix('"')?.rsplit('"').next().map(str::to_owned)
}

fn response(outputs: &Outputs, indent: usize) -> String {
    let gap = " ".repeat(indent);
    format!("{{\n{gap}  \"outputs\": {}\n{gap}}}", outputs.json(indent + 2))
}

fn families() -> Vec<&'static str> {
    let mut families: Vec<_> = Model::ALL.iter().map(|(_, family)| *family).collect();
    families.dedup();
    families.push(TRANSIENT);
    families
}

fn string_field<'a>(object: &'a Map<String, Json>, name: &str) -> Result<&'a str, ValidationError> {
    let json = object.get(name).ok_or(ValidationError::Missing)?;
    json.as_str().ok_or_else(|| ValidationError::Kind { found: quote(json), expected: Kind::Text })
}
