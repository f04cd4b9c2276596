//! Turns Compose files and Kubernetes manifests into the configurations that their containers run with.
//!
//! `compose` and `kubernetes` list the containers. `images` writes each one's configuration in its product's own format, so that
//! the readers need not know about containers. Every line of it keeps its place in the user's files.

mod compose;
mod dockerfile;
mod images;
mod kubernetes;
mod manifest;
mod redis;

use std::collections::BTreeSet;

use ha_lab_engine::scenario::products::Product;
use ha_lab_systems::sort;

use self::images::Program;
pub(crate) use self::images::variable_for;
use crate::inventory::{Remarks, configurations};
use crate::limits::{MAX_CONFIGURATIONS, MAX_FOLDER_BYTES};
use crate::report::{Choice, Note, Place, ScopeNote};
use crate::source::Source;
use crate::template::{self, Variables};
use crate::{Defect, DefectKind, ImportError, Problem, paths};

/// A service of a Compose file, or a container of a Kubernetes workload.
#[derive(Clone, Default)]
struct Container {
    name: String,
    /// The file that defines it.
    manifest: String,
    platform: Platform,
    image: String,
    /// The number of copies and the line that shows it, unless it is unknown.
    replicas: Option<(usize, Place)>,
    command: Source,
    /// The environment. Of two variables with one name, the later counts.
    variables: Vec<Variable>,
    /// The files that are mounted or built in, each with its path in the container.
    files: Vec<(String, Source)>,
    /// The names of the other files that were read for it.
    inputs: Vec<String>,
    /// The paths at which something is mounted that wasn't given.
    missing: Vec<String>,
    /// The host's ports that lead to a database in it.
    ports: Vec<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Platform {
    /// Compose on one host.
    #[default]
    Compose,
    Swarm,
    Kubernetes,
    /// Zalando's operator, which overwrites changes made with `patronictl`.
    Operator,
}

#[derive(Clone)]
pub(crate) struct Variable {
    pub name: String,
    pub value: String,
    pub place: Place,
    /// Whether the container's files or command refer to it.
    is_filled_in: bool,
}

/// What a reader needs to know about the container that has a configuration.
#[derive(Clone)]
pub(crate) struct Member {
    pub name: String,
    pub service: String,
    pub image: String,
    pub ports: Vec<String>,
    pub platform: Platform,
    /// The line that shows how many copies of the container there are, unless that is unknown.
    pub counted: Option<Place>,
    pub is_sentinel: bool,
    /// Whether the container has a configuration file that wasn't given.
    pub is_partial: bool,
    pub variables: Vec<Variable>,
}

/// What the containers add to an import, apart from their configurations.
#[derive(Clone, Default)]
pub(crate) struct Deployment {
    pub remarks: Remarks,
    /// The files that were read or that a note names, each with a product.
    pub files: Vec<(String, &'static Product)>,
    /// The name of every Compose service, and the names of its copies. A load balancer gets an address for each copy.
    pub services: Vec<(String, Vec<String>)>,
}

impl Deployment {
    /// Whether a text must not be read as a configuration of its own.
    pub fn accounts_for(&self, text: &Source) -> bool {
        self.files.iter().any(|(name, _)| *name == text.name)
    }

    fn note(&mut self, note: fn(Vec<String>) -> ScopeNote, mut names: Vec<String>) {
        sort::by(&mut names, Ord::cmp);
        names.dedup();
        self.remarks.notes.extend((!names.is_empty()).then(|| Note::Scope(note(names))));
    }
}

pub(crate) fn is_manifest(source: &Source) -> bool {
    compose::is_compose(source) || kubernetes::is_kubernetes(source)
}

/// Returns a configuration for each copy of each container that runs a known product.
pub(crate) fn read(files: &[Source], pick: &[String]) -> Result<(Vec<Source>, Deployment), ImportError> {
    let (mut containers, mut deployment) = (Containers::default(), Deployment::default());
    for file in files.iter().filter(|file| compose::is_compose(file)) {
        compose::read(file, files, &mut containers)?;
    }
    kubernetes::read(files, &mut containers)?;
    let mut all: Vec<(Option<Program>, Container)> = Vec::new();
    for container in containers.list {
        let mut programs = Program::of(&container);
        // A sidecar often uses the image of the pod's main container.
        programs.retain(|program| {
            !all.iter().any(|(own, other)| {
                *own == Some(*program) && other.name == container.name && other.manifest == container.manifest
            })
        });
        all.extend(programs.iter().map(|program| (Some(*program), container.clone())));
        all.extend(programs.is_empty().then_some((None, container)));
    }
    let Some(product) = all.iter().find_map(|(program, _)| program.map(Program::product)) else {
        return Ok(Default::default());
    };
    for (program, container) in &all {
        let names =
            container.files.iter().map(|(_, file)| &file.name).chain(&container.inputs).chain([&container.manifest]);
        deployment.files.extend(names.filter_map(|name| Some((name.clone(), program.as_ref()?.product()))));
    }
    deployment.remarks.choices.extend(choose_manifest(&mut all, product, pick));
    // Redis without a Sentinel is a cache beside the system, or a Redis Cluster.
    let has_sentinel = all.iter().any(|(program, _)| *program == Some(Program::Sentinel));
    let (mut known, mut others) = (Vec::new(), Vec::new());
    for (program, container) in all {
        if matches!(container.platform, Platform::Compose | Platform::Swarm) {
            deployment.services.push((container.name.clone(), container.copies()));
        }
        match program.filter(|program| *program != Program::Redis || has_sentinel) {
            Some(program) => known.push((program, container)),
            None => others.push(container.name),
        }
    }
    others.retain(|name| known.iter().all(|(_, container)| container.name != *name));
    deployment.note(ScopeNote::OtherServices, others);
    adopt_loose_files(&mut known, files, &mut deployment);
    let sources = sources(&known, &mut deployment);
    deployment.remarks.defects.extend(one_host(&known));
    if sources.is_empty() {
        deployment.files.clear();
    }
    Ok((sources, deployment))
}

/// The containers of all files, within the limits. Many containers may mount the same large file.
#[derive(Default)]
struct Containers {
    list: Vec<Container>,
    copies: usize,
    bytes: usize,
}

impl Containers {
    fn add(&mut self, mut container: Container) -> Result<(), ImportError> {
        let copies = container.replicas.as_ref().map_or(1, |(count, _)| *count);
        self.copies = self.copies.saturating_add(copies);
        if self.copies > MAX_CONFIGURATIONS {
            return Err(Problem::TooManyConfigurations.into());
        }
        // An image's entrypoint commonly fills the variables into its files, with envsubst or sed.
        let values: Variables =
            sort::into_tree(container.variables.iter().map(|each| (each.name.clone(), each.value.clone())));
        let constants: Variables =
            sort::into_tree(container.scripts().flat_map(|script| script.text.lines().filter_map(constant)));
        for text in container.files.iter_mut().map(|(_, file)| file).chain([&mut container.command]) {
            let used: BTreeSet<&str> = sort::into_tree(
                text.text
                    .split(|ch: char| !ch.is_alphanumeric() && ch != '_' && ch != '$' && ch != '{')
                    .flat_map(|word| word.split('$').skip(1))
                    .map(|name| name.trim_start_matches('{')),
            );
            for variable in &mut container.variables {
                variable.is_filled_in |= used.contains(variable.name.as_str());
            }
            *text = text.map(|line| {
                let filled = if self.bytes > MAX_FOLDER_BYTES {
                    String::new()
                } else {
                    template::fill(line, &[&values, &constants])
                };
                self.bytes += copies.max(1) * filled.len();
                filled
            });
        }
        if self.bytes > MAX_FOLDER_BYTES {
            return Err(Problem::TooLarge(container.manifest).into());
        }
        self.list.extend((copies > 0).then_some(container));
        Ok(())
    }
}

/// Returns the variable to which a script's line gives a number, as `QUORUM=2` and `: ${QUORUM:=2}` do outside any block.
fn constant(line: &str) -> Option<(String, String)> {
    let (name, value) = line.trim_start_matches(": ${").split_once('=')?;
    let value: u64 = value.trim_matches(['"', '}']).parse().ok()?;
    Some((name.trim_end_matches(':').to_owned(), value.to_string()))
}

impl Container {
    fn scripts(&self) -> impl Iterator<Item = &Source> {
        self.files
            .iter()
            .filter(|(path, file)| paths::extension(path) == "sh" || file.text.starts_with("#!"))
            .map(|(_, file)| file)
    }

    fn variable(&self, name: &str) -> Option<&Variable> {
        self.variables.iter().rfind(|variable| variable.name == name)
    }

    /// Adds a file, once.
    fn mount(&mut self, path: &str, file: &Source) {
        // The folder with the Compose file may be mounted too.
        let is_known = |(_, known): &(String, Source)| known.name == file.name && known.text == file.text;
        if !is_manifest(file) && !self.files.iter().any(is_known) {
            self.files.push((path.to_owned(), file.clone()));
        }
    }

    /// Adds the files that were found at the path `from`, which is a file or a folder.
    fn mount_all(&mut self, from: &str, to: &str, files: &[&Source]) {
        self.missing.extend(files.is_empty().then(|| to.to_owned()));
        for file in files {
            let name = paths::base_name(&file.name);
            let is_renamed = name == paths::base_name(from) && !paths::extension(to).is_empty();
            self.mount(if is_renamed { to } else { name }, file);
        }
    }

    /// Adds the value of a variable as a file, if it is a whole configuration.
    fn mount_variable(&mut self, name: &str, value: impl FnOnce() -> Source) {
        if images::PATRONI_CONFIGURATIONS.contains(&name) {
            self.mount(name, &value());
        }
    }

    /// Returns the names of the copies, numbered as the platform does.
    fn copies(&self) -> Vec<String> {
        let first = usize::from(matches!(self.platform, Platform::Compose | Platform::Swarm));
        match self.replicas {
            Some((count, _)) if count > 1 => {
                (first..first + count).map(|number| format!("{}-{number}", self.name)).collect()
            }
            _ => vec![self.name.clone()],
        }
    }

    /// Returns the configurations among the files and in the command. Those that the command names take precedence.
    fn configurations(&self, is_wanted: impl Fn(&Source) -> bool) -> Vec<Source> {
        let found = |file: &Source| configurations(file).into_iter().filter(&is_wanted).collect::<Vec<_>>();
        let named = self.files.iter().filter(|(path, _)| self.command.text.contains(paths::base_name(path)));
        let written = crate::transcript::here_documents(&self.command);
        let named: Vec<Source> = named.map(|(_, file)| file).chain(&written).flat_map(found).collect();
        if named.is_empty() { self.files.iter().flat_map(|(_, file)| found(file)).collect() } else { named }
    }
}

/// Keeps one of several Compose files that are variants of one system. Files that each describe one host all stay.
fn choose_manifest(
    all: &mut Vec<(Option<Program>, Container)>,
    product: &'static Product,
    pick: &[String],
) -> Option<Choice> {
    let group = |container: &Container| match container.platform {
        Platform::Compose | Platform::Swarm | Platform::Operator => container.manifest.clone(),
        Platform::Kubernetes => "kubernetes".to_owned(),
    };
    let known: Vec<_> =
        all.iter().filter_map(|(program, each)| Some(((*program)?, group(each), each.copies().len()))).collect();
    let count = |program, name: &str| -> usize {
        known.iter().filter(|each| each.0 == program && each.1 == name).map(|each| each.2).sum()
    };
    let has_variants = |program| {
        known.iter().any(|(_, name, _)| {
            count(program, name) > 1 && known.iter().any(|other| other.0 == program && other.1 != *name)
        })
    };
    let mut names: Vec<String> = known.iter().filter(|each| has_variants(each.0)).map(|each| each.1.clone()).collect();
    names.dedup();
    let lacks_failover = |name: &str| known.iter().all(|each| each.1 != name || each.0 == Program::Redis);
    let default = (0..names.len())
        .min_by_key(|at| (lacks_failover(&names[*at]), names[*at] == "kubernetes", names[*at].len()))?;
    let chosen = names
        .iter()
        .position(|name| pick.iter().any(|picked| picked == name || picked == paths::base_name(name)))
        .unwrap_or(default);
    all.retain(|(_, container)| group(container) == names[chosen] || !names.contains(&group(container)));
    Some(Choice { product, names, chosen })
}

/// Gives a configuration that nothing mounts to the containers that lack one, and notes those that remain unused.
fn adopt_loose_files(known: &mut [(Program, Container)], files: &[Source], deployment: &mut Deployment) {
    let mut unused = Vec::new();
    let loose: Vec<&Source> = files.iter().filter(|file| !deployment.accounts_for(file)).collect();
    let loose: Vec<Source> = loose.into_iter().flat_map(configurations).take(MAX_CONFIGURATIONS).collect();
    for (index, file) in loose.iter().enumerate() {
        // keepalived would have to run beside the load balancers, so a file that their containers lack is another deployment's.
        let is_covered = |program: &Program| {
            known
                .iter()
                .any(|(own, _)| own == program || *program == Program::Keepalived && own.product().is_load_balancer())
        };
        let Some(program) = Program::of_file(file).filter(is_covered) else { continue };
        // The output of `patronictl show-config` adds to any deployment.
        if program == Program::Patroni && !["bootstrap:", "restapi:"].iter().any(|key| file.text.contains(key)) {
            continue;
        }
        deployment.files.push((file.name.clone(), program.product()));
        let mut lacking: Vec<_> =
            known.iter_mut().filter(|(own, container)| *own == program && own.lacks_file(container)).collect();
        if loose[index..].iter().filter(|other| Program::of_file(other) == Some(program)).count() == lacking.len() {
            lacking.truncate(1);
        }
        if lacking.is_empty() {
            unused.push(file.name.clone());
        } else {
            deployment.remarks.notes.push(Note::Scope(ScopeNote::Adopted(file.name.clone())));
        }
        for (_, container) in lacking {
            container.files.push((file.name.clone(), file.clone()));
        }
    }
    deployment.note(ScopeNote::Unused, unused);
}

fn sources(known: &[(Program, Container)], deployment: &mut Deployment) -> Vec<Source> {
    let (mut sources, mut partial, mut unknown) = (Vec::new(), Vec::new(), Vec::new());
    for (index, (program, container)) in known.iter().enumerate() {
        let (texts, is_partial) = (program.configurations(container), program.lacks_file(container));
        partial.extend(is_partial.then(|| container.name.clone()));
        let skipped = redis::first_conditional(container).filter(|_| *program == Program::Redis);
        deployment.remarks.notes.extend(skipped.map(|place| Note::Scope(ScopeNote::InScriptBlock(place))));
        unknown.extend(images::unknown_variables(container, &texts));
        // Each host's Compose file may use the same name for its service.
        let namesakes = |among: &[(Program, Container)]| {
            among.iter().filter(|(own, other)| own == program && other.name == container.name).count()
        };
        let suffix = if namesakes(known) > 1 { format!("-{}", namesakes(&known[..=index])) } else { String::new() };
        for name in container.copies() {
            let member = Member {
                name: name + &suffix,
                service: container.name.clone(),
                image: container.image.clone(),
                ports: container.ports.clone(),
                platform: container.platform,
                counted: container.replicas.clone().map(|(_, place)| place),
                is_sentinel: *program == Program::Sentinel,
                is_partial,
                variables: container.variables.clone(),
            };
            for mut source in texts.iter().cloned() {
                (source.product, source.member) = (Some(program.product()), Some(member.clone()));
                sources.push(source);
            }
        }
    }
    deployment.note(ScopeNote::NoConfiguration, partial);
    deployment.note(ScopeNote::UnknownVariables, unknown);
    sources
}

/// Returns the defect of redundant containers that are all in one Compose file.
fn one_host(known: &[(Program, Container)]) -> Option<Defect> {
    let copies = |program: &Program| -> usize {
        known.iter().filter(|(own, _)| own == program).map(|(_, each)| each.copies().len()).sum()
    };
    let (program, first) = known.iter().find(|(program, _)| copies(program) > 1)?;
    let is_together = known
        .iter()
        .filter(|(own, _)| own == program)
        .all(|(_, each)| each.platform == Platform::Compose && each.manifest == first.manifest);
    let (_, place) = first.replicas.clone().filter(|_| is_together)?;
    Some(Defect::new(DefectKind::OneComposeHost, program.product(), place))
}
