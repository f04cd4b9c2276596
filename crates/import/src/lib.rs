//! Turns the configuration files of real systems into a scenario. `docs/importing.md` is the manual.
//!
//! 1. `read` recognizes each file by its content, and turns the files of one product into a `Part`.
//! 2. `assemble` applies the parts to the product tables, and joins them into one system.
//!
//! Invariants: the only text that gets from a file into the scenario is a machine name that has no address in it. Every
//! setting of a product is listed as used or as assumed. Nothing but the given files is read.
//!
//! ```
//! use ha_lab_import::{File, Options, import};
//!
//! let file = File::new("zoo.cfg", "tickTime=500\nsyncLimit=2\nclientPort=2181\n");
//! let imported = import(&[file], &Options::default()).unwrap();
//! assert_eq!(imported.scenario.product.as_deref(), Some("zookeeper"));
//! assert_eq!((imported.used[0].value.as_str(), imported.used[0].place.line), ("500ms", 1));
//! ```

mod assemble;
mod error;
pub mod limits;
mod names;
mod part;
#[doc(hidden)]
pub mod properties;
mod read;
mod report;
pub mod review;
mod source;
mod template;

pub use error::{ImportError, Problem};
use ha_lab_engine::scenario::Scenario;
use ha_lab_engine::scenario::products::Product;
pub use read::{BalancerNote, DatabaseNote};
pub use report::{Assumed, Choice, CountSource, NodeCount, Note, Place, Reason, Unmodelled, Used};

use self::part::Part;
use self::source::Source;

/// A configuration file.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct File {
    /// Its name in the report. It plays no part in recognizing the product.
    pub name: String,
    /// Its content.
    pub text: String,
}

impl File {
    /// Creates a file from its name and its decoded content.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self { name: name.into(), text: text.into() }
    }
}

/// The user's answers to what the files leave open.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Options {
    /// The number of data nodes, or of backends if there is no database. It overrides the files.
    pub nodes: Option<usize>,
    /// The number of Redis Sentinels. It overrides the files.
    pub sentinels: Option<usize>,
    /// The names of the upstreams, backends, VRRP instances or monitored masters to import, where a file has several.
    pub pick: Vec<String>,
}

/// A scenario, and where each of its settings came from.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Import {
    /// The system, without faults.
    pub scenario: Scenario,
    /// The name of each file, and its product if it was recognized.
    pub files: Vec<(String, Option<&'static Product>)>,
    /// The number of nodes, and its source.
    pub nodes: NodeCount,
    /// The number of Sentinels, if the system is Redis.
    pub sentinels: Option<NodeCount>,
    /// The sections that [`Options::pick`] can choose from.
    pub choices: Vec<Choice>,
    /// The settings that the files state.
    pub used: Vec<Used>,
    /// The settings that the files don't state, or whose value couldn't be used.
    pub assumed: Vec<Assumed>,
    /// The settings in the files that affect failover, but not the scenario.
    pub unmodelled: Vec<Unmodelled>,
    /// Everything else that the user should know.
    pub notes: Vec<Note>,
    parts: Vec<Part>,
    options: Options,
}

impl Import {
    /// Returns the import that the files would give with other values for these settings of one product. Returns `None` if
    /// the system lacks the product, or if a value is rejected.
    pub fn with(&self, product: &str, settings: &[(&str, &str)]) -> Option<Self> {
        let mut parts = self.parts.clone();
        let part = parts.iter_mut().find(|part| part.product.name == product)?;
        for (name, value) in settings {
            part.replace(name, value);
        }
        let changed = assemble::assemble(parts, self.files.clone(), &self.options).ok()?;
        let is_rejected = |assumed: &Assumed| {
            matches!(assumed.reason, Reason::Rejected { .. })
                && settings.iter().any(|(name, _)| *name == assumed.setting)
        };
        (!changed.assumed.iter().any(is_rejected)).then_some(changed)
    }

    /// Returns the import with another number of nodes, or `None` if the system can't have that many.
    pub fn with_nodes(&self, nodes: usize) -> Option<Self> {
        let options = Options { nodes: Some(nodes), ..self.options.clone() };
        assemble::assemble(self.parts.clone(), self.files.clone(), &options).ok()
    }
}

/// Returns the product whose configuration a text is, or `None` for anything else, such as a scenario.
pub fn recognize(text: &str) -> Option<&'static Product> {
    read::recognize(&Source::new("", text))
}

/// Reads the files as one system. A file that isn't recognized is skipped, as long as another one is.
///
/// # Errors
///
/// Fails if no file is recognized, a file is malformed or past a [limit](limits), or the files don't form one system.
pub fn import(files: &[File], options: &Options) -> Result<Import, ImportError> {
    if files.len() > limits::MAX_FILES {
        return Err(Problem::TooManyFiles.into());
    }
    if let Some(file) = files.iter().find(|file| file.text.len() > limits::MAX_FILE_BYTES) {
        return Err(Problem::TooLarge(file.name.clone()).into());
    }
    let sources: Vec<Source> = files.iter().map(|file| Source::new(&file.name, &file.text)).collect();
    let recognized: Vec<_> = sources.iter().map(|source| (source, read::recognize(source))).collect();
    let parts = read::parts(&recognized, options)?;
    let files = recognized.iter().map(|(source, product)| (source.name.clone(), *product)).collect();
    assemble::assemble(parts, files, options)
}
