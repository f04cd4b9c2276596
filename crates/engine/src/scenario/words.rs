//! The words that a product or a scenario's author uses in place of the lab's terms, such as "primary" for "master".
//!
//! They change only text, never the trace. `ha-lab-text` applies them.

use std::fmt;

use ha_lab_typed::{Path, Problem};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::document::Scenario;
use super::options::is_readable;
use super::problem::{Actual, Expected, Mismatch, Rule};
use super::products::overviews;

/// The maximum length of a word, in characters.
pub(super) const MAX_WORD_CHARS: usize = 24;

/// A term of the lab that can be replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[serde(field_identifier, rename_all = "snake_case")]
pub enum Term {
    /// The node that accepts writes.
    Master,
    /// A node that can take over from the master.
    Standby,
    /// The leader of a Raft or Zab ensemble.
    Leader,
    /// Another member of an ensemble.
    Follower,
    /// A node of a pool, or a node that holds shards.
    Worker,
    /// A voter without data.
    Witness,
    /// A process that monitors the master.
    Sentinel,
    /// The router in front of the data nodes.
    Proxy,
    /// The ensemble that chooses the master or assigns the shards.
    Manager,
    /// The time-limited right to be the master.
    Lease,
    /// The number that increases with each new master.
    Epoch,
    /// The periodic message that shows that a node is alive.
    Heartbeat,
    /// A node that is being elected or promoted.
    Candidate,
    /// The badge of a machine that has crashed.
    Down,
    /// The badge of a frozen machine.
    Frozen,
    /// The badge of a machine that is starting.
    Starting,
    /// A data centre.
    Zone,
    /// The button that starts playback.
    Play,
    /// The button that pauses it.
    Pause,
    /// The button that starts an embedded lab again.
    Replay,
    /// The link from an embedded lab to the full one.
    FullLab,
    /// The heading of the logs.
    Logs,
    /// Their heading in a system with several shards.
    ShardLogs,
    /// A position in a log.
    Position,
    /// The note of an empty log.
    NoWrites,
    /// The note of a log that lacks writes, before their number.
    Behind,
    /// The note of a log that lacks only probes.
    ShorterLog,
    /// A committed entry.
    Committed,
    /// An entry on the disk of a node that is down.
    OnDisk,
    /// An entry that isn't committed.
    Uncommitted,
    /// An entry on a standby's disk that it hasn't applied.
    Unapplied,
    /// An entry that a standby has only in memory.
    Received,
    /// An entry that differs from the master's.
    Diverged,
    /// An entry that was removed.
    Truncated,
    /// An entry that hasn't arrived.
    Missing,
    /// An entry that a snapshot has replaced.
    Snapshot,
    /// An entry that isn't the user's.
    OtherEntry,
    /// The heading of the user's writes and reads.
    History,
    /// A write of `x`.
    Write,
    /// A read of `x`.
    Read,
    /// An operation without an answer yet.
    Pending,
    /// An operation that had no effect.
    Failed,
    /// A write that may or may not be saved.
    Unknown,
    /// An acknowledged write.
    Acknowledged,
    /// An acknowledged write that a failover could lose.
    AtRisk,
    /// An acknowledged write that was lost.
    Lost,
    /// A lost write that has come back.
    Restored,
    /// A read that missed an acknowledged write.
    Stale,
    /// The health checks that a server has failed, before their number.
    FailedChecks,
    /// The virtual IP, on the minimal card of the machine that has it.
    Vip,
    /// The name of the user's own value.
    X,
    /// The value of `x` before the first write.
    Initial,
    /// A read that returned an older value than an earlier read.
    WentBack,
    /// The entry with which a Raft leader opens its term.
    NoOp,
    /// The remark that the logs have more entries than are shown.
    HiddenEntries,
}

impl Term {
    /// The names of all terms, in the order of the variants.
    pub(super) const NAMES: [&str; 55] = [
        "master",
        "standby",
        "leader",
        "follower",
        "worker",
        "witness",
        "sentinel",
        "proxy",
        "manager",
        "lease",
        "epoch",
        "heartbeat",
        "candidate",
        "down",
        "frozen",
        "starting",
        "zone",
        "play",
        "pause",
        "replay",
        "full_lab",
        "logs",
        "shard_logs",
        "position",
        "no_writes",
        "behind",
        "shorter_log",
        "committed",
        "on_disk",
        "uncommitted",
        "unapplied",
        "received",
        "diverged",
        "truncated",
        "missing",
        "snapshot",
        "other_entry",
        "history",
        "write",
        "read",
        "pending",
        "failed",
        "unknown",
        "acknowledged",
        "at_risk",
        "lost",
        "restored",
        "stale",
        "failed_checks",
        "vip",
        "x",
        "initial",
        "went_back",
        "no_op",
        "hidden_entries",
    ];

    /// Returns the term's key in a file.
    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }
}

/// A word in both languages. An empty language keeps the word that it would otherwise have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(remote = "Self", default, deny_unknown_fields)]
pub struct Word {
    /// The English singular. It may start with "a" or "an" if the spelling doesn't show which one it takes.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub en: String,
    /// Chinese.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub zh: String,
    /// The English plural, if it is irregular.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub plural: String,
}

/// The replaced terms with their words. In a file it is an object, such as `{"master": "primary"}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Words(Vec<(Term, Word)>);

impl Words {
    /// Whether no term is replaced.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the terms with their words, in the order of [`Term`].
    pub fn iter(&self) -> impl Iterator<Item = (Term, &Word)> {
        self.0.iter().map(|(term, word)| (*term, word))
    }
}

impl Serialize for Word {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let is_one_string = self.en == self.zh && !self.en.is_empty() && self.plural.is_empty();
        if is_one_string { serializer.serialize_str(&self.en) } else { Self::serialize(self, serializer) }
    }
}

impl<'de> Deserialize<'de> for Word {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(WordVisitor)
    }
}

/// Reads one string for both languages, or an object. Unlike an untagged enum, it keeps the object's errors and their paths.
struct WordVisitor;

impl<'de> Visitor<'de> for WordVisitor {
    type Value = Word;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Word, E> {
        Ok(Word { en: text.to_owned(), zh: text.to_owned(), plural: String::new() })
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Word, A::Error> {
        Word::deserialize(MapAccessDeserializer::new(fields))
    }
}

impl Serialize for Words {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.iter().map(|(term, word)| (term.name(), word)))
    }
}

impl<'de> Deserialize<'de> for Words {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(WordsVisitor)
    }
}

struct WordsVisitor;

impl<'de> Visitor<'de> for WordsVisitor {
    type Value = Words;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("struct Words")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Words, A::Error> {
        let mut words: Vec<(Term, Word)> = Vec::new();
        while let Some((term, word)) = fields.next_entry()? {
            words.insert(words.partition_point(|(other, _)| *other < term), (term, word));
        }
        Ok(Words(words))
    }
}

/// Returns the problems of a scenario's product and words.
#[inline(never)]
pub(super) fn check(scenario: &Scenario) -> Vec<Problem<Mismatch>> {
    let mut problems = Vec::new();
    let mut report =
        |path, text: &str, expected| problems.push(Mismatch::at(path, Actual::json(&text.into()), expected));
    if let Some(product) = &scenario.product {
        let known: Vec<String> = overviews().map(|product| product.name.clone()).collect();
        if !known.contains(product) {
            report(Path::of("product"), product, Expected::OneOf(known));
        }
    }
    for (term, Word { en, zh, plural }) in scenario.words.iter() {
        let is_valid = |text: &str| is_readable(text) && text.chars().count() <= MAX_WORD_CHARS;
        let invalid = [en, zh, plural].into_iter().find(|text| !text.is_empty() && !is_valid(text));
        // A word needs a language, and a plural needs its singular.
        let missing = (en.is_empty() && (zh.is_empty() || !plural.is_empty())).then_some(en);
        if let Some(text) = invalid.or(missing) {
            report(Path::of("words").key(term.name()), text, Expected::Rule(Rule::Word { most: MAX_WORD_CHARS }));
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::super::{parse, to_value};
    use super::*;

    fn with_words(words: &Value) -> Result<Scenario, String> {
        parse(&json!({"version": 1, "words": words}).to_string()).map_err(|problems| problems.to_string())
    }

    #[test]
    fn words_are_written_as_they_were_read() {
        let words = json!({"manager": "DCS", "master": {"en": "primary", "zh": "主库"}, "witness": {"en": "ox", "plural": "oxen"}});
        assert_eq!(to_value(&with_words(&words).unwrap())["words"], words);
    }

    #[test]
    fn every_term_is_read_by_its_name() {
        for name in Term::NAMES {
            assert_eq!(to_value(&with_words(&json!({name: "x"})).unwrap())["words"], json!({name: "x"}));
        }
    }

    #[test]
    fn a_scenario_without_a_product_or_words_is_written_without_them() {
        let document = to_value(&Scenario::default());
        assert_eq!((document.get("product"), document.get("words")), (None, None));
    }

    #[test]
    fn invalid_words_are_named() {
        let error = |words| with_words(&words).unwrap_err();
        assert!(
            error(json!({"primary": "x"}))
                .starts_with("words.primary: found \"x\"; expected no such field; known here: master, ")
        );
        assert!(error(json!({"master": {"cn": "主库"}})).starts_with("words.master.cn: "));
        assert_eq!(error(json!({"master": 1})), "words.master: found 1; expected a text in double quotes");
        for word in
            [json!(""), json!(" x"), json!("a\u{202e}b"), json!("x".repeat(25)), json!({"zh": "库", "plural": "xs"})]
        {
            assert!(error(json!({"master": word})).contains("expected a word of 1 to 24 visible characters"), "{word}");
        }
    }

    #[test]
    fn a_product_must_be_known() {
        assert_eq!(parse(r#"{"version": 1, "product": "patroni"}"#).unwrap().product.as_deref(), Some("patroni"));
        let error = parse(r#"{"version": 1, "product": "patrony"}"#).unwrap_err().to_string();
        assert!(
            error.starts_with("product: found \"patrony\"; expected one of ") && error.contains("patroni"),
            "{error}"
        );
    }
}
