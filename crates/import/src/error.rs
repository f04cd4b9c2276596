//! The reasons why files can't be imported.

use std::ops::RangeInclusive;

use ha_lab_engine::scenario::ReadError;
use ha_lab_engine::scenario::products::Product;
use ha_lab_typed::yaml;

use crate::report::Place;

/// Why files can't be imported, and where. It never quotes a file, because a line may contain a password.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportError {
    /// The line, if the problem has one.
    pub place: Option<Place>,
    /// The problem.
    pub problem: Problem,
}

/// The kind of an [`ImportError`]. The enum is exhaustive, so that a new variant doesn't compile until it has its text.
#[derive(Clone, Debug, PartialEq)]
pub enum Problem {
    /// There are more than [`MAX_FILES`](crate::limits::MAX_FILES) files.
    TooManyFiles,
    /// This file has more than [`MAX_FILE_BYTES`](crate::limits::MAX_FILE_BYTES) bytes.
    TooLarge(String),
    /// Blocks are nested more than [`MAX_DEPTH`](crate::limits::MAX_DEPTH) deep.
    TooDeep,
    /// None of these files is the configuration of a known product.
    NotRecognized(Vec<String>),
    /// A block that starts on this line is never closed.
    UnclosedBlock,
    /// This line closes a block that was never opened.
    UnopenedBlock,
    /// A quotation mark on this line is never closed.
    UnclosedQuote,
    /// A statement on this line doesn't end with a semicolon.
    MissingSemicolon,
    /// The file isn't valid YAML.
    Yaml(yaml::ErrorKind),
    /// The product's files have nothing to simulate, such as an nginx that only serves files.
    NothingToSimulate(&'static Product),
    /// No section has the name that the user picked. The second field lists the names.
    NoSuchSection(String, Vec<String>),
    /// The two products can't be parts of one system.
    Unrelated(&'static Product, &'static Product),
    /// The lab can't simulate the product with this many machines, but only with a number in this range.
    Count(&'static Product, usize, RangeInclusive<usize>),
    /// The user's number of Sentinels is outside this range.
    SentinelCount(usize, RangeInclusive<usize>),
    /// The user gave a number of Sentinels, but the system isn't Redis.
    NoSentinels,
    /// The settings give a scenario that the lab can't run, such as one with too many machines.
    Scenario(ReadError),
    /// A folder is past [`MAX_FOLDER_FILES`](crate::limits::MAX_FOLDER_FILES) or its limit of bytes.
    FolderTooLarge,
    /// There are more than [`MAX_CONFIGURATIONS`](crate::limits::MAX_CONFIGURATIONS) containers or configurations.
    TooManyConfigurations,
    /// No machine has the name that the user put on a host. The second field lists the names.
    NoSuchMachine(String, Vec<String>),
    /// The user gave a number of DCS members, but the system isn't Patroni.
    NoDcs,
    /// The containers of this file are past [`MAX_EXPANDED_BYTES`](crate::limits::MAX_EXPANDED_BYTES).
    ExpandsTooFar(String),
    /// This file is of a kind that can't be imported.
    Foreign(String, crate::Foreign),
    /// A Kubernetes Deployment can't be imported.
    Deployment(crate::DeploymentProblem),
    /// The files are past this limit.
    Limit(Limit),
    /// There is nothing to simulate without the file that a container mounts from this path.
    MissingFile(String),
}

/// What there is too much of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// Kubernetes resources.
    Resources,
    /// Kubernetes Deployments.
    Deployments,
    /// Included files.
    Includes,
}

impl Problem {
    /// Returns the error with this problem on a line.
    pub(crate) fn at(self, place: Place) -> ImportError {
        ImportError { place: Some(place), problem: self }
    }
}

impl From<Problem> for ImportError {
    fn from(problem: Problem) -> Self {
        Self { place: None, problem }
    }
}
