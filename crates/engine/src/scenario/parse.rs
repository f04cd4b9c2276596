//! Parses a scenario and reports all errors in one pass.
//!
//! Serde stops at the first error. To find the rest, the parser records the invalid field, removes it so that its
//! default applies, and retries until the document parses.

use ha_lab_typed::json::{self, DeserializeError, ParseError, SchemaError, ValueType};
use ha_lab_typed::secrets::mask_secrets;
use ha_lab_typed::{Path, Problem, Step};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::document::{Scenario, VERSION};
use super::problem::{Actual, Expected, MAX_PROBLEMS, Mismatch};
use super::problems::Problems;
use super::write::{to_text, to_value};
use super::{ranges, rules, words};

/// The maximum document size in bytes.
pub const MAX_BYTES: usize = 1 << 20;

/// Parses and validates a scenario.
///
/// ```
/// use ha_lab_engine::scenario;
///
/// assert!(scenario::parse(r#"{"version": 1, "clients": {"sites": 1}}"#).is_ok());
///
/// let problems = scenario::parse(r#"{"version": 1, "seed": "x", "clients": {"sights": 1, "attempts": 0}}"#);
/// let reported = problems.unwrap_err().to_string();
/// assert!(reported.contains("seed: found \"x\"; expected a whole number from 0 to 9007199254740991"), "{reported}");
/// assert!(reported.contains("clients.sights: found 1; expected no such field; known here: sites, "), "{reported}");
/// assert!(reported.contains("clients.attempts: found 0; expected a whole number from 1 to 20"), "{reported}");
/// ```
///
/// # Errors
///
/// Returns up to 50 invalid fields, each with its path, the value found and the value expected.
pub fn parse(text: &str) -> Result<Scenario, Problems> {
    let (document, duplicate) = parse_with_duplicate(text, MAX_BYTES)?;
    let mut reader = Reader::new(document);
    reader.check_version();
    let scenario = reader.read();
    reader.check(&scenario);
    Problems::check(reader.problems)?;
    duplicate.map_or(Ok(scenario), |duplicate| Err(duplicate.into()))
}

/// Parses a possibly invalid document, using defaults for the fields that can't be read. The result isn't validated, so
/// use it only to inspect a draft.
pub fn parse_lenient(document: &Value) -> Scenario {
    Reader::new(document.clone()).read()
}

/// Parses a non-scenario document of at most `largest` bytes, rejecting unknown and duplicate fields.
///
/// # Errors
///
/// Returns the first error.
pub fn read_as<T: DeserializeOwned>(text: &str, largest: usize) -> Result<T, Problems> {
    let document = parse_object(text, largest)?;
    json::deserialize(&document).map_err(|error| describe(error.into_problem(), &document).into())
}

/// Parses JSON that this program wrote. Reuses the shared deserializer to keep the page small.
///
/// # Errors
///
/// Returns the first error.
pub fn read_back<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let document = text.parse::<Value>().map_err(|error| error.to_string())?;
    json::deserialize(&document).map_err(|error| error.to_string())
}

/// Parses a JSON object and rejects duplicate fields.
pub(crate) fn parse_object(text: &str, max_bytes: usize) -> Result<Value, Problem<Mismatch>> {
    let (document, duplicate) = parse_with_duplicate(text, max_bytes)?;
    duplicate.map_or(Ok(document), Err)
}

/// Parses a JSON object, and returns its first duplicate field separately.
fn parse_with_duplicate(text: &str, max_bytes: usize) -> Result<(Value, Option<Problem<Mismatch>>), Problem<Mismatch>> {
    let text = text.trim_start_matches('\u{feff}'); // some editors begin a file with a byte order mark
    let describe = |Problem { path, kind }| match kind {
        // The caller may have stopped reading at the limit, so the real size is unknown.
        ParseError::TooLarge { max_bytes } => Mismatch::at(path, Actual::LargerFile, Expected::Bytes(max_bytes)),
        ParseError::DuplicateField => Mismatch::at(path, Actual::Duplicate, Expected::Once),
        ParseError::Syntax(error) => {
            // The lines above may be what marks this one as a secret.
            let masked = mask_secrets(text);
            let line = error.line_in(&masked).trim();
            let actual = if line.is_empty() { Actual::Blank } else { Actual::Literal(json::shorten(line)) };
            Mismatch::at(path, actual, Expected::Syntax(error))
        }
    };
    let (mut document, duplicate) = json::parse_with_duplicate(text, max_bytes).map_err(describe)?;
    normalize_numbers(&mut document);
    if !document.is_object() {
        return Err(Mismatch::at(Path::default(), Actual::json(&document), Expected::Object));
    }
    Ok((document, duplicate.map(describe)))
}

/// Converts numbers such as `6e7` and `60000000.0` to integers, since both people and programs write integers that way.
pub fn normalize_numbers(value: &mut Value) {
    /// An `f64` represents every integer up to this value exactly.
    const EXACT: f64 = (1_u64 << 53) as f64;
    match value {
        Value::Number(number) if number.is_f64() => {
            let whole = number.as_f64().filter(|number| number.abs() <= EXACT && number.fract().abs() <= 0.0);
            if let Some(whole) = whole {
                *value = (whole as i64).into();
            }
        }
        Value::Array(items) => items.iter_mut().for_each(normalize_numbers),
        Value::Object(fields) => fields.values_mut().for_each(normalize_numbers),
        _ => {}
    }
}

/// A document from which invalid fields are removed until it parses.
struct Reader {
    document: Value,
    problems: Vec<Problem<Mismatch>>,
    /// The original paths of the removed fields.
    removed: Vec<Path>,
    /// The removed list items, as the list's original path and the item's original index, sorted by index.
    gaps: Vec<(Path, usize)>,
}

impl Reader {
    fn new(document: Value) -> Self {
        Self { document, problems: Vec::new(), removed: Vec::new(), gaps: Vec::new() }
    }

    fn check_version(&mut self) {
        let version = self.document.get("version");
        if version.and_then(Value::as_u64) != Some(u64::from(VERSION)) {
            self.report(Mismatch::at(Path::of("version"), Actual::field(version), Expected::Version(VERSION)));
            self.document["version"] = VERSION.into();
        }
    }

    fn report(&mut self, problem: Problem<Mismatch>) {
        if self.problems.len() < MAX_PROBLEMS {
            self.problems.push(problem);
        }
    }

    /// Removes invalid fields until the document parses.
    fn read(&mut self) -> Scenario {
        for _ in 0..MAX_PROBLEMS {
            let error = match json::deserialize(&self.document) {
                Ok(scenario) => return scenario,
                Err(error) => error,
            };
            if !self.recover(error) {
                break;
            }
        }
        Scenario::default()
    }

    /// Records one error and removes its cause. Returns false if nothing could be removed.
    fn recover(&mut self, error: DeserializeError) -> bool {
        // Remove a variant with invalid options entirely (`{"slow": …}`), not just its contents.
        let field = error.field();
        let error = error.into_problem();
        let original = self.original(&error.path);
        // A field is also missing, and a pair short, after an invalid value was removed and reported.
        let is_reported = match error.kind {
            SchemaError::MissingField(name) => self.removed.contains(&original.key(name)),
            SchemaError::Length(_) => self.removed.iter().any(|removed| original.overlaps(removed)),
            _ => false,
        };
        if !is_reported {
            let is_type_error = matches!(error.kind, SchemaError::Length(_) | SchemaError::Type(_));
            let Problem { path, mut kind } = describe(error, &self.document);
            if is_type_error && let Some(range) = ranges::range_of(&path.to_string()) {
                kind.expected = Expected::Number { min: range.min, max: range.max };
            }
            self.report(Problem { path: self.original(&path), kind });
        }
        self.remove(&field)
    }

    fn remove(&mut self, current: &Path) -> bool {
        let original = self.original(current);
        if let Some((Step::Index(_), list)) = current.0.split_last()
            && let Some(Step::Index(index)) = original.0.last()
        {
            let list = self.original(&Path(list.to_vec()));
            let position = self.gaps.partition_point(|(_, gap)| gap < index);
            self.gaps.insert(position, (list, *index));
        }
        self.removed.push(original);
        current.remove(&mut self.document)
    }

    /// Maps a path in the repaired document to its path in the original.
    fn original(&self, current: &Path) -> Path {
        current.0.iter().fold(Path::default(), |path, step| match step {
            Step::Key(key) => path.key(key),
            Step::Index(index) => {
                let gaps = self.gaps.iter().filter(|(list, _)| *list == path);
                let index = gaps.fold(*index, |index, (_, gap)| if *gap <= index { index + 1 } else { index });
                path.index(index)
            }
        })
    }

    /// Checks ranges and cross-field rules on the fields that parsed.
    fn check(&mut self, scenario: &Scenario) {
        for Problem { path, kind } in ranges::check(&self.document) {
            let path = self.original(&path);
            if !self.problems.iter().any(|known| known.path == path) {
                self.report(Problem { path, kind });
            }
        }
        if scenario.product.is_some() || !scenario.words.is_empty() {
            for problem in words::check(scenario) {
                self.report(problem);
            }
        }
        for violation in rules::check(scenario) {
            // A rule about a field that could not be read, or is out of range, would be misleading.
            let fields: Vec<Path> = violation.fields.iter().map(|path| self.original(path)).collect();
            let is_reported = |path: &Path| self.problems.iter().any(|known| known.path.overlaps(path));
            if !fields.iter().any(is_reported) {
                self.report(Mismatch::at(fields[0].clone(), violation.actual, Expected::Rule(violation.rule)));
            }
        }
    }
}

impl Scenario {
    /// Checks every range, length and rule. Use this for scenarios built in code.
    ///
    /// # Errors
    ///
    /// Returns all validation errors.
    pub fn validate(&self) -> Result<(), Problems> {
        let document = to_value(self);
        let mut reader = Reader::new(document);
        reader.check_version();
        reader.check(self);
        Problems::check(reader.problems)
    }

    /// Returns the scenario as JSON that round-trips through [`parse`].
    pub fn to_json(&self) -> String {
        let mut text = to_text(self);
        text.push('\n');
        text
    }
}

/// Converts a deserialization error to the value found in `document` and the value expected.
fn describe(Problem { mut path, kind }: Problem<SchemaError>, document: &Value) -> Problem<Mismatch> {
    let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let variant = if let Some(Step::Key(name)) = path.0.last() { name.clone() } else { String::new() };
    let expected = match kind {
        SchemaError::MissingField(name) => return Mismatch::at(path.key(name), Actual::Missing, Expected::Present),
        SchemaError::UnknownField(known) => Expected::Fields(owned(known)),
        SchemaError::UnknownVariant(known) => Expected::OneOf(owned(known)),
        SchemaError::UnexpectedOptions => Expected::Alone(variant),
        SchemaError::MissingOptions => {
            path = path.parent();
            Expected::WithOptions(variant)
        }
        SchemaError::Length(expected) | SchemaError::Type(expected) => match expected {
            ValueType::Unsigned(max) => Expected::Number { min: 0, max },
            ValueType::Float => Expected::Float,
            ValueType::Bool => Expected::Bool,
            ValueType::String => Expected::Text,
            ValueType::List => Expected::List(None),
            ValueType::Pair => Expected::Pair,
            ValueType::Object => Expected::Object,
            ValueType::Other(description) => Expected::Other(description),
        },
    };
    let actual = Actual::field(path.get(document));
    Mismatch::at(path, actual, expected)
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::{Domain, Rng};

    use super::super::Text;
    use super::*;

    fn messages(text: &str) -> Vec<String> {
        parse(text).map_or_else(|problems| problems.0.iter().map(ToString::to_string).collect(), |_| Vec::new())
    }

    #[test]
    fn a_document_with_only_a_version_has_the_defaults() {
        let default = Scenario { title: Text::default(), story: Text::default(), ..Scenario::default() };
        assert_eq!(parse(r#"{"version": 1}"#), Ok(default));
    }

    #[test]
    fn a_scenario_round_trips() {
        let scenario = Scenario::default();
        assert_eq!(parse(&scenario.to_json()), Ok(scenario));
    }

    #[test]
    fn every_problem_is_reported_with_its_path_in_the_file() {
        let text = r#"{
            "version": 1,
            "sead": 3,
            "until_us": -1,
            "system": {"master_standby": {
                "standbys": 9,
                "replication": {"mode": "asink", "durability": 1, "fallback": {"degrade": {"after_us": "2s"}}},
                "fencing": {"epochs": "yes", "stonith": {"tries": 0}}
            }},
            "faults": {"scheduled": [
                {"at_us": 1, "do": {"slow": {"on": "master", "permille": "fast"}}},
                {"at_us": 2, "do": {"melt": {"on": "master"}}},
                {"at_us": 3, "do": {"heal": {}}},
                {"at_us": 4, "do": "process_crash"},
                {"at_us": 5},
                {"at_us": 6, "do": {"cut": {"from": "master", "to": {"node": 8}}}},
                {"do": "heal"},
                {"at_us": 7, "do": {"loss": {"between": ["master", 4], "ppm": 2000000}}},
                {"at_us": 8, "do": {"slow": {"on": {"node": 0}, "permille": 0}}}
            ]}
        }"#;
        let expected = [
            "until_us: found -1; expected a whole number from 1000 to 3600000000000",
            "sead: found 3; expected no such field; known here: version, title, story, seed, until_us, system, \
             router, service, ingress, clients, network, machines, faults, objective, view",
            "system.master_standby.standbys: found 9; expected a whole number from 1 to 4",
            "system.master_standby.replication.mode: found \"asink\"; expected one of async, semi_sync, sync",
            "system.master_standby.replication.durability: found 1; expected one of received, synced",
            "system.master_standby.replication.fallback.degrade.after_us: found \"2s\"; expected a whole number from \
             0 to 3153600000000000",
            "system.master_standby.fencing.epochs: found \"yes\"; expected true or false",
            "system.master_standby.fencing.stonith.tries: found 0; expected a whole number from 1 to 100",
            "faults.scheduled[0].do.slow.permille: found \"fast\"; expected a whole number from 1 to 1000000",
            "faults.scheduled[1].do: found {\"melt\":{\"on\":\"master\"}}; expected one of process_crash, machine_crash",
            "faults.scheduled[2].do.heal: found {}; expected only the name, \"heal\"",
            "faults.scheduled[3].do: found \"process_crash\"; expected its options too, {\"process_crash\": {…}}",
            "faults.scheduled[4].do: missing; expected this field to be there",
            "faults.scheduled[6]: found neither; expected either `at_us` or `between_us`",
            "faults.scheduled[7].do.loss.between[1]: found 4; expected one of master, standby, old_master, node",
            "faults.scheduled[8].do.slow.permille: found 0; expected a whole number from 1 to 1000000",
        ];
        let reported = messages(text);
        for wanted in expected {
            assert!(
                reported.iter().any(|message| message.starts_with(wanted)),
                "not reported: {wanted}\nbut: {reported:#?}"
            );
        }
        // Node 8 can't be checked while the number of standbys is invalid.
        assert_eq!(reported.len(), expected.len(), "{reported:#?}");
    }

    #[test]
    fn rules_name_the_remedy() {
        let rule = |text: &str| messages(text).join("\n");
        let lease =
            r#"{"version": 1, "system": {"master_standby": {"decision": {"alone": {}}, "fencing": {"lease": {}}}}}"#;
        assert!(rule(lease).contains("\"majority\" as system.master_standby.decision"), "{}", rule(lease));
        let quorum = r#"{"version": 1, "system": {"master_standby": {"replication": {"mode": {"semi_sync": {"standbys": 3}}}}}}"#;
        assert!(rule(quorum).contains("raise system.master_standby.standbys"), "{}", rule(quorum));
        let shared = r#"{"version": 1, "system": {"master_standby": {
            "replication": {"mode": "shared_storage"}, "standby": {"serves_reads": true}, "backup": {}}}}"#;
        assert_eq!(
            rule(shared).matches("or another system.master_standby.replication.mode").count(),
            2,
            "{}",
            rule(shared)
        );
        let none = r#"{"version": 1, "faults": {"scheduled": [{"at_us": 1, "do": {"freeze": {"on": "storage"}}}]}}"#;
        assert!(rule(none).contains("this system has none of that kind"), "{}", rule(none));
        let alone = r#"{"version": 1, "system": {"single_node": {}}, "faults": {"scheduled": [
            {"at_us": 1, "do": {"switchover": {}}}, {"at_us": 1, "do": {"freeze": {"on": "witness"}}}]}}"#;
        assert!(rule(alone).contains("choose master_standby or cluster in system"), "{}", rule(alone));
        assert!(rule(alone).contains("do.freeze.on: found \"witness\"; expected another machine"), "{}", rule(alone));
    }

    #[test]
    fn a_whole_number_may_be_written_with_a_point_or_a_power() {
        let scenario = parse(r#"{"version": 1.0, "seed": 7.0, "until_us": 6e7}"#).unwrap();
        assert_eq!((scenario.seed, scenario.until_us), (7, 60_000_000));
        assert!(messages(r#"{"version": 1, "seed": 7.5}"#)[0].starts_with("seed: found 7.5; expected a whole number"));
    }

    #[test]
    fn a_syntax_error_has_line_and_column() {
        assert_eq!(
            messages("{\n  \"version\": 1,\n}"),
            ["line 2, column 15: found \"version\": 1,; expected JSON (a comma too many: nothing follows it)"]
        );
        assert_eq!(messages(" \n"), ["found nothing; expected JSON (there is nothing in it)"]);
        let chinese = messages("{\"title\": {\"zh\": \"主节点\\u12\"}}");
        assert!(chinese[0].starts_with("line 1, column 2"), "characters are counted, not bytes: {chinese:?}");
        assert_eq!(messages("[1]"), ["found [1]; expected an object {…}"]);
        assert!(messages(&"[".repeat(5_000))[0].contains("recursion limit"));
        assert_eq!(messages(&" ".repeat(MAX_BYTES + 1)), ["found a larger file; expected at most 1048576 bytes"]);
    }

    #[test]
    fn another_version_is_refused() {
        assert_eq!(messages("{}"), ["version: missing; expected 1, the version that this engine reads"]);
        assert_eq!(messages(r#"{"version": 2}"#), ["version: found 2; expected 1, the version that this engine reads"]);
    }

    #[test]
    fn a_duplicate_field_is_refused() {
        assert_eq!(
            messages(r#"{"version": 1, "clients": {"sites": 1, "sites": 2}}"#),
            ["clients.sites: found more than one; expected this field once"]
        );
        assert_eq!(
            messages(r#"{"version": 1, "title": {"en": "\\\"en\": {[", "e\u006e" : ""}}"#),
            ["title.en: found more than one; expected this field once"]
        );
        let second = r#"{"at_us": 1, "do": "heal"}, {"at_us": 1, "do": "heal", "at_us": 2}"#;
        assert_eq!(
            messages(&format!(r#"{{"version": 1, "faults": {{"scheduled": [{second}]}}}}"#)),
            ["faults.scheduled[1].at_us: found more than one; expected this field once"]
        );
    }

    #[test]
    fn a_recurring_action_must_be_reversible() {
        let recurring = |action: &str| format!(r#"{{"version": 1, "faults": {{"recurring": [{{"do": {action}}}]}}}}"#);
        assert!(parse(&recurring(r#"{"gray": {"on": "master"}}"#)).is_ok());
        assert_eq!(
            messages(&recurring(r#""heal""#)),
            [
                "faults.recurring[0].do: found \"heal\"; expected a fault that can be taken back, such as slow, cut or gray; what \
              happens once, and orders, stand in faults.scheduled"
            ]
        );
        assert_eq!(messages(&recurring(r#"{"slow": {"on": {"node": 9}, "permille": 0}}"#)).len(), 2);
    }

    #[test]
    fn a_struct_cannot_be_a_list() {
        assert_eq!(messages(r#"{"version": 1, "clients": [200]}"#), ["clients: found [200]; expected an object {…}"]);
    }

    #[test]
    fn at_most_fifty_problems_are_reported() {
        let fields: Vec<String> = (0..200).map(|number| format!("\"x{number}\": 0")).collect();
        assert_eq!(messages(&format!("{{\"version\": 1, {}}}", fields.join(", "))).len(), MAX_PROBLEMS);
    }

    /// Randomly replaces, removes, renames or duplicates fields, and checks that parsing never panics.
    #[test]
    #[ignore = "slow; ./dev ci runs it"]
    fn nothing_panics_on_any_input() {
        let everything = include_str!("../../../../tests/data/everything.json");
        let faults = parse(everything).expect("a valid scenario").faults;
        let cluster = include_str!("../../../../tests/data/cluster.json").to_owned();
        let pool = include_str!("../../../../tests/data/pool.json").to_owned();
        let seeds = [everything.to_owned(), Scenario { faults, ..Scenario::default() }.to_json(), cluster, pool];
        let edge_values = [
            "null",
            "true",
            "-1",
            "0",
            "1",
            "255",
            "256",
            "1e99",
            "18446744073709551615",
            "9223372036854775807",
            "0.5",
            "\"\"",
            "\"master\"",
            "\"majority\"",
            "[]",
            "[[]]",
            "{}",
            "{\"node\":0}",
            "{\"node\":255}",
            "[0,0]",
            "[1,2,3]",
            "{\"alone\":{}}",
            "{\"alone\":{},\"majority\":{}}",
        ];
        for seed in 0..4_000_u64 {
            let mut rng = Rng::keyed(seed, Domain::Step, 0, 0);
            let text = &seeds[rng.below(4) as usize];
            let mut document: Value = serde_json::from_str(text).unwrap();
            for _ in 0..=rng.below(4) {
                mutate(&mut document, &mut rng, &edge_values);
            }
            let mutated = document.to_string();
            if let Ok(scenario) = parse(&mutated) {
                assert_eq!(scenario.validate(), Ok(()), "seed {seed}: {mutated}");
                assert_eq!(parse(&scenario.to_json()), Ok(scenario.clone()), "seed {seed}: {mutated}");
                scenario.world(seed);
                super::super::plan::Plan::new(&scenario, seed);
            }
            let broken: String = text.chars().take(rng.below(text.len() as u64 / 2) as usize).collect();
            assert!(parse(&broken).is_err());
        }
    }

    fn mutate(value: &mut Value, rng: &mut Rng, edge_values: &[&str]) {
        let deeper = rng.below(8) > 0;
        match value {
            Value::Object(fields) if deeper && !fields.is_empty() => {
                let key = fields.keys().nth(rng.below(fields.len() as u64) as usize).unwrap().clone();
                match rng.below(12) {
                    0 => _ = fields.remove(&key),
                    1 => {
                        let field = fields.remove(&key).unwrap();
                        fields.insert(format!("{key}s"), field);
                    }
                    _ => mutate(&mut fields[&key], rng, edge_values),
                }
            }
            Value::Array(items) if deeper && !items.is_empty() => {
                let index = rng.below(items.len() as u64) as usize;
                match rng.below(12) {
                    0 => _ = items.remove(index),
                    1 => items.push(items[index].clone()),
                    _ => mutate(&mut items[index], rng, edge_values),
                }
            }
            other => *other = serde_json::from_str(edge_values[rng.below(edge_values.len() as u64) as usize]).unwrap(),
        }
    }
}
