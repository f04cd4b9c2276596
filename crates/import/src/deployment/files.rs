//! Decides which files and documents count for a Deployment, and which of their errors matter.

use super::{DeploymentProblem, is_deployment};
use crate::inventory::is_secondary;
use crate::read::indent;
use crate::resource::{self, Resource};
use crate::source::Source;
use crate::{File, ImportError, template};

/// The kinds that the scenario depends on. A document of another kind may be malformed.
const KINDS: [&str; 4] = ["Deployment", "Service", "PodDisruptionBudget", "HorizontalPodAutoscaler"];

/// Returns the resources outside Helm's templates. READMEs and backups count only if no other file has a Deployment.
pub(super) fn resources(
    files: &[File],
    unreadable: &mut Vec<(String, ImportError)>,
) -> Result<Vec<Resource>, ImportError> {
    let is_helm = |line: &str| line.contains("{{") && line.contains(" .Values.") && !line.trim_start().starts_with('#');
    let plain = files.iter().filter(|file| !file.text.lines().any(is_helm));
    let (secondary, primary): (Vec<_>, Vec<_>) =
        plain.partition(|file| is_secondary(&Source::new(&file.name, &file.text)));
    let mut all = Vec::new();
    for group in [primary, secondary] {
        for file in group {
            match read(file) {
                Ok(read) => all.extend(read.into_iter().filter(|resource| !resource.is_generated())),
                Err(error) if file.is_in_folder => unreadable.push((file.name.clone(), error)),
                Err(error) => return Err(error),
            }
        }
        if all.iter().any(is_deployment) {
            break;
        }
    }
    match unreadable.first() {
        Some((_, error)) if !all.iter().any(is_deployment) => Err(error.clone()),
        _ => Ok(all),
    }
}

pub(super) fn read(file: &File) -> Result<Vec<Resource>, ImportError> {
    let mut resources = Vec::new();
    for document in resource::documents(&Source::new(&file.name, &file.text)) {
        let result = match first_template_line(&document) {
            Some(line) => Err(DeploymentProblem::Template.at(document.place(line))),
            None => resource::read(&document, &mut resources),
        };
        if document.text.lines().any(names_needed_kind) {
            result?;
        }
    }
    Ok(resources)
}

fn names_needed_kind(line: &str) -> bool {
    line.contains("kind") && line.split(|ch: char| !ch.is_alphabetic()).any(|word| KINDS.contains(&word))
}

/// Returns the first line that may add or remove fields. Templates in a block scalar are for the app or a sidecar.
fn first_template_line(source: &Source) -> Option<usize> {
    let mut block = None;
    for (number, line) in source.lines().filter(|(_, line)| !line.trim().is_empty()) {
        if block.is_some_and(|outer| indent(line) > outer) {
            continue;
        }
        let text = line.trim();
        if template::is_control_line(text) || template::expression_len(text) == Some(text.len()) {
            return Some(number);
        }
        let last = text.split(" #").next().and_then(|code| code.split_whitespace().last()).unwrap_or_default();
        block = last.starts_with(['|', '>']).then(|| indent(line));
    }
    None
}
