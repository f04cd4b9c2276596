//! The files of `assets/texts` and `assets/course`, which the page fetches on demand.
//!
//! All their names get the same hash, which is recorded in `index.html`, so the page doesn't grow with their number.
//! The non-module script embeds them ([`plain`](crate::plain)), because its pages can't fetch anything.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::html::checksum;

/// The element of `index.html` that receives the hash.
const HASH_ELEMENT: &str = r#"<meta name="ha-lab-texts" content="">"#;

/// The texts by file name.
pub type Texts = BTreeMap<String, String>;

/// Reads the texts next to `index`. A page without those directories has none.
pub fn read(index: &Path) -> Result<Texts> {
    let assets = index.parent().context("the file has no parent directory")?.join("assets");
    let mut texts = Texts::new();
    for folder in ["texts", "course"].map(|name| assets.join(name)).into_iter().filter(|folder| folder.exists()) {
        for entry in fs::read_dir(&folder).with_context(|| folder.display().to_string())? {
            let file = entry?;
            texts.insert(file.file_name().to_string_lossy().into_owned(), fs::read_to_string(file.path())?);
        }
    }
    Ok(texts)
}

/// Adds the hash to the file names, so that no browser shows an old text in a new page. Also renames `.md` to `.txt`,
/// because site generators would treat Markdown files as their own pages.
pub fn add_hash(texts: &Texts, dist: &Path) -> Result<()> {
    if texts.is_empty() {
        return Ok(());
    }
    let contents: Vec<&[u8]> = texts.values().map(String::as_bytes).collect();
    let checksum = format!("-{}", checksum(&contents));
    for name in texts.keys() {
        ensure!(dist.join(name).exists(), "index.html does not copy {name}");
        let (stem, end) = name.split_once('.').with_context(|| format!("{name} has no extension"))?;
        let end = end.strip_suffix(".md").map_or_else(|| end.to_owned(), |language| format!("{language}.txt"));
        fs::rename(dist.join(name), dist.join(format!("{stem}{checksum}.{end}")))?;
    }
    let index = dist.join("index.html");
    let page = fs::read_to_string(&index)?;
    ensure!(page.contains(HASH_ELEMENT), "index.html has no place for the checksum of the texts");
    Ok(fs::write(index, page.replace(HASH_ELEMENT, &HASH_ELEMENT.replace("\"\"", &format!("\"{checksum}\""))))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_get_a_content_hash_that_the_page_records() {
        let top = std::env::temp_dir().join(format!("ha-lab-texts-{}", std::process::id()));
        let (project, dist) = (top.join("project"), top.join("dist"));
        fs::create_dir_all(project.join("assets/texts")).unwrap();
        fs::create_dir_all(project.join("assets/course")).unwrap();
        fs::create_dir_all(&dist).unwrap();
        fs::write(project.join("assets/texts/words.json"), "[]").unwrap();
        fs::write(dist.join("index.html"), format!("<head>{HASH_ELEMENT}</head>")).unwrap();

        let texts = read(&project.join("index.html")).unwrap();
        let error = add_hash(&texts, &dist).unwrap_err().to_string();
        assert_eq!(error, "index.html does not copy words.json");

        fs::write(dist.join("words.json"), "[]").unwrap();
        for folder in [&project.join("assets/course"), &dist] {
            fs::write(folder.join("1-chapter.en.md"), "# Title").unwrap();
        }
        add_hash(&read(&project.join("index.html")).unwrap(), &dist).unwrap();
        let page = fs::read_to_string(dist.join("index.html")).unwrap();
        let checksum = page.split('"').nth(3).unwrap();
        assert_eq!(fs::read_to_string(dist.join(format!("words{checksum}.json"))).unwrap(), "[]");
        assert_eq!(fs::read_to_string(dist.join(format!("1-chapter{checksum}.en.txt"))).unwrap(), "# Title");
        fs::remove_dir_all(top).unwrap();
    }
}
