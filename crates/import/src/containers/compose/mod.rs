//! Lists the services of a Compose file.

use ha_lab_typed::yaml::{Entry, Node};

use super::manifest::{Manifest, at, entries, items};
use super::{Container, Containers, Platform, Variable, dockerfile};
use crate::read::{indent, key};
use crate::source::Source;
use crate::{ImportError, paths, template};

pub(super) fn is_compose(source: &Source) -> bool {
    let has = |wanted: &str, is_top: bool| {
        source.text.lines().any(|line| key(line) == Some(wanted) && (indent(line) == 0) == is_top)
    };
    // The first version of the format has its services at the top.
    (has("services", true) || has("links", false)) && ["image", "build", "extends"].iter().any(|key| has(key, false))
}

pub(super) fn read(file: &Source, files: &[Source], containers: &mut Containers) -> Result<(), ImportError> {
    let mut project = Project { manifest: Manifest::parse(file.clone())?, files, folder: paths::folder(&file.name) };
    let dotenv = project.resolve(".env");
    project.manifest.interpolated =
        dotenv.iter().flat_map(|file| variables(file)).map(|each| (each.name, each.value)).collect();
    let root = project.manifest.root();
    let services = root.get("services").unwrap_or(root);
    let is_swarm = [
        "placement:",
        "driver: overlay",
        "endpoint_mode:",
        "update_config:",
        ".Task.",
        "mode: global",
        "restart_policy:",
    ]
    .iter()
    .any(|word| file.text.contains(word));
    for Entry { line, key, value, .. } in services.entries().unwrap_or_default() {
        let mut container = Container {
            name: key.clone(),
            manifest: file.name.clone(),
            platform: if is_swarm { Platform::Swarm } else { Platform::Compose },
            replicas: Some((1, file.place(*line))),
            inputs: dotenv.iter().map(|file| file.name.clone()).collect(),
            ..Container::default()
        };
        let base =
            at(value, "extends.service").or_else(|| value.get("extends")).and_then(|name| services.get(name.text()?));
        for service in base.into_iter().chain([value]) {
            project.read_service(service, &mut container);
        }
        containers.add(container)?;
    }
    Ok(())
}

/// Returns the variables of an environment file.
fn variables(file: &Source) -> impl Iterator<Item = Variable> {
    file.lines().filter(|(_, text)| !text.trim_start().starts_with('#')).filter_map(|(line, text)| {
        let (name, value) = text.trim_start_matches("export ").split_once('=')?;
        Some(Variable::new(name.trim(), value.split(" #").next()?, file.place(line)))
    })
}

struct Project<'a> {
    manifest: Manifest,
    files: &'a [Source],
    folder: &'a str,
}

impl<'a> Project<'a> {
    fn resolve(&self, path: &str) -> Vec<&'a Source> {
        let mut files = paths::resolve(self.files, &format!("{}{path}", self.folder));
        // A folder outside the project, such as the host's root, isn't the one that was given.
        files.retain(|file| !path.starts_with(['/', '~']) || paths::base_name(&file.name) == paths::base_name(path));
        files
    }

    fn read_service(&self, service: &Node, container: &mut Container) {
        let manifest = &self.manifest;
        // A mounted file hides the image's own, so it comes first.
        self.read_mounts(service, container);
        container.image += &manifest.text_at(service, "image").unwrap_or_default();
        if service.get("build").is_some() {
            let context = manifest.text_at(service, "build.context").or_else(|| manifest.text_at(service, "build"));
            let context = format!("{}{}/", self.folder, context.unwrap_or_default());
            let name = manifest.text_at(service, "build.dockerfile").unwrap_or_else(|| "Dockerfile".into());
            dockerfile::read(&context, &name, self.files, container);
        }
        let command = manifest.command(service, ["entrypoint", "command"]);
        if !command.text.is_empty() {
            container.command = command;
        }
        if let Some(replicas) = at(service, "deploy.replicas").or_else(|| service.get("scale")) {
            container.replicas = manifest.count(replicas);
        } else if manifest.text_at(service, "deploy.mode").is_some_and(|mode| mode == "global") {
            container.replicas = None;
        }
        self.read_environment(service, container);
        let ports = items(service, "ports").iter().map(|port| manifest.text(port));
        let ports =
            ports.filter(|ports| [":5432", ":8008", ":6379", ":2379", ":2181"].iter().any(|own| ports.ends_with(own)));
        container.ports.extend(ports.filter_map(|ports| Some(ports.rsplit(':').nth(1)?.to_owned())));
    }

    fn read_environment(&self, service: &Node, container: &mut Container) {
        let manifest = &self.manifest;
        for file in items(service, "env_file")
            .iter()
            .flat_map(|item| self.resolve(&manifest.text(item.get("path").unwrap_or(item))))
        {
            if !container.inputs.contains(&file.name) || paths::base_name(&file.name) == ".env" {
                container.variables.extend(variables(file));
                container.inputs.push(file.name.clone());
            }
        }
        for item in items(service, "environment") {
            let text = manifest.text(item);
            let inherited = || Some((text.as_str(), manifest.interpolated.get(&text)?.as_str()));
            let Some((name, value)) = text.split_once('=').or_else(inherited) else { continue };
            container.variables.push(Variable::new(name, value, manifest.place(item)));
            container
                .mount_variable(name, || manifest.embedded(item).map(|line| line.replacen(&format!("{name}="), "", 1)));
        }
        for Entry { key, value, .. } in entries(service, "environment") {
            container.variables.push(Variable::new(key, &manifest.text(value), manifest.place(value)));
            container.mount_variable(key, || manifest.embedded(value));
        }
    }

    fn read_mounts(&self, service: &Node, container: &mut Container) {
        let manifest = &self.manifest;
        for volume in items(service, "volumes") {
            let long =
                || Some(format!("{}:{}", manifest.text_at(volume, "source")?, manifest.text_at(volume, "target")?));
            let text = long().unwrap_or_else(|| manifest.text(volume));
            // A Windows path starts with its drive.
            let text = text
                .get(1..)
                .and_then(|rest| rest.strip_prefix(':'))
                .filter(|rest| rest.contains(":/"))
                .unwrap_or(&text);
            let (from, rest) = text.split_at(template::len_until(text, |rest| rest.starts_with(':')));
            // A name without a dot or a slash is a volume, which starts empty.
            if let Some(to) = rest.split(':').nth(1).filter(|_| from.contains(['.', '/', '\\'])) {
                container.mount_all(from, to, &self.resolve(from));
            }
        }
        for section in ["configs", "secrets"] {
            for item in items(service, section) {
                let name = manifest.text(item.get("source").unwrap_or(item));
                let Some(config) = manifest.root().get(section).and_then(|all| all.get(&name)) else { continue };
                let to = manifest.text_at(item, "target").unwrap_or(name);
                if let Some(content) = config.get("content") {
                    container.mount(&to, &manifest.embedded(content));
                } else if let Some(from) = manifest.text_at(config, "file") {
                    container.mount_all(&from, &to, &self.resolve(&from));
                }
            }
        }
    }
}
