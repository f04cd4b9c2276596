//! Encodes a lesson for a URL, as compressed JSON in URL-safe Base64.
//!
//! The data has zlib's checksum, so a link that was cut off or changed on its way never opens as another lesson.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_zlib_with_limit};
use serde_json::Value;

use super::{Lesson, limits};
use crate::scenario::{Actual, Advice, Expected, Mismatch, Problems};

/// The start of a URL fragment that holds a lesson.
pub const LINK_PREFIX: &str = "#lesson=";
/// The number of the encoding, which precedes the data. The JSON inside has its own version.
const ENCODING: u64 = 3;
/// The texts that are replaced with a control character, which JSON never has unescaped. Links depend on them. Encoding 2 has
/// the first two, and encoding 1 none.
///
/// The first two describe the scenario of a first visit. It has no name to refer to, and they would take half of a QR code.
const ABBREVIATIONS: [(&str, &str); 7] = [
    (
        "\u{1}",
        "A master with two standbys serves clients through a proxy. Kill the master and watch the failover: its \
         heartbeats stop, a standby times out and wins a majority vote, and the proxy redirects the clients.",
    ),
    (
        "\u{2}",
        "一主两备通过代理为客户端服务。让主节点宕机，观察故障转移：心跳停止后，一个备节点超时并赢得多数票，\
         代理再把请求转给新主节点。",
    ),
    ("\u{3}", r#""auto_panels":true"#),
    ("\u{4}", r#""literal_marks":true"#),
    ("\u{5}", r#""lesson":"#),
    ("\u{6}", r#""steps":[{"#),
    ("\u{7}", r#""scenario":"#),
];
/// The highest compression level.
const COMPRESSION_LEVEL: u8 = 10;

/// Why a lesson's link can't be opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkError {
    /// A part of the link is missing or was changed.
    Incomplete,
    /// The link unpacks to more than [`limits::DOCUMENT_BYTES`].
    TooLarge,
    /// The link has an encoding of a later release.
    Newer(u64),
    /// The link is complete, but its lesson is invalid.
    Invalid(Problems),
}

impl From<LinkError> for Problems {
    fn from(error: LinkError) -> Self {
        let (actual, expected) = match error {
            LinkError::Incomplete => (Actual::Missing, Expected::Advice(Advice::WholeLink)),
            LinkError::TooLarge => (Actual::LargerFile, Expected::Bytes(limits::DOCUMENT_BYTES)),
            LinkError::Newer(newer) => (Actual::literal(newer), Expected::Advice(Advice::Newer { reads: ENCODING })),
            LinkError::Invalid(problems) => return problems,
        };
        Mismatch::at(ha_lab_typed::Path::default(), actual, expected).into()
    }
}

/// Whether a text has a lesson's link, and is not a document that merely quotes one.
pub fn is_link(text: &str) -> bool {
    text.contains(LINK_PREFIX) && !text.trim_start_matches('\u{feff}').trim_start().starts_with('{')
}

impl Lesson {
    /// Returns the URL fragment that opens the lesson, including [`LINK_PREFIX`].
    pub fn to_link(&self) -> String {
        let json = self.to_json();
        let compact = serde_json::from_str::<Value>(&json).map_or(json, |document| document.to_string());
        let short = ABBREVIATIONS.iter().fold(compact, |json, (sign, text)| json.replace(text, sign));
        pack(short.as_bytes())
    }

    /// Reads the lesson from a URL or its fragment, which may have text around it.
    ///
    /// # Errors
    ///
    /// Fails if the link is incomplete, too large or from a later release, or its lesson is invalid.
    pub fn from_link(link: &str) -> Result<Self, LinkError> {
        let parts = link.split_once(LINK_PREFIX).and_then(|(_, rest)| rest.split_once('.'));
        let (encoding, rest) = parts.ok_or(LinkError::Incomplete)?;
        match encoding.parse() {
            Ok(1..=ENCODING) => {}
            Ok(newer) if newer > ENCODING => return Err(LinkError::Newer(newer)),
            _ => return Err(LinkError::Incomplete),
        }
        let is_base64 = |sign: char| sign.is_ascii_alphanumeric() || matches!(sign, '-' | '_');
        let data = rest.split(|sign| !is_base64(sign)).next().unwrap_or_default();
        if data.len() > limits::DOCUMENT_BYTES {
            return Err(LinkError::TooLarge);
        }
        let packed = URL_SAFE_NO_PAD.decode(data).map_err(|_| LinkError::Incomplete)?;
        let json = decompress_to_vec_zlib_with_limit(&packed, limits::DOCUMENT_BYTES).map_err(|error| {
            if error.status == TINFLStatus::HasMoreOutput { LinkError::TooLarge } else { LinkError::Incomplete }
        })?;
        let mut json = String::from_utf8(json).map_err(|_| LinkError::Incomplete)?;
        for (sign, text) in ABBREVIATIONS {
            if json.len() + json.matches(sign).count() * (text.len() - sign.len()) > limits::DOCUMENT_BYTES {
                return Err(LinkError::TooLarge);
            }
            json = json.replace(sign, text);
        }
        Self::parse(&json).map_err(LinkError::Invalid)
    }

    /// Reads a lesson from a file's text, which is its JSON or its link.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Lesson::parse`] or [`Lesson::from_link`].
    pub fn read(text: &str) -> Result<Self, Problems> {
        if is_link(text) { Ok(Self::from_link(text)?) } else { Self::parse(text) }
    }
}

fn pack(json: &[u8]) -> String {
    format!("{LINK_PREFIX}{ENCODING}.{}", URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(json, COMPRESSION_LEVEL)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::built_in_lessons;

    fn lesson() -> Lesson {
        Lesson::parse(r#"{"lesson": 1, "title": {"zh": "谁来接管？"}, "steps": [{"moment": {"scenario": "crash"}}]}"#)
            .unwrap()
    }

    #[test]
    fn a_link_opens_the_same_lesson_with_text_around_it() {
        for lesson in built_in_lessons().iter().map(|built_in| Lesson::parse(built_in.json).unwrap()) {
            let message = format!("作业：https://example.org/lab/{}。周五前完成", lesson.to_link());
            assert_eq!(Lesson::read(&message), Ok(lesson));
        }
    }

    #[test]
    fn a_link_that_is_cut_off_or_changed_anywhere_is_incomplete() {
        let link = lesson().to_link();
        for end in LINK_PREFIX.len()..link.len() {
            assert_eq!(Lesson::from_link(&link[..end]), Err(LinkError::Incomplete), "cut at {end}");
        }
        for at in LINK_PREFIX.len() + 2..link.len() {
            let mut changed = link.clone();
            changed.replace_range(at..=at, if &link[at..=at] == "A" { "B" } else { "A" });
            // Deflate has a few bits of padding.
            assert!(
                [Err(LinkError::Incomplete), Ok(lesson())].contains(&Lesson::from_link(&changed)),
                "changed at {at}"
            );
        }
    }

    #[test]
    fn the_first_visits_description_takes_no_room_in_a_link() {
        let (mut described, mut plain) = (lesson(), lesson());
        described.steps[0].snapshot.session.scenario = crate::scenario::Scenario::default();
        plain.steps[0].snapshot = described.steps[0].snapshot.clone();
        plain.steps[0].snapshot.session.scenario.story = crate::scenario::Text::default();
        assert_eq!(Lesson::from_link(&described.to_link()).as_ref(), Ok(&described));
        assert!(described.to_link().len() < plain.to_link().len() + 20);
    }

    #[test]
    fn other_errors_name_their_cause() {
        assert_eq!(Lesson::from_link("#lesson=4.abc"), Err(LinkError::Newer(4)));
        assert_eq!(Lesson::from_link(&pack(&vec![1; limits::DOCUMENT_BYTES / 100])), Err(LinkError::TooLarge));
        assert_eq!(Lesson::from_link(&pack(&vec![b' '; limits::DOCUMENT_BYTES + 1])), Err(LinkError::TooLarge));
        let Err(LinkError::Invalid(problems)) = Lesson::from_link(&pack(br#"{"lesson": 1}"#)) else {
            panic!("it has no steps")
        };
        assert_eq!(problems.0[0].path, "steps");
    }
}
