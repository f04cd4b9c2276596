//! Combines the built page into one file that can be opened from disk, by inlining its style sheet and scripts.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

pub fn write(dist: &Path, file: &Path) -> Result<()> {
    let mut page = fs::read_to_string(dist.join("index.html"))?;
    let read = |name: &str| fs::read_to_string(dist.join(name)).with_context(|| name.to_owned());

    let plain = take(&mut page, "<meta name=\"ha-lab-plain\"", ">")?;
    for other in ["build", "app", "bytes", "modules", "families"] {
        take(&mut page, &format!("<meta name=\"ha-lab-{other}\""), ">")?;
    }
    let style = take(&mut page, "<link rel=\"stylesheet\"", "/>")?;
    let start = take(&mut page, "<script src=\"./start", "</script>")?;
    let opening = take(&mut page, "<script src=\"./opening", "</script>")?;
    let opening = script(&read(quoted(&opening, "src")?)?)?;
    let program = script(&read(quoted(&plain, "content")?)?)?;
    let head = format!(
        "{}<style>{}</style>\n</head>",
        script(&read(quoted(&start, "src")?)?)?,
        read(quoted(&style, "href")?)?
    );
    let page =
        without_comments(&page).replace("</head>", &head).replace("</body>", &format!("{opening}{program}</body>"));

    if let Some(folder) = file.parent() {
        fs::create_dir_all(folder)?;
    }
    Ok(fs::write(file, page)?)
}

/// Removes the first element that starts with `begin` from the page, and returns it.
fn take(page: &mut String, begin: &str, end: &str) -> Result<String> {
    let start = page.find(begin).with_context(|| format!("the page has no {begin}"))?;
    let length = page[start..].find(end).with_context(|| format!("{begin} has no end"))? + end.len();
    Ok(page.drain(start..start + length).collect())
}

fn quoted<'a>(element: &'a str, name: &str) -> Result<&'a str> {
    let (_, rest) = element.split_once(&format!("{name}=\"")).with_context(|| format!("no {name} in {element}"))?;
    Ok(rest.split('"').next().unwrap_or_default().trim_start_matches("./"))
}

fn script(text: &str) -> Result<String> {
    ensure!(!text.contains("</script") && !text.contains("<!--"), "a script would end too early inside of the page");
    Ok(format!("<script>{text}</script>\n"))
}

fn without_comments(page: &str) -> String {
    let mut parts = page.split("<!--");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |page, part| page + part.split_once("-->").map_or("", |(_, rest)| rest))
}
