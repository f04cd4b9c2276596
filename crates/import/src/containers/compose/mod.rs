//! Finds the Compose projects among the files, and lists their services as the Compose specification defines them.

#[cfg(all(test, not(target_arch = "wasm32")))]
mod comparison;
mod project;
mod service;
mod variables;

use self::project::Project;
pub(crate) use self::variables::Environment;
use super::{Container, Listing, Platform};
use crate::read::{indent, key};
use crate::source::Source;
use crate::{ImportError, Problem, paths};

/// The files that `docker compose` looks for, in its order.
const DEFAULT_NAMES: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDE_NAMES: [&str; 4] =
    ["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"];
/// Texts that only a file for Swarm has.
const SWARM: [&str; 7] =
    ["placement:", "driver: overlay", "endpoint_mode:", "update_config:", ".Task.", "mode: global", "restart_policy:"];

pub(super) fn is_compose(source: &Source) -> bool {
    let has = |wanted: &str, is_top: bool| {
        source.text.lines().any(|line| key(line) == Some(wanted) && (indent(line) == 0) == is_top)
    };
    let is_named = paths::base_name(&source.name).contains("compose");
    // The first version of the format has its services at the top.
    (has("services", true) || has("links", false)) && ["image", "build", "extends"].iter().any(|key| has(key, false))
        || is_json_project(&source.text)
        || is_named && (has("services", true) || has("include", true) || has("image", false))
}

/// Whether a text is a project in JSON, as `docker compose config --format json` prints it.
pub(crate) fn is_json_project(text: &str) -> bool {
    let has = |key: &str| text.split(key).skip(1).any(|rest| rest.trim_start().starts_with(':'));
    crate::resource::is_json(text)
        && has("\"services\"")
        && (has("\"image\"") || has("\"build\""))
        && !has("\"apiVersion\"")
}

pub(super) fn has_default_name(file: &str) -> bool {
    DEFAULT_NAMES.contains(&paths::base_name(file))
}

/// Adds the containers of every project. A file that another one includes, extends or overrides is no project of its own.
pub(super) fn read(files: &[Source], listing: &mut Listing) {
    let candidates =
        files.iter().filter(|file| is_compose(file) && !OVERRIDE_NAMES.contains(&paths::base_name(&file.name)));
    let projects: Vec<_> = candidates.map(|file| (file, load(file, files))).collect();
    let inputs = |at: usize| projects[at].1.as_ref().map_or(&[][..], |project| &project.inputs);
    for (index, (file, project)) in projects.iter().enumerate() {
        // A folder's overlay is an alternative to its base, whereas one that the user has named replaces it.
        let is_part_of = |other: usize| {
            let (overlay, loaded) = &projects[other];
            let is_base = loaded.as_ref().is_ok_and(|loaded| loaded.layers[0].manifest.source.name == file.name);
            inputs(other).contains(&file.name)
                && !inputs(index).contains(&overlay.name)
                && !(is_base && overlay.is_in_folder)
        };
        if !(0..projects.len()).any(is_part_of) {
            listing.attempt(file, |listing| add(file, project.as_ref().map_err(Clone::clone)?, listing));
        }
    }
}

/// Loads a file with those that `docker compose` would merge with it.
fn load<'a>(file: &Source, files: &'a [Source]) -> Result<Project<'a>, ImportError> {
    let beside = |name: &str| paths::file(files, &format!("{}{name}", paths::folder(&file.name)));
    let environment = Environment::default().with(beside(".env").as_slice());
    let listed: Vec<&Source> =
        environment.get("COMPOSE_FILE").unwrap_or_default().split([':', ';']).filter_map(beside).collect();
    if listed.first().is_some_and(|first| first.name == file.name) {
        return Project::load(&listed, files);
    }
    let default = DEFAULT_NAMES.into_iter().find_map(beside);
    if default.is_some_and(|default| default.name == file.name) {
        let stack: Vec<&Source> = std::iter::once(file).chain(OVERRIDE_NAMES.into_iter().find_map(beside)).collect();
        return Project::load(&stack, files);
    }
    let project = Project::load(&[file], files)?;
    let is_partial = |service: &project::Service| ["image", "build"].iter().all(|key| service.values(key).is_empty());
    match default.filter(|_| project.services.iter().any(is_partial)) {
        Some(base) => Project::load(&[base, file], files),
        None => Ok(project),
    }
}

fn add(file: &Source, project: &Project<'_>, listing: &mut Listing) -> Result<(), ImportError> {
    // In JSON, `docker compose config` adds an empty placement.
    let mut texts = project
        .layers
        .iter()
        .map(|layer| layer.manifest.source.text.replace('"', "").replace(": {}", "").replace(":{}", ""));
    let is_swarm = texts.any(|text| SWARM.iter().any(|word| text.contains(word)));
    let active = project.layers[0].environment.get("COMPOSE_PROFILES").unwrap_or_default();
    let is_active = |profile: &String| active.split(',').any(|name| [profile, "*"].contains(&name.trim()));
    for service in &project.services {
        let mut container = Container {
            name: service.name.clone(),
            manifest: file.name.clone(),
            system: file.name.clone(),
            platform: if is_swarm { Platform::Swarm } else { Platform::Compose },
            host: (!is_swarm).then(|| file.name.clone()),
            inputs: project.inputs.clone(),
            unresolved: project.unresolved.clone(),
            ..Container::default()
        };
        service::read(service, project, &mut container);
        if container.profiles.iter().any(is_active) {
            container.profiles.clear();
        }
        listing.add(container)?;
        if project.layers.iter().any(|layer| layer.environment.is_exhausted()) {
            return Err(Problem::ExpandsTooFar(file.name.clone()).into());
        }
    }
    Ok(())
}
