//! Offers the apps in Kubernetes manifests beside what is imported by default, and suggests the one that users reach.

use crate::deployment::{self, App, Exposure};
use crate::{Choice, File, Import, ImportError, Options, import, read_readable};

/// The prefix that tells a product from a Deployment of the same name.
pub(crate) const PRODUCT: &str = "product/";

/// Like [`import`], but takes the app that users reach, unless something else is picked.
pub fn import_reached_app(files: &[File], options: &Options) -> Result<Import, ImportError> {
    // The other answers may be about the app, and not apply to the default.
    let only_picks = Options {
        pick: options.pick.iter().filter(|name| !is_container(name)).cloned().collect(),
        ..Options::default()
    };
    let default = import(files, &only_picks);
    let mut options = options.clone();
    options.pick.extend(default.as_ref().ok().and_then(|default| default.reached_app.clone()));
    if options == only_picks { default } else { import(files, &options) }
}

fn is_container(name: &str) -> bool {
    name.starts_with("container/")
}

pub(crate) fn offer(imported: &mut Import, files: &[File]) {
    let (mut apps, is_picked) = (deployment::apps(files), !imported.options.pick.is_empty());
    let best = |apps: &[App], own| {
        apps.iter()
            .filter(|app| app.rank() < own && !is_picked)
            .min_by_key(|app| app.rank())
            .map(|app| app.name.clone())
    };
    if let Some(workload) = &imported.workload {
        imported.reached_app =
            apps.iter().find(|app| app.name == workload.name).and_then(|own| best(&apps, own.rank()));
        let Some(system) = is_picked.then(|| read_readable(files, &Options::default()).ok()).flatten() else { return };
        let chosen = apps.iter().position(|app| app.name == workload.name).unwrap_or_default() + 1;
        imported.choices.retain(|choice| is_container(&choice.names[0]));
        imported.choices.insert(0, choice(&system, apps, chosen));
    } else {
        let is_part = |name: &String| {
            imported.parts.iter().any(|part| part.nodes.hosts.contains(name) || part.others.hosts.contains(name))
        };
        apps.retain(|app| app.exposure != Exposure::Infrastructure && !is_part(&app.name));
        imported.reached_app = best(&apps, (Exposure::Service, false));
        if !apps.is_empty() {
            imported.choices.push(choice(imported, apps, 0));
        }
    }
}

/// Returns the choice between a product's system and the apps.
fn choice(system: &Import, apps: Vec<App>, chosen: usize) -> Choice {
    let names = std::iter::once(format!("{PRODUCT}{}", system.nodes.product.name))
        .chain(apps.into_iter().map(|app| app.name))
        .collect();
    Choice { product: deployment::product(), names, chosen }
}
