//! The language of reports and errors, which `--lang` sets for the whole process.
//!
//! Write a text with [`tr!`], and pass [`lang`] to the functions of `ha-lab-text`. Texts that only the command line prints stay
//! in this crate, so that the page doesn't contain them.

use std::sync::OnceLock;

use clap::builder::PossibleValue;
use clap::{Arg, ArgMatches};
use ha_lab_engine::scenario::Text;
use ha_lab_text::Lang;

use crate::values::keywords;

static LANG: OnceLock<Lang> = OnceLock::new();

/// Formats the English or Chinese template, which can name the variables in scope. Further arguments are passed to both.
macro_rules! tr {
    ($en:literal, $zh:literal $(, $argument:expr)* $(,)?) => {
        match $crate::language::lang() {
            ::ha_lab_text::Lang::En => format!($en $(, $argument)*),
            ::ha_lab_text::Lang::Zh => format!($zh $(, $argument)*),
        }
    };
}
pub(crate) use tr;

/// Returns the definition of `--lang`, which every command accepts.
pub fn option() -> Arg {
    let languages =
        [(PossibleValue::new("en"), Lang::En), (PossibleValue::new("zh").aliases(["zh-CN", "zh_CN"]), Lang::Zh)];
    Arg::new("lang")
        .long("lang")
        .value_name("LANG")
        .help("Language of reports, pictures and errors. It is ignored with --json")
        .value_parser(keywords(languages))
        .default_value("en")
        .ignore_case(true)
        .global(true)
}

/// Sets the language from the parsed command line. With `--json` it stays English, because JSON can contain messages.
pub fn init(matches: &ArgMatches) {
    let is_json = matches.subcommand().is_some_and(|(_, args)| matches!(args.try_get_one("json"), Ok(Some(true))));
    LANG.get_or_init(|| matches.get_one("lang").copied().filter(|_| !is_json).unwrap_or(Lang::En));
}

/// Returns the language of this process.
pub fn lang() -> Lang {
    LANG.get().copied().unwrap_or(Lang::En)
}

/// Returns the English or the Chinese one of two values.
pub fn pick<T>(en: T, zh: T) -> T {
    match lang() {
        Lang::En => en,
        Lang::Zh => zh,
    }
}

/// Joins the clauses of a row with semicolons.
pub fn clauses(parts: impl IntoIterator<Item = String>) -> String {
    parts.into_iter().collect::<Vec<_>>().join(pick("; ", "；"))
}

/// Joins the items of a list with commas.
pub fn items(parts: impl IntoIterator<Item = String>) -> String {
    parts.into_iter().collect::<Vec<_>>().join(pick(", ", "，"))
}

/// Returns a document's text in the language of this process, or else in the other one. Control characters become spaces,
/// because a file must not be able to send escape sequences to the terminal.
pub fn localized(text: &Text) -> String {
    let (preferred, other) = pick((&text.en, &text.zh), (&text.zh, &text.en));
    if preferred.is_empty() { other } else { preferred }.replace(char::is_control, " ")
}
