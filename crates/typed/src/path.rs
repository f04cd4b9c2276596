//! Paths into a JSON document, and lookups by path.

use std::fmt;

use serde_json::Value;

/// One step of a path.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    /// A field of an object.
    Key(String),
    /// An item of a list.
    Index(usize),
}

/// A location in a document, displayed as `faults.scheduled[2].do`.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Path(pub Vec<Step>);

impl Path {
    /// Returns the path of a field of the object at this path.
    #[must_use]
    pub fn key(&self, key: &str) -> Self {
        self.with(Step::Key(key.to_owned()))
    }

    /// Returns the path of an item of the list at this path.
    #[must_use]
    pub fn index(&self, index: usize) -> Self {
        self.with(Step::Index(index))
    }

    fn with(&self, step: Step) -> Self {
        let mut steps = self.0.clone();
        steps.push(step);
        Self(steps)
    }

    /// Returns the path without its last step.
    #[must_use]
    pub fn parent(&self) -> Self {
        Self(self.0.split_last().map_or(Vec::new(), |(_, parent)| parent.to_vec()))
    }

    /// Parses a path such as `a.b[0].c`. Intended for paths written in the code.
    pub fn of(text: &str) -> Self {
        let mut steps = Vec::new();
        for part in text.split('.').filter(|part| !part.is_empty()) {
            let (name, indexes) = part.split_once('[').map_or((part, ""), |(name, rest)| (name, rest));
            if !name.is_empty() {
                steps.push(Step::Key(name.to_owned()));
            }
            let indexes = indexes.split(['[', ']']).filter_map(|index| index.parse().ok());
            steps.extend(indexes.map(Step::Index));
        }
        Self(steps)
    }

    /// Whether one path is a prefix of the other.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.0.iter().zip(&other.0).all(|(a, b)| a == b)
    }

    /// Returns the value at this path.
    pub fn get<'a>(&self, value: &'a Value) -> Option<&'a Value> {
        self.0.iter().try_fold(value, |value, step| match step {
            Step::Key(key) => value.get(key),
            Step::Index(index) => value.get(index),
        })
    }

    /// Returns the value at this path, for changing it.
    pub fn get_mut<'a>(&self, value: &'a mut Value) -> Option<&'a mut Value> {
        self.0.iter().try_fold(value, |value, step| match step {
            Step::Key(key) => value.get_mut(key),
            Step::Index(index) => value.get_mut(index),
        })
    }

    /// Removes the value at this path. Returns false if there is none.
    pub fn remove(&self, value: &mut Value) -> bool {
        let Some((last, parent)) = self.0.split_last() else { return false };
        match (Self(parent.to_vec()).get_mut(value), last) {
            (Some(Value::Object(fields)), Step::Key(key)) => fields.remove(key).is_some(),
            (Some(Value::Array(items)), Step::Index(index)) if *index < items.len() => {
                items.remove(*index);
                true
            }
            _ => false,
        }
    }

    /// Calls `found` for every value that matches a pattern such as `faults.scheduled[].at_us`, where `[]` matches any
    /// index.
    pub fn visit(value: &Value, pattern: &str, found: &mut impl FnMut(&Path, &Value)) {
        fn walk(value: &Value, pattern: &str, path: &mut Path, found: &mut dyn FnMut(&Path, &Value)) {
            let pattern = pattern.strip_prefix('.').unwrap_or(pattern);
            if pattern.is_empty() {
                return found(path, value);
            }
            let mut enter = |step, value, rest| {
                path.0.push(step);
                walk(value, rest, path, found);
                path.0.pop();
            };
            if let Some(rest) = pattern.strip_prefix("[]") {
                for (index, item) in value.as_array().into_iter().flatten().enumerate() {
                    enter(Step::Index(index), item, rest);
                }
            } else {
                let end = pattern.bytes().position(|byte| matches!(byte, b'.' | b'[')).unwrap_or(pattern.len());
                let (key, rest) = pattern.split_at(end);
                if let Some(field) = value.get(key) {
                    enter(Step::Key(key.to_owned()), field, rest);
                }
            }
        }
        walk(value, pattern, &mut Path::default(), found);
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, step) in self.0.iter().enumerate() {
            match step {
                Step::Key(key) => write!(f, "{}{key}", if position == 0 { "" } else { "." })?,
                Step::Index(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_pattern_matches_every_item() {
        let document = json!({"a": [{"b": [1, 2]}, {"c": 0}, {"b": [3]}]});
        let mut visited = Vec::new();
        Path::visit(&document, "a[].b[]", &mut |path, value| visited.push(format!("{path}={value}")));
        assert_eq!(visited, ["a[0].b[0]=1", "a[0].b[1]=2", "a[2].b[0]=3"]);
    }

    #[test]
    fn a_path_round_trips_through_text() {
        let path = Path::of("faults.scheduled[2].do");
        assert_eq!(path.to_string(), "faults.scheduled[2].do");
        assert!(path.overlaps(&Path::of("faults")) && !path.overlaps(&Path::of("faults.random")));
    }
}
