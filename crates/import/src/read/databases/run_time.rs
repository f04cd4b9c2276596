//! Reads the settings that a script changes in running servers, with `redis-cli` or `patronictl`.
//!
//! They are unconfirmed, because the files don't show whether the command reaches every server.

use super::syntax;
use crate::inventory::Inventory;
use crate::part::Part;
use crate::paths::base_name;
use crate::{Doubt, Unconfirmed};

/// The most commands that are read.
const MAX_COMMANDS: usize = 100;

/// Whether a text has a command that changes a running server's settings or its role.
pub(crate) fn changes_settings(text: &str) -> bool {
    text.lines().filter(|line| line.contains("redis-cli") || line.contains("patronictl")).any(|line| {
        let line = line.to_lowercase();
        ["sentinel set ", "config set ", " replicaof ", " slaveof ", "edit-config"]
            .iter()
            .any(|word| line.contains(word))
    })
}

pub(crate) fn read(part: &mut Part, inventory: &Inventory) {
    let master = part.choice.as_ref().map(|choice| choice.names[choice.chosen].clone());
    for script in inventory.texts.iter().filter(|text| changes_settings(&text.text)) {
        // A folder's other scripts are often tests or experiments.
        let is_simulated = !script.is_in_folder || inventory.product_of(&script.name).is_some();
        let lines = script.lines().filter(|(_, text)| changes_settings(text)).take(MAX_COMMANDS);
        for (line, command) in lines.flat_map(|(line, text)| text.split([';', '&', '|']).map(move |each| (line, each)))
        {
            let place = script.place(line).doubted(Some(Doubt::RunTime));
            for (name, value) in settings(&syntax::words(command), &part.product.name, master.as_deref()) {
                let Some(setting) = part.product.setting(&name) else { continue };
                part.scripts.push(script.name.clone());
                if is_simulated {
                    part.given.retain(|given| given.name != setting.name);
                    part.set(&setting.name, &value, place.clone());
                } else {
                    let (product, place, doubt) = (part.product, place.clone(), Doubt::RunTime);
                    let setting = setting.name.clone();
                    part.unconfirmed.push(Unconfirmed { product, setting, value: None, is_simulated, place, doubt });
                }
            }
        }
    }
}

/// Returns the names and values that a command sets.
fn settings(words: &[String], product: &str, master: Option<&str>) -> Vec<(String, String)> {
    let has = |program: &str| words.iter().any(|word| base_name(word) == program);
    if product == "patroni" && has("patronictl") && has("edit-config") {
        let values = words.windows(2).filter(|pair| ["-s", "--set"].contains(&pair[0].as_str())).map(|pair| &*pair[1]);
        let values = values.chain(words.iter().filter_map(|word| word.strip_prefix("--set=")));
        return values
            .filter_map(|pair| pair.split_once('='))
            .map(|(name, value)| (name.into(), value.into()))
            .collect();
    }
    let set = words.iter().position(|word| word.eq_ignore_ascii_case("set"));
    let Some(at) = set.filter(|at| *at > 0 && product == "redis-sentinel" && has("redis-cli")) else {
        return Vec::new();
    };
    let pairs = match (words[at - 1].to_lowercase().as_str(), &words[at + 1..]) {
        ("config", pairs) => pairs,
        ("sentinel", [name, pairs @ ..]) if master.is_none_or(|master| master == name || name.contains('$')) => pairs,
        _ => &[],
    };
    // The words of `save` have lost their quotes, so its value can't be told from the next name.
    let pairs = pairs
        .as_chunks()
        .0
        .iter()
        .map(|[name, value]| (name.to_lowercase().replace("slave", "replica"), value.clone()));
    let save =
        words.get(at + 1).filter(|name| name.eq_ignore_ascii_case("save")).map(|_| match words[at + 2..].join(" ") {
            points if points.is_empty() => vec![("save".into(), "\"\"".into())],
            points => vec![("save".into(), points)],
        });
    save.unwrap_or_else(|| pairs.collect())
}
