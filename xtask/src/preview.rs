//! `build --address URL`: gives the link preview's picture an absolute URL, which chat programs require.

use std::path::Path;

use anyhow::{Result, bail, ensure};

use crate::{UsageError, files};

/// The start of the tag in `index.html` that names the picture.
const PICTURE: &str = r#"<meta property="og:image" content=""#;

/// Returns the address among the arguments of `build`, ending in a slash.
pub fn address(args: &[&str]) -> Result<Option<String>> {
    let is_url = |url: &str| {
        let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://"));
        rest.is_some_and(|rest| !rest.is_empty() && !rest.contains([' ', '"', '<', '>', '&', '?', '#']))
    };
    match args {
        ["--address", url] if is_url(url) => {
            Ok(Some(format!("{}/", url.trim_end_matches("/index.html").trim_end_matches('/'))))
        }
        _ if args.iter().any(|arg| arg.starts_with("--address")) => {
            bail!(UsageError("usage: ./dev build --address https://example.org/ha-lab/".into()))
        }
        _ => Ok(None),
    }
}

/// Writes the address into the page in `folder`.
pub fn set_address(folder: &Path, address: &str) -> Result<()> {
    let index = folder.join("index.html");
    files::write(&index, with_address(&files::read_text(&index)?, address)?)
}

fn with_address(page: &str, address: &str) -> Result<String> {
    ensure!(page.contains(PICTURE), "the page has no og:image");
    Ok(page.replace(PICTURE, &format!("{PICTURE}{address}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::paths;

    #[test]
    fn the_preview_gets_the_address_of_a_picture_that_the_page_ships() -> Result<()> {
        let address = address(&["--address", "https://example.org/lab"])?.expect("an address");
        let page = with_address(&files::read_text(paths::root().join("index.html"))?, &address)?;
        let (_, rest) = page.split_once("content=\"https://example.org/lab/").expect("an absolute URL");
        let name = rest.split('"').next().unwrap_or_default();
        assert!(page.contains(&format!("rel=\"copy-file\" href=\"assets/install/{name}\"")), "{name}");
        Ok(())
    }

    #[test]
    fn only_a_web_address_is_accepted() {
        for wrong in ["", "example.org", "https://", "https://example.org/\"><script>"] {
            assert!(address(&["--address", wrong]).is_err(), "{wrong}");
        }
    }
}
