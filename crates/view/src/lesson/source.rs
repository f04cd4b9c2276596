//! Lessons that an address refers to: checking a file's address, and the reasons why a lesson can't be opened.

use ha_lab_engine::lesson::{Lesson, LinkError, limits};
use ha_lab_engine::scenario::{Problem, Problems};
use ha_lab_text::lesson::link as i18n;
use ha_lab_text::{Lang, no_lesson, no_text};
use ha_lab_typed::NoText;

/// Why the lesson in the page's address can't be opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OpenError {
    /// The link is unusable.
    Link(LinkError),
    /// No built-in lesson has this name.
    Unknown(String),
    /// The address leads to another host.
    OtherHost,
    /// The address has a backslash, which browsers read as a slash, or a control character, which they skip.
    Backslash,
    /// The address has a scheme such as `data:`.
    NotAFile,
    /// The page has no origin.
    NoHost,
    /// The server redirects to another origin.
    Redirected,
    /// The server doesn't respond.
    Unreachable,
    /// The server responds with this HTTP status.
    Status(u16),
    /// The response is HTML.
    WebPage,
    /// The response exceeds the size limit.
    TooLarge,
    /// The response is not text.
    NoText(NoText),
    /// The response is not a valid lesson.
    Invalid(Problems),
}

impl OpenError {
    /// Returns the message for the reader.
    pub fn text(&self, lang: Lang) -> String {
        match self {
            Self::Link(error) => i18n::link_error(lang, error),
            Self::Unknown(name) => no_lesson(lang, name),
            Self::OtherHost => i18n::other_host(lang).into(),
            Self::Backslash => i18n::backslash(lang).into(),
            Self::NotAFile => i18n::not_a_file(lang).into(),
            Self::NoHost => i18n::no_host(lang).into(),
            Self::Redirected => i18n::redirected(lang).into(),
            Self::Unreachable => i18n::unreachable(lang).into(),
            Self::Status(status) => i18n::status(lang, *status),
            Self::WebPage => i18n::web_page(lang).into(),
            Self::TooLarge => i18n::too_large(lang),
            Self::NoText(why) => no_text(lang, *why),
            Self::Invalid(_) => lang.lesson().file_bad.into(),
        }
    }

    /// Returns the problems of an invalid lesson.
    pub fn problems(&self) -> &[Problem] {
        match self {
            Self::Invalid(problems) | Self::Link(LinkError::Invalid(problems)) => &problems.0,
            _ => &[],
        }
    }
}

/// Whether the value of `?lesson=` is a file's address. The names of built-in lessons have none of these characters.
pub fn is_file_address(value: &str) -> bool {
    value.contains(['.', '/', '\\', ':'])
}

/// Checks that an address stays on the page's origin, which is given as in `https://example.org`.
///
/// # Errors
///
/// Returns the reason for refusing the address.
pub fn check_file_address(address: &str, origin: &str) -> Result<(), OpenError> {
    if address.contains(|sign: char| sign == '\\' || sign.is_control()) {
        return Err(OpenError::Backslash);
    }
    let address = address.trim().to_ascii_lowercase();
    let scheme =
        address.split(['/', '?', '#']).next().and_then(|first| first.split_once(':')).map(|(scheme, _)| scheme);
    let is_own = address.strip_prefix(origin).is_some_and(|path| path.starts_with('/'));
    match scheme {
        Some("http" | "https") if !is_own => Err(OpenError::OtherHost),
        Some(_) if !is_own => Err(OpenError::NotAFile),
        None if address.starts_with("//") => Err(OpenError::OtherHost),
        _ if !origin.starts_with("http") => Err(OpenError::NoHost),
        _ => Ok(()),
    }
}

/// Reads a fetched file.
///
/// # Errors
///
/// Fails if the text is not a valid lesson. Many servers answer a missing file with a web page and status 200.
pub fn read_file(text: &str) -> Result<Lesson, OpenError> {
    if text.trim_start_matches('\u{feff}').trim_start().starts_with('<') {
        Err(OpenError::WebPage)
    } else if text.len() > limits::DOCUMENT_BYTES {
        Err(OpenError::TooLarge)
    } else {
        Lesson::read(text).map_err(OpenError::Invalid)
    }
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::lesson::built_in_lessons;

    use super::*;
    use crate::lesson::chapters;

    #[test]
    fn only_addresses_on_the_own_origin_are_accepted() {
        const ORIGIN: &str = "https://lab.example";
        for address in ["week1.json", "../第一周.json", "/files/a.json?v=1:2", "HTTPS://lab.example/a.json"] {
            assert_eq!(check_file_address(address, ORIGIN), Ok(()), "{address}");
        }
        for (address, error) in [
            ("https://other.example/a.json", OpenError::OtherHost),
            ("https://lab.example.other.example/a.json", OpenError::OtherHost),
            ("https://lab.example@other.example/a.json", OpenError::OtherHost),
            ("https://lab.example:8443/a.json", OpenError::OtherHost),
            ("http://lab.example/a.json", OpenError::OtherHost),
            (" //other.example/a.json", OpenError::OtherHost),
            ("/\\other.example/a.json", OpenError::Backslash),
            ("/\t/other.example/a.json", OpenError::Backslash),
            ("data:application/json,{}", OpenError::NotAFile),
            ("blob:https://lab.example/1", OpenError::NotAFile),
            ("javascript:1", OpenError::NotAFile),
        ] {
            assert!(is_file_address(address));
            assert_eq!(check_file_address(address, ORIGIN), Err(error), "{address}");
        }
        assert_eq!(check_file_address("week1.json", "null"), Err(OpenError::NoHost));
    }

    #[test]
    fn no_file_can_pass_for_a_built_in_lesson() {
        let mut names =
            chapters().iter().map(|chapter| chapter.name).chain(built_in_lessons().iter().map(|lesson| lesson.name));
        assert!(!names.any(is_file_address));
    }

    #[test]
    fn an_error_page_is_not_reported_as_invalid_json() {
        assert_eq!(read_file("\n<!doctype html><title>Not found</title>"), Err(OpenError::WebPage));
        assert_eq!(read_file(r#"{"lesson": 1}"#).unwrap_err().problems()[0].path, "steps");
    }
}
