//! Records which commit a built page is from. `tools/commit` does the same for `halab`.
//!
//! The commit is written into the finished HTML, so a new one neither recompiles nor reassembles the page.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};

use crate::cmd::{Run as _, cmd};
use crate::files::Tree;
use crate::paths;

const ROOT_TAG: &str = r#"<html lang="en""#;

/// Returns the checked-out commit, with `-dirty` if there are uncommitted changes.
pub fn current() -> Option<String> {
    checked_out(&paths::root())
}

fn checked_out(root: &Path) -> Option<String> {
    // Without --git-dir, git would describe any repository that the sources were unpacked in.
    let output =
        cmd("git --git-dir .git describe --always --dirty --abbrev=8 --exclude *").current_dir(root).probe()?;
    Some(output.trim().to_owned())
}

/// Returns the page that `build` makes, with its commit. That is unknown if it changes during the build.
pub fn stamped(build: impl FnOnce() -> Result<Tree>) -> Result<Tree> {
    let before = current();
    let mut page = build()?;
    if let Some(commit) = before.filter(|before| current().as_ref() == Some(before)) {
        stamp(&mut page, &commit)?;
    }
    Ok(page)
}

/// Sets the attribute that `crates/ui/src/features/help/about.rs` reads.
fn stamp(page: &mut Tree, commit: &str) -> Result<()> {
    let index = page.get_mut("index.html").context("the page has no index.html")?;
    let html = str::from_utf8(index)?;
    ensure!(html.contains(ROOT_TAG), "index.html has no {ROOT_TAG}");
    *index = html.replacen(ROOT_TAG, &format!(r#"{ROOT_TAG} data-commit="{commit}""#), 1).into();
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::{self, TempDir};

    #[test]
    fn the_page_gets_the_commit_as_an_attribute() -> Result<()> {
        let mut page = Tree::from([("index.html".into(), files::read(paths::root().join("index.html"))?)]);
        stamp(&mut page, "4c5baaf7")?;
        assert!(str::from_utf8(&page["index.html"])?.contains(r#"<html lang="en" data-commit="4c5baaf7">"#));
        Ok(())
    }

    #[test]
    fn changed_sources_are_dirty_and_those_in_another_repository_have_no_commit() -> Result<()> {
        let temp = TempDir::new("commit")?;
        let git = |args: &str| {
            let settings = "-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false -c tag.gpgsign=false";
            cmd(&format!("git {settings} {args}")).current_dir(&temp.0).read()
        };
        files::write(temp.0.join("file"), "1")?;
        for args in ["init --quiet", "add file", "commit --quiet --no-verify --message a", "tag --message a v1"] {
            git(args)?;
        }
        let commit = git("rev-parse --short=8 HEAD")?;
        assert_eq!(checked_out(&temp.0).as_ref(), Some(&commit));
        files::write(temp.0.join("file"), "22")?;
        assert_eq!(checked_out(&temp.0), Some(format!("{commit}-dirty")));
        files::recreate(&temp.0.join("unpacked"))?;
        assert_eq!(checked_out(&temp.0.join("unpacked")), None);
        Ok(())
    }
}
