//! Portable file operations whose errors name the path.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use std::{env, fs, process};

use anyhow::{Context as _, Result};

/// The contents of files by relative path, with `/` as the separator.
pub type Tree = BTreeMap<String, Vec<u8>>;

pub fn read(path: impl AsRef<Path>) -> Result<Vec<u8>> {
    let path = path.as_ref();
    fs::read(path).with_context(|| format!("cannot read {}", path.display()))
}

pub fn read_text(path: impl AsRef<Path>) -> Result<String> {
    Ok(String::from_utf8(read(path)?)?)
}

pub fn write(path: impl AsRef<Path>, contents: impl AsRef<[u8]>) -> Result<()> {
    let path = path.as_ref();
    fs::write(path, contents).with_context(|| format!("cannot write {}", path.display()))
}

/// Returns the sorted names in a directory.
pub fn names(directory: impl AsRef<Path>) -> Result<Vec<String>> {
    let directory = directory.as_ref();
    let mut names = Vec::new();
    for entry in fs::read_dir(directory).with_context(|| format!("cannot list {}", directory.display()))? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}

/// Reads all files below a directory.
pub fn read_tree(directory: impl AsRef<Path>) -> Result<Tree> {
    let mut tree = Tree::new();
    for name in names(&directory)? {
        let path = directory.as_ref().join(&name);
        if path.is_dir() {
            tree.extend(read_tree(path)?.into_iter().map(|(inner, bytes)| (format!("{name}/{inner}"), bytes)));
        } else {
            tree.insert(name, read(path)?);
        }
    }
    Ok(tree)
}

/// Writes files below a directory. Creates the directories that they need.
pub fn write_tree(directory: &Path, tree: &Tree) -> Result<()> {
    for (name, bytes) in tree {
        let path = directory.join(name);
        path.parent()
            .map_or(Ok(()), fs::create_dir_all)
            .with_context(|| format!("cannot create {}", path.display()))?;
        write(path, bytes)?;
    }
    Ok(())
}

/// Copies a file, or a directory recursively, to the path `to`. Creates the parent directories.
pub fn copy(from: impl AsRef<Path>, to: impl AsRef<Path>) -> Result<()> {
    let (from, to) = (from.as_ref(), to.as_ref());
    if from.is_dir() {
        return names(from)?.iter().try_for_each(|name| copy(from.join(name), to.join(name)));
    }
    let parent = to.parent().map_or(Ok(()), fs::create_dir_all);
    parent.and_then(|()| fs::copy(from, to).map(drop)).with_context(|| format!("cannot copy {}", from.display()))
}

/// Removes a directory if it exists.
pub fn remove(directory: impl AsRef<Path>) -> Result<()> {
    match fs::remove_dir_all(&directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        other => other.with_context(|| format!("cannot remove {}", directory.as_ref().display())),
    }
}

/// Replaces a directory with an empty one.
pub fn recreate(directory: &Path) -> Result<()> {
    remove(directory)?;
    fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))
}

/// Returns when a file or directory was modified, or `None` if it doesn't exist.
pub fn modified(path: &Path) -> Option<SystemTime> {
    path.metadata().ok()?.modified().ok()
}

/// Returns when anything at or below `path` was last modified. Deleting a file modifies its directory.
pub fn last_change(path: &Path) -> Option<SystemTime> {
    let entries = fs::read_dir(path).into_iter().flatten().flatten();
    entries.map(|entry| last_change(&entry.path())).fold(modified(path), Ord::max)
}

/// Whether a file or directory was modified more than a week ago.
pub fn is_older_than_a_week(path: &Path) -> bool {
    modified(path).and_then(|time| time.elapsed().ok()).is_some_and(|age| age > Duration::from_hours(7 * 24))
}

/// A temporary directory, which is removed when the value is dropped.
pub struct TempDir(pub PathBuf);

impl TempDir {
    pub fn new(name: &str) -> Result<Self> {
        let unique = SystemTime::UNIX_EPOCH.elapsed()?.as_nanos();
        let path = env::temp_dir().join(format!("ha-lab-{name}-{}-{unique}", process::id()));
        fs::create_dir(&path).with_context(|| format!("cannot create {}", path.display()))?;
        Ok(Self(path))
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        drop(remove(&self.0));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_has_the_same_tree_and_a_nested_change_is_noticed() -> Result<()> {
        let temp = TempDir::new("files")?;
        let (from, to) = (temp.0.join("from"), temp.0.join("new/to"));
        recreate(&from.join("inner"))?;
        write(from.join("a"), "1")?;
        write(from.join("inner/b"), "2")?;
        copy(&from, &to)?;
        assert_eq!(read_tree(&to)?, Tree::from([("a".into(), "1".into()), ("inner/b".into(), "2".into())]));

        let later = SystemTime::now() + Duration::from_hours(1);
        fs::File::options().write(true).open(to.join("inner/b"))?.set_modified(later)?;
        assert!(last_change(&to) > Some(later - Duration::from_mins(1)));
        Ok(())
    }
}
