//! Finds links to the lab in a mail, a chat, a web page or a document.

use ha_lab_engine::snapshot::{SnapshotError, unpack};
use serde_json::Value;

use super::files::Unreadable;

/// The maximum number of links in one file.
const MAX_LINKS: usize = 2_000;
/// The minimum length of a payload that is recognized without the `#m=` before it.
const MIN_BARE_PAYLOAD: usize = 30;
/// The number of bytes before a link that are searched for its sender.
const CONTEXT_BYTES: usize = 600;

/// What marks a link to a snapshot.
const SNAPSHOT: &str = "#m=";
/// What marks the lab's other links, which students send by mistake.
const OTHERS: [&str; 6] = ["#lesson=", "?lesson=", "&lesson=", "?scenario=", "&scenario=", "#yaml="];

/// Why a link has no snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoSnapshot {
    /// It opens a lesson or a scenario.
    OtherLink,
    Unopened(SnapshotError),
}

/// A link in a text.
pub struct Link {
    /// The snapshot's JSON.
    pub document: Result<String, NoSnapshot>,
    /// The text before the link on its line, and the line before that.
    pub context: [String; 2],
    /// The payload up to the first line break or other character.
    first_piece: String,
}

/// Returns the links in a text, in order.
pub fn find(text: &str) -> Result<Vec<Link>, Unreadable> {
    // Quoted-printable mail ends a wrapped line with `=`.
    let text = text.replace("=\r\n", "").replace("=\n", "");
    let mut links: Vec<Link> = Vec::new();
    let link = |(at, sign)| if sign == "." { link_at(&text, at) } else { link_without_payload_at(&text, at) };
    for link in text.match_indices(['.', '#', '?', '&']).filter_map(link) {
        if links.len() == MAX_LINKS {
            return Err(Unreadable::TooLarge);
        }
        links.push(link);
    }
    // A hyperlink has its address twice on one line, and the visible one may be shortened.
    links.dedup_by(|link, before| link.context == before.context && before.first_piece.starts_with(&link.first_piece));
    Ok(links)
}

/// Whether a text has the mark of any of the lab's links.
pub fn has_link(text: &str) -> bool {
    text.contains(SNAPSHOT) || OTHERS.iter().any(|mark| text.contains(mark))
}

/// Reads the link whose mark is at this offset, if it is not a snapshot's or is cut off before its payload.
fn link_without_payload_at(text: &str, at: usize) -> Option<Link> {
    let (before, marked) = text.split_at(at);
    let (why, first_piece) = if let Some(rest) = marked.strip_prefix(SNAPSHOT) {
        let rest = rest.strip_prefix("3D").unwrap_or(rest).trim_start_matches(is_wrapping);
        if matches!(rest.as_bytes(), [b'0'..=b'9', b'.', ..]) {
            return None;
        }
        (NoSnapshot::Unopened(SnapshotError::Damaged), "")
    } else {
        let mark = OTHERS.into_iter().find(|mark| marked.starts_with(mark))?;
        // A snapshot's link keeps the query of the address that the student had opened.
        let mut rest = marked[1..].split(|ch: char| !ch.is_ascii_graphic() || ch == ':').next()?.split('#');
        if !mark.starts_with('#') && rest.nth(1).is_some_and(|fragment| fragment.starts_with("m=")) {
            return None;
        }
        (NoSnapshot::OtherLink, "?")
    };
    Some(Link { document: Err(why), context: context(before), first_piece: first_piece.to_owned() })
}

/// Whether a mail program may insert this character where it wraps a line.
fn is_wrapping(ch: char) -> bool {
    ch.is_whitespace() || matches!(ch, '>' | '\u{ad}' | '\u{200b}')
}

fn is_base64(ch: char) -> bool {
    ch.is_ascii_alphanumeric() || ch == '-' || ch == '_'
}

/// Reads the link whose `VERSION.PAYLOAD` has its dot at this offset, if there is one.
fn link_at(text: &str, dot: usize) -> Option<Link> {
    let version = text[..dot].chars().next_back().filter(char::is_ascii_digit)?;
    let (before, after) = (&text[..dot - 1], &text[dot + 1..]);
    let is_marked = before.ends_with("#m=") || before.ends_with("#m=3D");
    let first_piece: String = after.chars().take_while(|ch| is_base64(*ch)).collect();
    if !is_marked && first_piece.len() < MIN_BARE_PAYLOAD {
        return None;
    }
    // Compressed data marks its own end, so it does no harm to read on into the words that follow.
    let mut payload: String = after.chars().filter(|ch| !is_wrapping(*ch)).take_while(|ch| is_base64(*ch)).collect();
    payload.push_str(&"AAA"[..payload.len().next_multiple_of(4) - payload.len()]);
    let document = unpack(&format!("{version}.{payload}"))
        .and_then(|json| serde_json::from_str::<Value>(&json).map(|_| json).map_err(|_| SnapshotError::Damaged))
        .map_err(NoSnapshot::Unopened);
    (is_marked || document.is_ok()).then(|| Link { document, context: context(before), first_piece })
}

/// Returns the last two lines of the text before a payload, without the link's address.
fn context(before: &str) -> [String; 2] {
    let before = &before[before.ceil_char_boundary(before.len().saturating_sub(CONTEXT_BYTES))..];
    let (earlier, line) = before.rsplit_once('\n').unwrap_or(("", before));
    let address = ["http", "file:", "#m="].iter().filter_map(|start| line.find(start)).min();
    let previous = earlier.lines().rfind(|line| !line.trim().is_empty());
    [&line[..address.unwrap_or(line.len())], previous.unwrap_or_default()].map(|line| line.trim().to_owned())
}

/// Returns the text of HTML or XML, with a line for each paragraph or row, and the addresses of the hyperlinks to the lab.
pub fn markup_text(markup: &str) -> String {
    let mut text = String::new();
    for piece in markup.split('<') {
        let (tag, content) = piece.split_once('>').unwrap_or(("", piece));
        match tag.split([' ', '/']).find(|name| !name.is_empty()).unwrap_or_default() {
            "p" | "br" | "div" | "li" | "tr" | "w:p" | "w:br" | "text:p" | "si" | "row" => text.push('\n'),
            "td" | "c" | "w:tc" | "table:table-cell" => text.push(' '),
            _ => {}
        }
        if let Some(address) = tag.split(['"', '\'']).find(|value| has_link(value)) {
            text.extend([" ", address, " |"]);
        }
        text.push_str(&content.replace("&nbsp;", " ").replace("&gt;", ">").replace("&#61;", "="));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link() -> &'static str {
        include_str!("../../../../../tests/data/link.txt").trim().rsplit("#m=").next().unwrap()
    }

    fn wrapped(separator: &str) -> String {
        let address = format!("https://example.org/lab/#m={}", link());
        address.as_bytes().chunks(40).map(String::from_utf8_lossy).collect::<Vec<_>>().join(separator)
    }

    #[test]
    fn a_link_is_found_whatever_surrounds_it() {
        let (link, url) = (link(), wrapped(""));
        for text in [
            link.to_owned(),
            format!("老师好，链接：{url}。谢谢"),
            format!("1. See ({url}), or [this]({url})."),
            format!("{url}thanks"),
            url.replace("#m=", "?lesson=8-challenges&challenge=5#m="),
            url.replace("#m=", "#m=\r\n"),
            format!("> {}\r\n> Best wishes\r\n> Ada", wrapped("\r\n> ")),
            wrapped("=\r\n").replace("#m=", "#m=3D"),
            format!("[InternetShortcut]\r\nURL={url}\r\nIDList=\r\n"),
            format!("https://mail.example/?url=https%3A%2F%2Fexample.org%2F%23m%3D{link}&data=1"),
            markup_text(&format!("<p><a href=\"{url}\">{}…</a></p>", &url[..50])),
            markup_text(&format!("<w:p><w:t>{}</w:t></w:p>", wrapped("</w:t><w:t xml:space=\"preserve\">"))),
        ] {
            let found: Vec<_> = find(&text).unwrap().into_iter().map(|link| link.document).collect();
            assert_eq!(found, [Ok(unpack(link).unwrap())], "{text}");
        }
    }

    #[test]
    fn a_chat_gives_each_link_with_its_sender_and_reports_a_broken_one() {
        let url = wrapped("");
        let links = find(&format!("10:01 张三\n{url}\n\nAda: {url}\nBob: {}\nEve: #m=2.abc", &url[..60])).unwrap();
        let errors: Vec<_> = links.iter().map(|link| link.document.clone().err()).collect();
        let expected = [None, None, Some(SnapshotError::Damaged), Some(SnapshotError::Newer(2))];
        assert_eq!(errors, expected.map(|error| error.map(NoSnapshot::Unopened)));
        assert_eq!([&*links[0].context[1], &*links[1].context[0]], ["10:01 张三", "Ada:"]);
        assert!(find("Version 1.2 is out. See 1.https://example.org/").unwrap().is_empty());
    }
}
