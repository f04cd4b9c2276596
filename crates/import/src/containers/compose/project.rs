//! Loads a Compose project: its files, their overrides, and what they `include` and `extend`.

use std::rc::Rc;

use ha_lab_typed::yaml::Node;

use super::Environment;
use crate::limits::{MAX_CONFIGURATIONS, MAX_DEPTH, MAX_EXPANDED_BYTES, MAX_INCLUDES};
use crate::manifest::{Manifest, at, items};
use crate::report::Place;
use crate::source::Source;
use crate::{ImportError, Limit, Problem, paths};

/// The tags that remove or replace an earlier file's value. They are moved into the key, since the YAML tree has no tags.
pub(super) const RESET: &str = "!reset";
pub(super) const OVERRIDE: &str = "!override";

/// A file of a project, and the folder that its paths start from.
#[derive(Clone)]
pub(super) struct Layer {
    pub manifest: Rc<Manifest>,
    pub environment: Rc<Environment>,
    pub folder: String,
}

/// A service, with each definition that goes into it. A later one takes precedence.
pub(super) struct Service {
    pub name: String,
    pub place: Place,
    /// Each file, and the service's name there.
    definitions: Vec<(Layer, String)>,
}

pub(super) struct Project<'a> {
    pub files: &'a [Source],
    pub services: Vec<Service>,
    pub layers: Vec<Layer>,
    /// The names of the files that were read.
    pub inputs: Vec<String>,
    pub unresolved: Vec<(String, Place)>,
    /// The number of includes around the file that is being read.
    depth: usize,
}

impl Layer {
    fn services(&self) -> &Node {
        let root = self.manifest.root();
        root.get("services").unwrap_or(root)
    }

    fn path(&self, node: &Node) -> String {
        format!("{}{}", self.folder, self.manifest.text(node))
    }
}

impl Service {
    /// Returns the values that the definitions have at a path, since the last one that resets or overrides it.
    pub fn values(&self, path: &str) -> Vec<(&Layer, &Node)> {
        let mut values = Vec::new();
        for (layer, name) in &self.definitions {
            let node = path.split('.').fold(layer.services().get(name), |node, key| {
                let [reset, replaced] = [RESET, OVERRIDE].map(|tag| node?.get(&format!("{key}{tag}")));
                if reset.or(replaced).is_some() {
                    values.clear();
                }
                replaced.or(node?.get(key))
            });
            values.extend(node.map(|node| (layer, node)));
        }
        values
    }

    /// Returns the scalar that is in effect at a path.
    pub fn text(&self, path: &str) -> Option<String> {
        self.values(path).pop().filter(|(_, node)| node.text().is_some()).map(|(layer, node)| layer.manifest.text(node))
    }

    /// Returns the items of all lists at a path.
    pub fn items(&self, path: &str) -> Vec<(&Layer, &Node)> {
        let lists = self.values(path).into_iter();
        lists.flat_map(|(layer, list)| items(list, "").iter().map(move |item| (layer, item))).collect()
    }
}

impl<'a> Project<'a> {
    /// Loads the files as `docker compose -f FIRST -f SECOND` does.
    pub fn load(stack: &[&Source], files: &'a [Source]) -> Result<Self, ImportError> {
        let mut project = Self {
            files,
            services: Vec::new(),
            layers: Vec::new(),
            inputs: Vec::new(),
            unresolved: Vec::new(),
            depth: 0,
        };
        let folder = paths::folder(&stack[0].name);
        let dotenv = paths::file(files, &format!("{folder}.env"));
        project.add(stack, folder, &Environment::default(), dotenv.as_slice())?;
        Ok(project)
    }

    fn add(
        &mut self,
        stack: &[&Source],
        folder: &str,
        outer: &Environment,
        dotenv: &[&Source],
    ) -> Result<(), ImportError> {
        let environment = Rc::new(outer.with(dotenv));
        self.inputs.extend(dotenv.iter().map(|file| file.name.clone()));
        for file in stack {
            let layer = self.parse(file, folder, &environment)?;
            for include in items(layer.manifest.root(), "include") {
                self.include(&layer, include)?;
            }
            let services = layer.services().entries().unwrap_or_default().iter();
            for entry in services.filter(|entry| entry.value.entries().is_some() && !entry.key.starts_with("x-")) {
                let name = entry.key.trim_end_matches(OVERRIDE).trim_end_matches(RESET);
                self.services.retain(|service| service.name != name || name == entry.key);
                if entry.key.ends_with(RESET) {
                    continue;
                }
                let mut definitions = self.definitions(layer.clone(), entry.key.clone())?;
                match self.services.iter_mut().find(|service| service.name == name) {
                    Some(service) => service.definitions.append(&mut definitions),
                    None => {
                        self.services.push(Service { name: name.into(), place: file.place(entry.line), definitions });
                    }
                }
                if self.services.len() > MAX_CONFIGURATIONS {
                    return Err(Problem::TooManyConfigurations.into());
                }
            }
        }
        Ok(())
    }

    fn parse(&mut self, file: &Source, folder: &str, environment: &Rc<Environment>) -> Result<Layer, ImportError> {
        if self.layers.len() > MAX_INCLUDES {
            return Err(Problem::Limit(Limit::Includes).at(file.place(1)));
        }
        if self.layers.iter().map(|layer| layer.manifest.source.text.len()).sum::<usize>() > MAX_EXPANDED_BYTES {
            return Err(Problem::ExpandsTooFar(file.name.clone()).into());
        }
        self.inputs.push(file.name.clone());
        let source = file.map(|line| {
            [RESET, OVERRIDE]
                .iter()
                .fold(line.to_owned(), |line, tag| line.replace(&format!(": {tag}"), &format!("{tag}:")))
        });
        let manifest = Rc::new(Manifest::parse(source, Some(Rc::clone(environment)))?);
        let layer = Layer { manifest, environment: Rc::clone(environment), folder: folder.to_owned() };
        self.layers.push(layer.clone());
        Ok(layer)
    }

    /// Returns the file at the path in a node, and records the path if there is none.
    fn referenced(&mut self, layer: &Layer, node: &Node) -> Option<&'a Source> {
        let file = paths::file(self.files, &layer.path(node));
        self.unresolved.extend(file.is_none().then(|| (layer.manifest.text(node), layer.manifest.place(node))));
        file
    }

    fn include(&mut self, layer: &Layer, include: &Node) -> Result<(), ImportError> {
        let mut all = |list: &[Node]| list.iter().filter_map(|path| self.referenced(layer, path)).collect::<Vec<_>>();
        let (stack, mut dotenv) =
            (all(items(include.get("path").unwrap_or(include), "")), all(items(include, "env_file")));
        let Some(first) = stack.first() else { return Ok(()) };
        let own = include.get("project_directory").map(|folder| layer.path(folder) + "/");
        let folder = own.as_deref().unwrap_or(paths::folder(&first.name));
        if include.get("env_file").is_none() {
            dotenv.extend(paths::file(self.files, &format!("{folder}.env")));
        }
        // This also ends a cycle of includes.
        if self.depth == MAX_DEPTH {
            return Err(Problem::TooDeep.at(layer.manifest.place(include)));
        }
        self.depth += 1;
        self.add(&stack, folder, &layer.environment, &dotenv)?;
        self.depth -= 1;
        Ok(())
    }

    /// Returns a service's definition, after those that it extends.
    fn definitions(&mut self, layer: Layer, name: String) -> Result<Vec<(Layer, String)>, ImportError> {
        let mut chain = vec![(layer, name)];
        loop {
            let (layer, name) = chain[0].clone();
            let Some(extends) = layer.services().get(&name).and_then(|service| service.get("extends")) else {
                return Ok(chain);
            };
            if chain.len() > MAX_DEPTH {
                return Err(Problem::TooDeep.at(layer.manifest.place(extends)));
            }
            let base = layer.manifest.text(at(extends, "service").unwrap_or(extends));
            let owner = match extends.get("file").map(|path| self.referenced(&layer, path)) {
                None => layer.clone(),
                Some(None) => return Ok(chain),
                Some(Some(file)) => {
                    let is_loaded = |known: &&Layer| {
                        known.manifest.source.name == file.name && Rc::ptr_eq(&known.environment, &layer.environment)
                    };
                    match self.layers.iter().find(is_loaded) {
                        Some(known) => known.clone(),
                        None => self.parse(file, paths::folder(&file.name), &layer.environment)?,
                    }
                }
            };
            if owner.services().get(&base).is_none() {
                self.unresolved.push((base.clone(), layer.manifest.place(extends)));
            }
            chain.insert(0, (owner, base));
        }
    }
}
