//! Selects the files of a folder that matter for an import.

use crate::source::Source;
use crate::{File, Foreign, foreign, is_configuration, paths, recognize};

/// Whether a folder inside the user's folder is passed over without listing its files.
pub fn is_ignored(name: &str) -> bool {
    matches!(
        name,
        ".git" | ".svn" | ".hg" | ".gradle" | ".idea" | ".venv" | ".terraform" | "node_modules" | "__pycache__"
    )
}

/// Returns the configurations with the files that they refer to, and the names of the others.
pub fn select(files: Vec<File>) -> (Vec<File>, Vec<String>) {
    let is_code = |file: &File| {
        ["c", "cs", "go", "java", "js", "php", "py", "rb", "rs", "ts", "html"].contains(&paths::extension(&file.name))
    };
    // A chart or a role has many files, and one is enough to say what to bring instead.
    let mut named = Vec::new();
    let is_wanted = |file: &File| match foreign::recognize(&Source::new("", &file.text)) {
        _ if is_code(file) => false,
        Some(kind @ (Foreign::Helm | Foreign::Ansible)) => {
            let is_first = !named.contains(&kind);
            named.push(kind);
            is_first || recognize(&file.text).is_some()
        }
        _ => {
            [".env", "kustomization.yaml", "kustomization.yml"].contains(&paths::base_name(&file.name))
                || is_configuration(&file.text)
        }
    };
    let (mut kept, rest): (Vec<File>, Vec<File>) = files.into_iter().partition(is_wanted);
    let is_mentioned = |file: &File| {
        let name = paths::base_name(&file.name).trim_end_matches(".j2");
        (file.text.starts_with("#!") || ["sh", "env", "conf", "cfg"].contains(&paths::extension(name)))
            && kept.iter().any(|other| paths::extension(&other.name) != "md" && other.text.contains(name))
    };
    let (mentioned, skipped): (Vec<File>, Vec<File>) = rest.into_iter().partition(is_mentioned);
    kept.extend(mentioned);
    (kept, skipped.into_iter().map(|file| file.name).collect())
}
