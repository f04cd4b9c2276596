//! Replaces nginx's `include` lines with the snippets that they name. Whole sites are read as files of their own.

use super::syntax::{self, Dialect, Statement};
use crate::containers::Member;
use crate::limits::{MAX_DEPTH, MAX_EXPANDED_BYTES, MAX_INCLUDES};
use crate::part::Part;
use crate::source::Source;
use crate::{ImportError, Limit, Problem, paths};

/// The folder in which the official image resolves relative paths.
const PREFIX: &str = "/etc/nginx";

pub(super) struct Includes<'a> {
    texts: &'a [Source],
    /// The container in which the paths are.
    member: Option<&'a Member>,
    count: usize,
    bytes: usize,
}

impl<'a> Includes<'a> {
    pub fn new(file: &'a Source, texts: &'a [Source]) -> Self {
        Self { texts, member: file.member.as_ref(), count: 0, bytes: 0 }
    }

    pub(crate) fn expand(
        &mut self,
        block: Vec<Statement<'a>>,
        depth: usize,
        part: &mut Part,
    ) -> Result<Vec<Statement<'a>>, ImportError> {
        let mut expanded = Vec::new();
        for mut statement in block {
            if depth > MAX_DEPTH {
                return Err(Problem::TooDeep.at(statement.place()));
            }
            let snippets = if statement.name() == "include" { self.snippets(&statement) } else { Vec::new() };
            for snippet in &snippets {
                (self.count, self.bytes) = (self.count + 1, self.bytes + snippet.text.len());
                if self.count > MAX_INCLUDES {
                    return Err(Problem::Limit(Limit::Includes).at(statement.place()));
                }
                if self.bytes > MAX_EXPANDED_BYTES {
                    return Err(Problem::ExpandsTooFar(snippet.name.clone()).into());
                }
                part.scripts.push(snippet.name.clone());
                let statements = syntax::parse(snippet, Dialect::Nginx, &mut part.notes)?;
                expanded.extend(self.expand(statements, depth + 1, part)?);
            }
            if snippets.is_empty() {
                statement.block = self.expand(statement.block, depth + 1, part)?;
                expanded.push(statement);
            }
        }
        Ok(expanded)
    }

    fn snippets(&self, include: &Statement<'_>) -> Vec<&'a Source> {
        let path = include.word(1);
        let parent = |path| paths::base_name(paths::folder(path).trim_end_matches(['/', '\\']));
        let mut files: Vec<&Source> = if path.contains('*') {
            let is_match = |file: &&Source| paths::matches(paths::base_name(path), paths::base_name(&file.name));
            self.texts.iter().filter(is_match).filter(|file| parent(&file.name) == parent(path)).collect()
        } else {
            paths::nearest(self.texts, path).into_iter().collect()
        };
        if let Some(member) = self.member {
            // A file that no container has counts only if the user has added it on its own.
            files.retain(|file| !file.is_in_folder);
            files = Some(member.files_at(path, PREFIX)).filter(|mounted| !mounted.is_empty()).unwrap_or(files);
        }
        files.retain(|file| is_snippet(file));
        files
    }
}

/// Whether a file has directives that matter here, but no `server` or `upstream` block.
fn is_snippet(file: &Source) -> bool {
    let code = file.text.lines().filter_map(|line| line.split('#').next());
    let words: Vec<&str> = code.flat_map(str::split_whitespace).collect();
    let is_site = |pair: &[&str]| matches!(pair, ["upstream" | "server{", _] | ["server", "{"]);
    file.text.contains(';')
        && words.iter().any(|word| *word == "include" || super::nginx::is_directive(word))
        && !words.windows(2).any(is_site)
}
