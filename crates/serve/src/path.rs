//! What a request's path means: the file that it names, the file's type, and how long it may be cached.

/// Returns the file that a request's target names: decoded, without the query and the leading slash, and with
/// `index.html` for a directory.
pub(crate) fn requested_path(target: &str) -> String {
    let path = percent_decode(target.split(['?', '#']).next().unwrap_or_default().trim_start_matches('/'));
    if path.is_empty() || path.ends_with('/') { path + "index.html" } else { path }
}

/// Decodes `%XX`, except for a slash or a backslash, which would change the path's structure.
fn percent_decode(path: &str) -> String {
    let mut parts = path.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let digits = part.get(..2).filter(|digits| digits.bytes().all(|digit| digit.is_ascii_hexdigit()));
        match digits.and_then(|digits| u8::from_str_radix(digits, 16).ok()).filter(|byte| !b"/\\".contains(byte)) {
            Some(byte) => bytes.extend([byte].into_iter().chain(part.bytes().skip(2))),
            None => bytes.extend("%".bytes().chain(part.bytes())),
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Returns the `Content-Type` of a file.
pub(crate) fn content_type(path: &str) -> &'static str {
    let name = path.rsplit('/').next().unwrap_or(path);
    match name.rsplit_once('.').map(|(_, end)| end) {
        // A path without an extension, such as "/lab", means the page at "/lab/".
        None | Some("html") => "text/html; charset=utf-8",
        Some("js" | "mjs") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("txt" | "md" | "yaml" | "yml") => "text/plain; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("json") => "application/json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("gif") => "image/gif",
        _ => "application/octet-stream",
    }
}

/// Returns the `Cache-Control` of a file. A name with a content hash, such as `app-0123456789abcdef_bg.wasm`, is cached forever.
pub(crate) fn cache_control(path: &str) -> &'static str {
    let checksum = path.split_once('-').map_or("", |(_, rest)| rest);
    let has_checksum = checksum.chars().take_while(char::is_ascii_hexdigit).count() >= 15;
    if has_checksum { "max-age=31536000, immutable" } else { "no-cache" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_is_decoded_except_for_its_slashes() {
        assert_eq!(requested_path("/?lang=zh"), "index.html");
        assert_eq!(requested_path("/lessons/%E7%AC%AC%201%20%E8%AF%BE.json"), "lessons/第 1 课.json");
        assert_eq!(requested_path("/a%2Fb%5Cc/100%/%+1%zz"), "a%2Fb%5Cc/100%/%+1%zz");
    }
}
