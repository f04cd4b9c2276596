//! Reads the values of the YAML files that describe drills, and fills in their variables.

use ha_lab_engine::scenario::{self, ReadError, Scenario, Text};
use ha_lab_sim::Rng;
use ha_lab_text::Lang;
use ha_lab_typed::yaml::{self, Content, Node};

use crate::MAX_KIND_BYTES;
use crate::monitoring::DEPLOYMENT;

/// Why a drill can't be generated, opened or replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The line in the kind's file, or 0 if the error has none.
    pub line: usize,
    pub message: Text,
}

impl Error {
    /// Creates an error whose message comes from another layer.
    pub(crate) fn new(line: usize, message: &dyn Fn(Lang) -> String) -> Self {
        Self { line, message: Text { en: message(Lang::En), zh: message(Lang::Zh) } }
    }
}

pub fn in_scenario(line: usize, error: &ReadError) -> Error {
    Error::new(line, &|lang| ha_lab_text::mistake(lang, &error.mistakes[0].kind))
}

pub fn parse(source: &str) -> Result<Node, Error> {
    yaml::parse(source, MAX_KIND_BYTES).map_err(|error| {
        let mistake = ha_lab_engine::scenario::MistakeKind::Syntax(error.kind);
        Error::new(error.line, &|lang| ha_lab_text::mistake(lang, &mistake))
    })
}

/// Checks that a node is a mapping with no other keys than these.
pub(crate) fn check_keys(node: &Node, known: &[&str]) -> Result<(), Error> {
    let list = known.join(", ");
    let entries =
        node.entries().ok_or_else(|| error!(node.line, "Expected these keys: {list}.", "这里应有这些键：{list}。"))?;
    let Some(entry) = entries.iter().find(|entry| !known.contains(&entry.key.as_str())) else { return Ok(()) };
    let key = &entry.key;
    Err(error!(entry.line, "There is no key “{key}”. The keys are: {list}.", "没有“{key}”这个键。可用的键：{list}。"))
}

pub fn required<'a>(node: &'a Node, key: &str) -> Result<&'a Node, Error> {
    node.get(key)
        .filter(|value| value.content != Content::Empty && !items(value).is_empty())
        .ok_or_else(|| error!(node.line, "“{key}” is missing.", "缺少“{key}”。"))
}

pub(crate) fn scalar(node: &Node) -> Result<&str, Error> {
    node.text().ok_or_else(|| error!(node.line, "Expected a single value.", "这里应是单个值。"))
}

/// Returns the items of a list. Any other value counts as a list of one.
pub fn items(node: &Node) -> &[Node] {
    match &node.content {
        Content::List(items) => items,
        Content::Empty => &[],
        _ => std::slice::from_ref(node),
    }
}

/// Returns the items under an optional key.
pub fn list<'a>(node: &'a Node, key: &str) -> &'a [Node] {
    node.get(key).map_or(&[], items)
}

/// Reads one text for both languages, or `{en: …, zh: …}`, where one language stands in for the other.
pub fn text(node: &Node) -> Result<Text, Error> {
    let in_language = |key, other| {
        let value = if node.text().is_some() { Ok(node) } else { required(node, key) };
        Ok(scalar(value.or_else(|error| required(node, other).map_err(|_| error))?)?.trim().to_owned())
    };
    Ok(Text { en: in_language("en", "zh")?, zh: in_language("zh", "en")? })
}

pub fn is_on_kubernetes(scenario: &Scenario) -> bool {
    scenario.service.as_ref().is_some_and(|service| service.kubernetes.is_some())
}

/// Reads the name of one of the scenario's machines, or of its Deployment.
pub fn machine(node: &Node, scenario: &Scenario) -> Result<String, Error> {
    let name = scalar(node)?;
    if name != DEPLOYMENT || !is_on_kubernetes(scenario) {
        scenario::read_machine(name, scenario).map_err(|error| in_scenario(node.line, &error))?;
    }
    Ok(name.to_owned())
}

/// Reads `-15s: VALUE`, and returns the seconds and the value.
pub(crate) fn timed(node: &Node) -> Result<(i32, &Node), Error> {
    let seconds = |key: &str| key.strip_suffix('s')?.parse().ok().filter(|seconds| (-20..=300).contains(seconds));
    let entry = if let Some([entry]) = node.entries() { seconds(&entry.key).zip(Some(&entry.value)) } else { None };
    entry.ok_or_else(|| {
        error!(
            node.line,
            "Expected whole seconds from -20s to 300s and a colon, as in “0s: kill app-1”.",
            "这里应是 -20s 到 300s 之间的整秒数加冒号，例如“0s: kill app-1”。"
        )
    })
}

pub fn pick<'a, T>(rng: &mut Rng, among: &'a [T]) -> &'a T {
    &among[rng.below(among.len() as u64) as usize]
}

pub(crate) fn shuffle<T>(items: &mut [T], rng: &mut Rng) {
    for last in (1..items.len()).rev() {
        items.swap(last, rng.below(last as u64 + 1) as usize);
    }
}

/// The values that were drawn for the `$names` in a drill's files.
#[derive(Default)]
pub struct Variables(Vec<(String, String)>);

impl Variables {
    /// Draws the variables under `vary`. A key may have several names, which take the words of one alternative.
    pub fn draw(&mut self, file: &Node, rng: &mut Rng) -> Result<(), Error> {
        let Some(vary) = file.get("vary") else { return Ok(()) };
        let malformed =
            |line| error!(line, "Expected a name and a list of its values.", "这里应是变量名和它的取值列表。");
        for entry in vary.entries().ok_or_else(|| malformed(vary.line))? {
            let alternatives = Some(items(&entry.value)).filter(|items| !items.is_empty());
            let values = scalar(pick(rng, alternatives.ok_or_else(|| malformed(entry.line))?))?;
            if values.split(' ').count() != entry.key.split(' ').count() {
                return Err(error!(
                    entry.line,
                    "Each value needs one word for each name.", "每个取值的词数应与变量名的个数相同。"
                ));
            }
            for (name, value) in entry.key.split(' ').zip(values.split(' ')) {
                self.0.push((name.to_owned(), self.fill(value)));
            }
        }
        Ok(())
    }

    /// Replaces each known `$name` with its value.
    pub fn fill(&self, source: &str) -> String {
        let mut pieces = source.split('$');
        let mut filled = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let end = piece.find(|ch: char| !ch.is_ascii_alphanumeric() && ch != '_').unwrap_or(piece.len());
            let value = self.0.iter().rfind(|(name, _)| *name == piece[..end]);
            filled.extend(value.map_or(["$", piece], |(_, value)| [value, &piece[end..]]));
        }
        filled
    }
}
