//! The public address: the URL of the lab in links and QR codes that are meant for other people.

use std::net::IpAddr;

use ha_lab_text::export::public_address::{AddressError, Reach};

/// The longest public address, in bytes. A longer one would leave no room in a QR code.
const MAX_LENGTH: usize = 300;

/// Returns who can open a URL, judging by its host.
pub fn reach(url: &str) -> Reach {
    let Some((_, host, _)) = split(url) else { return Reach::File };
    let host = host.to_ascii_lowercase();
    let name = match host.strip_prefix('[') {
        Some(bracketed) => bracketed.split(']').next(),
        None => host.split(':').next(),
    };
    let name = name.unwrap_or_default().trim_end_matches('.');
    match name.parse() {
        Ok(ip) if IpAddr::is_loopback(&ip) || ip.is_unspecified() => Reach::ThisComputer,
        Ok(IpAddr::V4(ip)) if ip.is_private() || ip.is_link_local() => Reach::LocalNetwork,
        Ok(IpAddr::V6(ip)) if ip.is_unique_local() || ip.is_unicast_link_local() => Reach::LocalNetwork,
        Ok(_) => Reach::Everyone,
        Err(_) => match name.rsplit_once('.') {
            Some((_, "localhost")) => Reach::ThisComputer,
            None if name == "localhost" => Reach::ThisComputer,
            Some((_, "local" | "lan" | "internal")) | None => Reach::LocalNetwork,
            Some(_) => Reach::Everyone,
        },
    }
}

/// Reads an address as a person types or pastes it, and returns the URL without its query and fragment.
///
/// Without a scheme, an address with a port or on the local network gets `http`, and any other gets `https`.
pub fn read(typed: &str) -> Result<String, AddressError> {
    let typed: String = typed.trim().chars().map(to_half_width).collect();
    let typed = typed.split(['?', '#']).next().unwrap_or_default().trim_end_matches('.');
    let has_scheme = typed.contains("://");
    let url = if has_scheme { typed.to_owned() } else { format!("http://{typed}") };
    let (scheme, host, path) = split(&url).ok_or(AddressError::NotAnAddress)?;
    let is_unsafe = |letter: char| letter.is_whitespace() || letter.is_control() || "\"<>\\".contains(letter);
    if !is_host(host) || path.contains(is_unsafe) {
        return Err(AddressError::NotAnAddress);
    }
    let scheme = match reach(&url) {
        Reach::ThisComputer => return Err(AddressError::ThisComputer),
        Reach::Everyone if !has_scheme && !host.contains(':') && host.parse::<IpAddr>().is_err() => "https",
        _ => scheme,
    };
    // Some hosts drop the query when they redirect a folder to its name with a slash.
    let is_folder = !path.ends_with('/') && !path.rsplit('/').next().is_some_and(|name| name.contains('.'));
    let url = format!("{scheme}://{host}{path}{}", if is_folder { "/" } else { "" });
    if url.len() > MAX_LENGTH { Err(AddressError::TooLong(MAX_LENGTH)) } else { Ok(url) }
}

/// Splits an `http` or `https` URL into its scheme, its host with the port, and the rest.
fn split(url: &str) -> Option<(&'static str, &str, &str)> {
    let (scheme, rest) = url.split_once("://")?;
    let scheme = ["http", "https"].into_iter().find(|known| known.eq_ignore_ascii_case(scheme))?;
    let (host, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    Some((scheme, host, path))
}

/// Whether this is a name or an IP address, with an optional port.
fn is_host(host: &str) -> bool {
    let (name, port) = host.rsplit_once(':').filter(|(_, port)| !port.ends_with(']')).unwrap_or((host, "80"));
    let is_label = |label: &str| !label.is_empty() && label.chars().all(|it| it.is_alphanumeric() || "-_".contains(it));
    let is_numeric = name.chars().all(|letter| letter.is_ascii_digit() || letter == '.');
    let is_ip = name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    port.parse::<u16>().is_ok() && (is_ip || !is_numeric && name.split('.').all(is_label))
}

/// Undoes what a Chinese input method does to the characters of a URL.
fn to_half_width(letter: char) -> char {
    if letter == '。' { '.' } else { ha_lab_typed::half_width(letter) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_tells_who_can_open_a_url() {
        let cases = [
            (Reach::File, "file:///C:/ha-lab.html content://downloads/7"),
            (
                Reach::ThisComputer,
                "http://127.0.0.1:8080/ http://LOCALHOST/ http://[::1]:80/ http://0.0.0.0/ http://a.localhost/",
            ),
            (
                Reach::LocalNetwork,
                "http://192.168.1.7:8080/ http://172.20.0.1/ http://[fd00::1]/ http://mac.local/ http://pc-12/",
            ),
            (
                Reach::Everyone,
                "https://example.org/lab/ http://172.32.0.1/ https://localhost.example.org/ http://[2001:db8::1]/",
            ),
        ];
        for (expected, urls) in cases {
            urls.split(' ').for_each(|url| assert_eq!(reach(url), expected, "{url}"));
        }
    }

    #[test]
    fn an_address_is_read_as_people_type_it() {
        for (typed, url) in [
            (" https://example.org/lab ", "https://example.org/lab/"),
            ("example.org", "https://example.org/"),
            ("HTTP://example.org/ha-lab.html?lang=zh#m=1.abc", "http://example.org/ha-lab.html"),
            ("192.168.1.7:8080", "http://192.168.1.7:8080/"),
            ("１９２。168。1。7：8080/", "http://192.168.1.7:8080/"),
            ("https://example.org/实验室/。", "https://example.org/实验室/"),
            ("http://[fd00::1]", "http://[fd00::1]/"),
        ] {
            assert_eq!(read(typed).as_deref(), Ok(url));
        }
    }

    #[test]
    fn an_address_that_students_cannot_open_is_refused() {
        let wrong = [
            "javascript:alert(1)",
            "file:///lab.html",
            "my lab",
            "192.168.1",
            "a.org:99999",
            "me:pw@a.org",
            "a.org/\"",
            "C:\\lab",
        ];
        for typed in wrong {
            assert_eq!(read(typed), Err(AddressError::NotAnAddress), "{typed}");
        }
        assert_eq!(read("localhost:8080"), Err(AddressError::ThisComputer));
        assert_eq!(read(&format!("example.org/{}", "a".repeat(300))), Err(AddressError::TooLong(300)));
    }
}
