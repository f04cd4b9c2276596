//! Parses a scenario and reports all errors in one pass.
//!
//! Serde stops at the first error. To find the rest, the parser records the invalid field, removes it so that its
//! default applies, and retries until the document parses.

use std::collections::BTreeSet;

use ha_lab_typed::{Cause, Slip, column_of, slip};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::document::{Scenario, VERSION};
use super::path::{Path, Step};
use super::problem::{Expected, MOST, Problem, Problems, quote, shorten};
use super::read::{Place, Wrong, read};
use super::write::{to_text, to_value};
use super::{ranges, rules};

/// The maximum document size in bytes.
pub const LARGEST: usize = 1 << 20;

/// Parses and validates a scenario.
///
/// ```
/// use ha_lab_engine::scenario;
///
/// assert!(scenario::parse(r#"{"version": 1, "clients": {"sites": 1}}"#).is_ok());
///
/// let problems = scenario::parse(r#"{"version": 1, "seed": "x", "clients": {"sights": 1, "attempts": 0}}"#);
/// let said = problems.unwrap_err().to_string();
/// assert!(said.contains("seed: found \"x\"; expected a whole number from 0 to 9007199254740991"), "{said}");
/// assert!(said.contains("clients.sights: found 1; expected no such field; known here: sites, "), "{said}");
/// assert!(said.contains("clients.attempts: found 0; expected a whole number from 1 to 20"), "{said}");
/// ```
///
/// # Errors
///
/// Returns up to 50 invalid fields, each with its path, the value found and the value expected.
pub fn parse(text: &str) -> Result<Scenario, Problems> {
    let document = object(text, LARGEST)?;
    let mut reader = Reader::new(document);
    reader.check_version();
    let scenario = reader.read();
    reader.check(&scenario);
    if reader.problems.is_empty() {
        return match twice(text) {
            Some(path) => Err(single(path.to_string(), "more than one".to_owned(), Expected::Once)),
            None => Ok(scenario),
        };
    }
    Err(Problems(reader.problems.into_iter().map(|(_, problem)| problem).collect()))
}

/// Parses a possibly invalid document, using defaults for the fields that can't be read. The result isn't validated, so
/// use it only to inspect a draft.
pub fn mended(document: &Value) -> Scenario {
    Reader::new(document.clone()).read()
}

/// Parses a non-scenario document of at most `largest` bytes, rejecting unknown and duplicate fields.
///
/// # Errors
///
/// Returns the first error.
pub fn read_as<T: DeserializeOwned>(text: &str, largest: usize) -> Result<T, Problems> {
    let document = document_of(text, largest)?;
    read(&document).map_err(|error| {
        let (wrong, Place { path, .. }) = error.split();
        if let Wrong::Missing(field) = wrong {
            return single(path.key(field).to_string(), String::new(), Expected::Present);
        }
        let expected = expected(&path, wrong, false);
        let place = if matches!(expected, Expected::WithOptions(_)) { path.parent() } else { path };
        single(place.to_string(), place.look(&document).map(quote).unwrap_or_default(), expected)
    })
}

/// Parses a JSON object and rejects duplicate fields.
pub(crate) fn document_of(text: &str, largest: usize) -> Result<Value, Problems> {
    let document = object(text, largest)?;
    match twice(text) {
        Some(path) => Err(single(path.to_string(), "more than one".to_owned(), Expected::Once)),
        None => Ok(document),
    }
}

/// Parses a JSON object.
fn object(text: &str, largest: usize) -> Result<Value, Problems> {
    let text = text.trim_start_matches('\u{feff}'); // some editors begin a file with a byte order mark
    if text.len() > largest {
        // The caller may have stopped reading at the limit, so the real size is unknown.
        return Err(single(String::new(), "a larger file".to_owned(), Expected::Bytes(largest)));
    }
    if text.trim().is_empty() {
        return Err(single(String::new(), "nothing".to_owned(), Expected::Json(Cause::Empty.to_string())));
    }
    let mut document: Value = serde_json::from_str(text).map_err(|error| {
        let said = error.to_string();
        let why = said.split(" at line ").next().unwrap_or_default().to_owned();
        // `serde_json` counts columns in bytes, and reports a position after the mistake.
        let (line, column, why) = match slip(text) {
            Some(Slip { line, column, cause }) => (line, column, cause.to_string()),
            None => (error.line(), column_of(text, error.line(), error.column()), why),
        };
        let found = text.lines().nth(line.saturating_sub(1)).unwrap_or_default().trim();
        let found = if found.is_empty() { "nothing".to_owned() } else { shorten(found) };
        single(format!("line {line}, column {column}"), found, Expected::Json(why))
    })?;
    settle_numbers(&mut document);
    if document.is_object() { Ok(document) } else { Err(single(String::new(), quote(&document), Expected::Object)) }
}

/// Converts numbers such as `6e7` and `60000000.0` to integers, since both people and programs write integers that way.
pub fn settle_numbers(value: &mut Value) {
    /// An `f64` represents every integer up to this value exactly.
    const EXACT: f64 = (1_u64 << 53) as f64;
    match value {
        Value::Number(number) if number.is_f64() => {
            let whole = number.as_f64().filter(|number| number.abs() <= EXACT && number.fract().abs() <= 0.0);
            if let Some(whole) = whole {
                *value = (whole as i64).into();
            }
        }
        Value::Array(items) => items.iter_mut().for_each(settle_numbers),
        Value::Object(fields) => fields.values_mut().for_each(settle_numbers),
        _ => {}
    }
}

/// Returns a list with a single problem.
pub(crate) fn single(path: String, found: String, expected: Expected) -> Problems {
    Problems(vec![Problem { path, found, expected }])
}

/// Returns the path of the first duplicate field. `text` must be valid JSON.
///
/// A [`Value`] silently keeps the last duplicate, which would hide the mistake from the user.
fn twice(text: &str) -> Option<Path> {
    let mut path = Path::default();
    let mut seen: Vec<BTreeSet<String>> = Vec::new(); // for each open bracket
    let mut letters = text.char_indices();
    while let Some((start, letter)) = letters.next() {
        match letter {
            '{' | '[' => {
                path.0.push(if letter == '{' { Step::Key(String::new()) } else { Step::Index(0) });
                seen.push(BTreeSet::new());
            }
            '}' | ']' => {
                path.0.pop();
                seen.pop();
            }
            ',' => {
                if let Some(Step::Index(index)) = path.0.last_mut() {
                    *index += 1;
                }
            }
            '"' => {
                while letters.next().is_some_and(|(_, letter)| letter != '"') {
                    // An escaped character doesn't end the string.
                    if text[..letters.offset()].ends_with('\\') {
                        letters.next();
                    }
                }
                let end = letters.offset();
                if text[end..].trim_start().starts_with(':')
                    && let (Some(Step::Key(key)), Some(seen)) = (path.0.last_mut(), seen.last_mut())
                {
                    serde_json::from_str::<Value>(&text[start..end]).ok()?.as_str()?.clone_into(key);
                    if !seen.insert(key.clone()) {
                        return Some(path);
                    }
                }
            }
            _ => {}
        }
    }
    None
}

/// A document from which invalid fields are removed until it parses.
struct Reader {
    document: Value,
    problems: Vec<(Path, Problem)>,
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
        let found = self.document.get("version").map(quote).unwrap_or_default();
        if self.document.get("version").and_then(Value::as_u64) != Some(u64::from(VERSION)) {
            self.report(Path::of("version"), found, Expected::Version(VERSION));
            self.document["version"] = VERSION.into();
        }
    }

    fn report(&mut self, path: Path, found: String, expected: Expected) {
        if self.problems.len() < MOST {
            let problem = Problem { path: path.to_string(), found, expected };
            self.problems.push((path, problem));
        }
    }

    /// Removes invalid fields until the document parses.
    fn read(&mut self) -> Scenario {
        for _ in 0..MOST {
            let error = match read(&self.document) {
                Ok(scenario) => return scenario,
                Err(error) => error,
            };
            let (wrong, place) = error.split();
            if !self.take_out(place, wrong) {
                break;
            }
        }
        Scenario::default()
    }

    /// Records one error and removes its cause. Returns false if nothing could be removed.
    fn take_out(&mut self, place: Place, wrong: Wrong) -> bool {
        let Place { path: mut broken, variants } = place;
        let original = self.original(&broken);
        match wrong {
            Wrong::Missing(field) => {
                let missing = original.key(field);
                if !self.removed.contains(&missing) {
                    self.report(missing, String::new(), Expected::Present);
                }
            }
            // The pair is short because an invalid element was removed, which has already been reported.
            Wrong::Length(_) if self.removed.iter().any(|gone| original.touches(gone)) => {}
            wrong => {
                let expected = expected(&broken, wrong, true);
                let place = if matches!(expected, Expected::WithOptions(_)) { broken.parent() } else { broken.clone() };
                let found = place.look(&self.document).map(quote).unwrap_or_default();
                self.report(self.original(&place), found, expected);
            }
        }
        // Remove a variant with invalid options entirely (`{"slow": …}`), not just its contents.
        broken.0.truncate(broken.0.len() - variants);
        self.remove(&broken)
    }

    fn remove(&mut self, now: &Path) -> bool {
        let original = self.original(now);
        if let Some((Step::Index(_), list)) = now.0.split_last()
            && let Some(Step::Index(index)) = original.0.last()
        {
            let list = self.original(&Path(list.to_vec()));
            let place = self.gaps.partition_point(|(_, gap)| gap < index);
            self.gaps.insert(place, (list, *index));
        }
        self.removed.push(original);
        now.remove(&mut self.document)
    }

    /// Maps a path in the repaired document to its path in the original.
    fn original(&self, now: &Path) -> Path {
        now.0.iter().fold(Path::default(), |path, step| match step {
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
        for (path, problem) in ranges::check(&self.document) {
            let path = self.original(&path);
            if !self.problems.iter().any(|(known, _)| known == &path) {
                self.report(path, problem.found, problem.expected);
            }
        }
        for broken in rules::check(scenario) {
            // A rule about a field that could not be read, or is out of range, would only confuse.
            let concerns: Vec<Path> = broken.concerns.iter().map(|path| self.original(path)).collect();
            let known = |path: &Path| self.problems.iter().any(|(known, _)| known.touches(path));
            if !concerns.iter().any(known) {
                let path = concerns[0].clone();
                self.report(path, broken.found, Expected::Rule(broken.rule));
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
        let problems: Vec<Problem> = reader.problems.into_iter().map(|(_, problem)| problem).collect();
        if problems.is_empty() { Ok(()) } else { Err(Problems(problems)) }
    }

    /// Returns the scenario as JSON that round-trips through [`parse`].
    pub fn to_json(&self) -> String {
        let mut text = to_text(self);
        text.push('\n');
        text
    }
}

/// What would be right at a place; in a scenario, numbers have ranges.
fn expected(path: &Path, wrong: Wrong, in_a_scenario: bool) -> Expected {
    let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let last = || if let Some(Step::Key(name)) = path.0.last() { name.clone() } else { String::new() };
    if matches!(wrong, Wrong::Length(_) | Wrong::Type(_))
        && let Some(range) = in_a_scenario.then(|| ranges::range_of(&path.to_string())).flatten()
    {
        return Expected::Number { min: range.min, max: range.max };
    }
    let wanted = match wrong {
        Wrong::Field(known) => return Expected::Fields(owned(known)),
        Wrong::Variant(known) => return Expected::OneOf(owned(known)),
        Wrong::Alone => return Expected::Alone(last()),
        Wrong::WithOptions => return Expected::WithOptions(last()),
        Wrong::Missing(_) => return Expected::Present,
        Wrong::Length(wanted) | Wrong::Type(wanted) => wanted,
    };
    match wanted.as_str() {
        "u8" => Expected::Number { min: 0, max: u8::MAX.into() },
        "u32" => Expected::Number { min: 0, max: u32::MAX.into() },
        "u64" => Expected::Number { min: 0, max: i64::MAX },
        "f64" => Expected::Other("a number".to_owned()),
        "a boolean" => Expected::Bool,
        "a string" => Expected::Text,
        "a sequence" => Expected::List(None),
        _ if wanted.starts_with("struct ") => Expected::Object,
        _ if wanted.starts_with("a tuple") => Expected::Other("a list of two: [first, second]".to_owned()),
        _ => Expected::Other(wanted),
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_sim::{Domain, Rng};

    use super::super::Text;
    use super::*;

    fn said(text: &str) -> Vec<String> {
        parse(text).map_or_else(|problems| problems.0.iter().map(ToString::to_string).collect(), |_| Vec::new())
    }

    #[test]
    fn the_version_alone_is_the_lab_of_the_first_visit() {
        let default = Scenario { title: Text::default(), story: Text::default(), ..Scenario::default() };
        assert_eq!(parse(r#"{"version": 1}"#), Ok(default));
    }

    #[test]
    fn what_is_written_reads_back_the_same() {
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
             router, clients, network, machines, faults, objective, view",
            "system.master_standby.standbys: found 9; expected a whole number from 1 to 4",
            "system.master_standby.replication.mode: found \"asink\"; expected one of async, semi_sync, sync",
            "system.master_standby.replication.durability: found 1; expected one of received, synced",
            "system.master_standby.replication.fallback.degrade.after_us: found \"2s\"; expected a whole number from \
             0 to 3600000000",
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
        let said = said(text);
        for wanted in expected {
            assert!(said.iter().any(|said| said.starts_with(wanted)), "not said: {wanted}\nbut: {said:#?}");
        }
        // Node 8 can't be checked while the number of standbys is invalid.
        assert_eq!(said.len(), expected.len(), "{said:#?}");
    }

    #[test]
    fn rules_name_the_remedy() {
        let rule = |text: &str| said(text).join("\n");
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
        assert!(said(r#"{"version": 1, "seed": 7.5}"#)[0].starts_with("seed: found 7.5; expected a whole number"));
    }

    #[test]
    fn what_is_not_json_is_refused_with_line_and_column() {
        assert_eq!(
            said("{\n  \"version\": 1,\n}"),
            ["line 2, column 15: found \"version\": 1,; expected JSON (a comma too many: nothing follows it)"]
        );
        assert_eq!(said(" \n"), ["found nothing; expected JSON (there is nothing in it)"]);
        let chinese = said("{\"title\": {\"zh\": \"主节点\\u12\"}}");
        assert!(chinese[0].starts_with("line 1, column 2"), "characters are counted, not bytes: {chinese:?}");
        assert_eq!(said("[1]"), ["found [1]; expected an object {…}"]);
        assert!(said(&"[".repeat(5_000))[0].contains("recursion limit"));
        assert_eq!(said(&" ".repeat(LARGEST + 1)), ["found a larger file; expected at most 1048576 bytes"]);
    }

    #[test]
    fn another_version_is_refused() {
        assert_eq!(said("{}"), ["version: missing; expected 1, the version that this engine reads"]);
        assert_eq!(said(r#"{"version": 2}"#), ["version: found 2; expected 1, the version that this engine reads"]);
    }

    #[test]
    fn a_field_that_stands_there_twice_is_refused() {
        assert_eq!(
            said(r#"{"version": 1, "clients": {"sites": 1, "sites": 2}}"#),
            ["clients.sites: found more than one; expected this field once"]
        );
        assert_eq!(
            said(r#"{"version": 1, "title": {"en": "\\\"en\": {[", "e\u006e" : ""}}"#),
            ["title.en: found more than one; expected this field once"]
        );
        let second = r#"{"at_us": 1, "do": "heal"}, {"at_us": 1, "do": "heal", "at_us": 2}"#;
        assert_eq!(
            said(&format!(r#"{{"version": 1, "faults": {{"scheduled": [{second}]}}}}"#)),
            ["faults.scheduled[1].at_us: found more than one; expected this field once"]
        );
    }

    #[test]
    fn what_recurs_can_be_undone() {
        let recurring = |action: &str| format!(r#"{{"version": 1, "faults": {{"recurring": [{{"do": {action}}}]}}}}"#);
        assert!(parse(&recurring(r#"{"gray": {"on": "master"}}"#)).is_ok());
        assert_eq!(
            said(&recurring(r#""heal""#)),
            [
                "faults.recurring[0].do: found \"heal\"; expected a fault that can be taken back, such as slow, cut or gray; what \
              happens once, and orders, stand in faults.scheduled"
            ]
        );
        assert_eq!(said(&recurring(r#"{"slow": {"on": {"node": 9}, "permille": 0}}"#)).len(), 2);
    }

    #[test]
    fn fields_have_names() {
        assert_eq!(said(r#"{"version": 1, "clients": [200]}"#), ["clients: found [200]; expected an object {…}"]);
    }

    #[test]
    fn fifty_problems_are_enough() {
        let fields: Vec<String> = (0..200).map(|number| format!("\"x{number}\": 0")).collect();
        assert_eq!(said(&format!("{{\"version\": 1, {}}}", fields.join(", "))).len(), MOST);
    }

    /// Randomly replaces, removes, renames or duplicates fields, and checks that parsing never panics.
    #[test]
    fn nothing_panics_on_any_input() {
        let everything = include_str!("../../../../tests/data/everything.json");
        let faults = parse(everything).expect("a valid scenario").faults;
        let cluster = include_str!("../../../../tests/data/cluster.json").to_owned();
        let pool = include_str!("../../../../tests/data/pool.json").to_owned();
        let seeds = [everything.to_owned(), Scenario { faults, ..Scenario::default() }.to_json(), cluster, pool];
        let strange = [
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
            let mut dice = Rng::keyed(seed, Domain::Step, 0, 0);
            let text = &seeds[dice.below(4) as usize];
            let mut document: Value = serde_json::from_str(text).unwrap();
            for _ in 0..=dice.below(4) {
                mutate(&mut document, &mut dice, &strange);
            }
            let mutated = document.to_string();
            if let Ok(scenario) = parse(&mutated) {
                assert_eq!(scenario.validate(), Ok(()), "seed {seed}: {mutated}");
                assert_eq!(parse(&scenario.to_json()), Ok(scenario.clone()), "seed {seed}: {mutated}");
                scenario.world(seed);
                super::super::plan::Plan::new(&scenario, seed);
            }
            let broken: String = text.chars().take(dice.below(text.len() as u64 / 2) as usize).collect();
            assert!(parse(&broken).is_err());
        }
    }

    fn mutate(value: &mut Value, dice: &mut Rng, strange: &[&str]) {
        let deeper = dice.below(8) > 0;
        match value {
            Value::Object(fields) if deeper && !fields.is_empty() => {
                let key = fields.keys().nth(dice.below(fields.len() as u64) as usize).unwrap().clone();
                match dice.below(12) {
                    0 => _ = fields.remove(&key),
                    1 => {
                        let field = fields.remove(&key).unwrap();
                        fields.insert(format!("{key}s"), field);
                    }
                    _ => mutate(&mut fields[&key], dice, strange),
                }
            }
            Value::Array(items) if deeper && !items.is_empty() => {
                let index = dice.below(items.len() as u64) as usize;
                match dice.below(12) {
                    0 => _ = items.remove(index),
                    1 => items.push(items[index].clone()),
                    _ => mutate(&mut items[index], dice, strange),
                }
            }
            other => *other = serde_json::from_str(strange[dice.below(strange.len() as u64) as usize]).unwrap(),
        }
    }
}
