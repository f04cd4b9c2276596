//! Parses product names in any case, with or without separators, and by their usual short names.

use std::ffi::OsStr;
use std::iter::once;

use clap::builder::{PossibleValue, TypedValueParser};
use clap::{Arg, Command};
use ha_lab_engine::scenario::products::{is_redis_cluster, product};

use crate::values::keywords;

/// A value parser that maps product names to values.
#[derive(Clone)]
pub struct ProductParser<T>(pub Vec<(&'static str, T)>);

impl<T> ProductParser<T> {
    /// Returns the listed name that the text refers to. An exact match takes precedence over a synonym.
    fn canonical_name(&self, text: &str) -> Option<&'static str> {
        let find =
            |wanted: &str| self.0.iter().map(|(name, _)| *name).find(|name| normalize(name) == normalize(wanted));
        let synonym = || {
            product(text).and_then(|product| once(&product.name).chain(&product.aliases).find_map(|name| find(name)))
        };
        find(text).or_else(synonym)
    }
}

impl<T: Copy + Send + Sync + 'static> TypedValueParser for ProductParser<T> {
    type Value = T;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<T, clap::Error> {
        if value.to_str().is_some_and(is_redis_cluster) {
            let message = ha_lab_text::inspector::log::product_rules::no_redis_cluster(crate::language::lang());
            return Err(clap::Error::raw(clap::error::ErrorKind::InvalidValue, format!("{message}\n")));
        }
        let name = value.to_str().and_then(|text| self.canonical_name(text)).map_or(value, OsStr::new);
        keywords(self.0.clone()).parse_ref(command, arg, name)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(self.0.iter().map(|(name, _)| PossibleValue::new(*name))))
    }
}

fn normalize(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}
