//! The mistakes in a scenario's text. `ha_lab_text::read_error` words them.
//!
//! The enums are exhaustive, so that a new variant doesn't compile until it has its text.

use ha_lab_systems::sort;
use ha_lab_typed::Path;
use ha_lab_typed::json::shorten;
use ha_lab_typed::yaml::{self, Content, Node};

use super::machines::normalized;
use super::units::{Unit, field_of};
use crate::scenario::products::SettingError;
use crate::scenario::{Actual, Expected, Mismatch, Problem, Problems, closest};

/// Why a text is not a scenario.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the scenario has a mistake on line {}", self.line())]
pub struct ReadError {
    /// At least one mistake, in the order of the text.
    pub mistakes: Vec<Mistake>,
}

/// One mistake in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The line, from 1.
    pub line: usize,
    /// What is wrong.
    pub kind: MistakeKind,
}

/// What is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MistakeKind {
    /// The text is not valid YAML.
    Syntax(yaml::ErrorKind),
    /// The text is empty, or has no keys.
    NotAScenario,
    /// The text is a product's own configuration file.
    ConfigFile {
        /// The product as people write it, such as "Patroni".
        title: &'static str,
        /// The name of the lab's model of it, if there is one.
        product: Option<&'static str>,
    },
    /// A name is unknown.
    Unknown {
        /// What it should name.
        noun: Noun,
        /// The name.
        found: String,
        /// The name that was probably meant.
        closest: Option<String>,
        /// Valid names.
        known: Vec<String>,
    },
    /// A number needs a unit.
    NoUnit {
        /// The number.
        found: String,
        /// The number with each likely unit.
        readings: Vec<String>,
    },
    /// A value has the wrong type.
    Value {
        /// Its key or verb.
        key: String,
        /// The value; empty if there is none.
        found: String,
        /// What it should be.
        wanted: Wanted,
    },
    /// An event doesn't have the form that its verb needs.
    Usage {
        /// The event.
        found: String,
        /// A valid event with that verb.
        example: String,
    },
    /// These two keys set the same thing.
    Conflict(String, String),
    /// This key belongs inside `database` or `pool`.
    Misplaced(String),
    /// This key is a setting of this product, but no product is set.
    NeedsProduct(String, String),
    /// This key belongs below one of these keys of a service.
    Elsewhere(String, Vec<String>),
    /// This key or event needs a key that the text lacks. Holds an example of its line.
    Needs(String, &'static str),
    /// A machine is listed in a second zone.
    AlreadyInZone {
        /// The machine.
        machine: String,
        /// The name or number of its first zone.
        zone: String,
    },
    /// All tiers together have too many machines.
    TooManyMachines {
        /// Their number, including client groups.
        found: usize,
        /// The limit.
        most: usize,
    },
    /// The attempts of the tiers multiply to too many.
    TooManyAttempts {
        /// The attempts of the clients, the load balancers and the app servers.
        each: [u8; 3],
        /// The limit on their product.
        most: usize,
    },
    /// This key belongs at the top level.
    Indented(String),
    /// The action with this verb has a duration, but nothing undoes it.
    NoUndo(String),
    /// An action on a role has a duration. Holds the event with a machine in place of the role, as an example.
    DurationOfRole(String),
    /// An action has a duration, but no fixed start.
    DurationWithoutTime,
    /// A product's setting is invalid.
    Setting(Box<SettingError>),
    /// The compiled scenario, or a JSON document, is invalid.
    Invalid(Box<Problem>),
    /// The line is an ordinary one, but the lab can't run it.
    Unsupported(Unsupported),
    /// The line has the first action past this limit.
    TooManyActions(usize),
    /// The line has the first caption or highlight past this limit.
    TooManyCaptions(usize),
}

/// Why the lab can't run an ordinary line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unsupported {
    /// The machine doesn't run this daemon as a process of its own.
    Daemon {
        /// The daemon.
        daemon: String,
        /// The machine.
        machine: String,
    },
    /// Redis Cluster is not modelled.
    RedisCluster,
    /// Only a master with standbys has `read_replicas`, and this is a cluster.
    ClusterReadReplicas,
    /// The agent can't die without its database.
    AgentCrash,
    /// The database can't be stopped without its agent.
    StopUnderAgent,
    /// Kafka has no ZooKeeper.
    KafkaWithZookeeper,
    /// Replication is asynchronous.
    SyncStandby,
    /// A backoff always has some jitter.
    NoJitter,
    /// An event sets this key, which can't change during a run.
    FixedOption(String),
    /// `unplug` doesn't have exactly one name, so it could also mean a link. Holds what follows the verb.
    Unplug(String),
    /// `reconnect` has one machine, but only all links can be restored together.
    ReconnectOne,
    /// A disk can't be slowed down to this time.
    SyncTime {
        /// The usual time of a sync.
        usual: String,
        /// The longest.
        most: String,
    },
    /// `database` or `pool`, whichever this is, is turned off.
    NoNodes(String),
    /// The backup servers aren't the last ones. Holds the names of all servers, in an order in which they would be.
    BackupsNotLast(String),
    /// This machine is named as a backup, but isn't behind the load balancer.
    BackupIsNoServer(String),
}

impl From<Unsupported> for MistakeKind {
    fn from(reason: Unsupported) -> Self {
        Self::Unsupported(reason)
    }
}

/// What a name stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Noun {
    /// A key of a mapping.
    Key,
    /// One of a field's alternatives.
    Choice,
    /// The verb of an event.
    Action,
    /// A machine, a role or a group.
    Machine,
    /// A product.
    Product,
    /// A built-in scenario.
    Scenario,
    /// A zone or a region.
    Zone,
    /// The product of a load balancer.
    LoadBalancer,
}

/// What a value should be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// A time with its unit.
    Time,
    /// A percentage.
    Percentage,
    /// A factor.
    Factor,
    /// Any number.
    Number,
    /// An integer.
    WholeNumber,
    /// A number that counts from 1.
    Ordinal,
    /// A value in this inclusive range.
    Range(String, String),
    /// A value below this one.
    Below(String),
    /// A flag.
    Flag,
    /// A text.
    Text,
    /// A list.
    List,
    /// A mapping, which may have this key.
    Keys(String),
    /// This name, without options.
    Name(&'static str),
    /// A number of nodes, or their names.
    Nodes,
    /// A time and an action.
    Event,
    /// One action, which names no group.
    OneAction,
    /// One machine, not a group.
    OneMachine,
    /// A machine's name, not a role. Holds an example.
    FixedMachine(String),
    /// A data node. Holds an example.
    DataNode(String),
    /// A member of the ensemble. Holds an example.
    Member(String),
    /// A number of requests per time.
    Rate,
    /// A whole number of requests per second.
    WholeRate,
    /// A number of zones, their names, or their machines.
    Zones,
    /// Two different zones.
    TwoZones,
    /// A value of `x`.
    WrittenValue,
}

impl ReadError {
    /// Sorts mistakes by line, and drops repeated ones.
    pub(super) fn of(mut mistakes: Vec<Mistake>) -> Self {
        sort::by_key(&mut mistakes, |mistake| mistake.line);
        mistakes.dedup();
        Self { mistakes }
    }

    /// Returns the line of the first mistake, from 1.
    pub fn line(&self) -> usize {
        self.mistakes.first().map_or(1, |mistake| mistake.line)
    }
}

impl From<MistakeKind> for ReadError {
    fn from(kind: MistakeKind) -> Self {
        Self { mistakes: vec![Mistake { line: 1, kind }] }
    }
}

impl From<yaml::Error> for ReadError {
    fn from(error: yaml::Error) -> Self {
        Self { mistakes: vec![Mistake { line: error.line, kind: MistakeKind::Syntax(error.kind) }] }
    }
}

/// For a document that contains the scenario's text, such as a lesson.
impl From<ReadError> for Problems {
    fn from(error: ReadError) -> Self {
        let problem = |mistake| {
            Mismatch::at(Path::default(), Actual::literal("YAML"), Expected::Correction(Box::new(mistake))).into()
        };
        Self(error.mistakes.into_iter().map(problem).collect())
    }
}

impl MistakeKind {
    pub(super) fn value(key: &str, found: &str, wanted: Wanted) -> Self {
        Self::Value { key: shorten(key), found: shorten(found), wanted }
    }

    pub(super) fn node(key: &str, node: &Node, wanted: Wanted) -> Self {
        Self::value(key, summary(node), wanted)
    }

    /// Returns the mistake that the field at `path` is out of range, with the range in the field's unit.
    pub(super) fn range(key: &str, found: &str, path: &Path, min: i64, max: i64) -> Self {
        let unit = Unit::of(field_of(path));
        // In an event, zones and shards count from 1.
        let offset = i64::from(super::event::INDEXES.contains(&field_of(path)) && found.contains(' '));
        let offset = offset - i64::from(super::values::counts_retries(key, path));
        Self::value(key, found, Wanted::Range(unit.write(min + offset), unit.write(max + offset)))
    }

    pub(super) fn needs_database(key: &str) -> Self {
        Self::Needs(shorten(key), "database: {nodes: 2}")
    }

    pub(super) fn needs_zones(key: &str) -> Self {
        Self::Needs(shorten(key), "zones: [east, west]")
    }

    /// Drops a suggestion that differs only in its number. With db1 to db3, none is closest to db4, and the list says more.
    pub(super) fn without_numbered_suggestion(mut self) -> Self {
        if let Self::Unknown { closest, found, .. } = &mut self {
            let stem = |name: &str| normalized(name.trim_end_matches(|ch: char| ch.is_ascii_digit()));
            closest.take_if(|closest| stem(closest) == stem(found) || found.chars().count() < 3);
        }
        self
    }

    /// Drops the suggestion of a group, unless the name is a misspelling of it. `broker` and `etcd-a` mean one machine, not all.
    pub(super) fn without_larger_suggestion(mut self, is_group: impl Fn(&str) -> bool) -> Self {
        if let Self::Unknown { closest, found, .. } = &mut self {
            let found = normalized(found);
            closest.take_if(|closest| {
                let is_singular = closest.ends_with('s') && !found.ends_with('s');
                let is_numbered = found.ends_with(|ch: char| ch.is_ascii_digit());
                is_group(closest) && (is_singular || is_numbered || found.starts_with(&normalized(closest)))
            });
        }
        self
    }

    pub(super) fn unknown(noun: Noun, found: &str, known: &[&str]) -> Self {
        Self::unknown_among(noun, found, known, known)
    }

    /// Like [`Self::unknown`], but lists only `examples`.
    pub(super) fn unknown_among(noun: Noun, found: &str, known: &[&str], examples: &[&str]) -> Self {
        let closest = closest(found, known).map(str::to_owned);
        Self::Unknown {
            noun,
            found: shorten(found),
            closest,
            known: examples.iter().map(|name| (*name).to_owned()).collect(),
        }
    }
}

/// Returns a value as a message quotes it.
pub(crate) fn summary(node: &Node) -> &str {
    match &node.content {
        Content::Empty => "",
        Content::Plain(text) | Content::Quoted(text) => text,
        Content::List(_) => "[…]",
        Content::Map(_) => "{…}",
    }
}
