//! The names of the user's files, which may be paths. Nothing here touches a disk.

use crate::source::Source;

fn components(path: &str) -> Vec<&str> {
    let mut components = Vec::new();
    for component in path.split(['/', '\\']).filter(|component| !matches!(*component, "" | "." | "$PWD" | "${PWD}")) {
        if component != ".." || components.pop().is_none() {
            components.push(component);
        }
    }
    components
}

pub(crate) fn base_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

pub(crate) fn extension(path: &str) -> &str {
    base_name(path).rsplit_once('.').map_or("", |(_, extension)| extension)
}

/// Returns the folder of a file, with its final slash.
pub(crate) fn folder(path: &str) -> &str {
    &path[..path.len() - base_name(path).len()]
}

/// Returns the file at a path, or the files in the folder there.
pub(crate) fn under<'a>(files: &'a [Source], path: &str) -> Vec<&'a Source> {
    let wanted = components(path);
    files.iter().filter(|file| components(&file.name).starts_with(&wanted)).collect()
}

/// Returns the files that a path refers to. Files that were added one by one have lost their folders, so if nothing is at
/// the path, it is the file whose path ends most like it.
pub(crate) fn resolve<'a>(files: &'a [Source], path: &str) -> Vec<&'a Source> {
    let (exact, wanted) = (under(files, path), components(path));
    let likeness = |file: &&Source| {
        let own = components(file.name.trim_end_matches(".j2"));
        own.iter().rev().zip(wanted.iter().rev()).take_while(|(own, wanted)| own == wanted).count()
    };
    let nearest = || files.iter().rev().max_by_key(likeness).filter(|file| likeness(file) > 0);
    if exact.is_empty() { nearest().into_iter().collect() } else { exact }
}

/// Returns what tells files apart: `lb1` and `lb2` for `lb1/keepalived.conf` and `lb2/keepalived.conf`.
pub(crate) fn distinguishing(paths: &[&str]) -> Vec<Option<String>> {
    let name = |path: &&str| {
        let is_own = |component: &&str| paths.iter().filter(|other| components(other).contains(component)).count() == 1;
        let own = components(path).into_iter().rfind(is_own)?;
        let words = own
            .split(['.', '_', '-'])
            .filter(|word| !["conf", "cfg", "j2", "txt", "sh", "setup", "keepalived"].contains(word));
        Some(words.collect::<Vec<_>>().join("-")).filter(|name| paths.len() > 1 && crate::names::is_usable(name))
    };
    paths.iter().map(name).collect()
}
