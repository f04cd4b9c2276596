//! Recognizes the product of a file, and hands each product's files to its reader.

mod balancers;
mod databases;

pub use balancers::BalancerNote;
pub use databases::DatabaseNote;
pub(crate) use databases::adjust;
use ha_lab_engine::scenario::products::Product;

use crate::part::{Part, table};
use crate::source::Source;
use crate::{ImportError, Options, Problem};

/// Reads the files of one product.
struct Reader {
    /// The name of the product's table.
    product: &'static str,
    /// Returns how much of a file is typical of the product; 0 if it isn't the product's. Each distinct keyword counts 1.
    score: fn(&Source) -> usize,
    read: ReadFiles,
}

/// Reads all files of a product, in the order in which the user gave them.
type ReadFiles = fn(&[&Source], &Options) -> Result<Vec<Part>, ImportError>;

fn readers() -> impl Iterator<Item = &'static Reader> {
    databases::READERS.iter().chain(balancers::READERS)
}

pub(crate) fn recognize(source: &Source) -> Option<&'static Product> {
    let scores = readers().map(|reader| ((reader.score)(source), reader.product));
    scores.filter(|(score, _)| *score > 0).max().map(|(_, product)| table(product))
}

pub(crate) fn parts(files: &[(&Source, Option<&Product>)], options: &Options) -> Result<Vec<Part>, ImportError> {
    let mut parts = Vec::new();
    for reader in readers() {
        let own = files.iter().filter(|(_, product)| product.is_some_and(|product| product.name == reader.product));
        let own: Vec<&Source> = own.map(|(source, _)| *source).collect();
        if !own.is_empty() {
            parts.extend((reader.read)(&own, options)?);
        }
    }
    if parts.is_empty() {
        return Err(Problem::NotRecognized(files.iter().map(|(source, _)| source.name.clone()).collect()).into());
    }
    let sections = parts.iter().filter_map(|part| part.choice.as_ref()).flat_map(|choice| choice.names.clone());
    let sections: Vec<String> = sections.collect();
    match options.pick.iter().find(|name| !sections.contains(name)) {
        Some(unknown) => Err(Problem::NoSuchSection(unknown.clone(), sections).into()),
        None => Ok(parts),
    }
}
