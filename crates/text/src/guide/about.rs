//! Texts for the dialog with the lab's version and licences.

use crate::Lang;

/// Returns the dialog's title, which is also its item in the menu.
pub fn title(lang: Lang) -> String {
    say!(lang, "Version and licences", "版本与许可证")
}

/// Formats the version, with the commit if it is known.
pub fn version(lang: Lang, commit: Option<&str>) -> String {
    let version = env!("CARGO_PKG_VERSION");
    match commit {
        Some(commit) => say!(lang, "HA Lab {version}, commit {commit}", "HA Lab {version}，提交 {commit}"),
        None => format!("HA Lab {version}"),
    }
}

/// Returns the message for licences that could not be fetched.
pub fn not_loaded(lang: Lang) -> String {
    say!(lang, "The licences could not be loaded.", "许可证加载失败。")
}
