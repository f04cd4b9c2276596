//! Reads what a Dockerfile puts into an image: its base, files, variables and command.

use super::{Container, Variable};
use crate::paths;
use crate::read::words;
use crate::source::Source;

/// Adds the image that is built in the folder `context`, if its Dockerfile is among the files.
pub(super) fn read(context: &str, name: &str, files: &[Source], container: &mut Container) {
    let find = |name: &str| paths::under(files, &format!("{context}{name}")).pop();
    let Some(file) = find(name).or_else(|| find(&name.to_lowercase())) else { return };
    container.inputs.push(file.name.clone());
    let (mut instruction, mut continues) = (String::new(), false);
    for (line, text) in file.lines() {
        let mut words = words(&text.trim_end().trim_end_matches('\\').replace(['[', ']'], " ").replace("\",", "\" "));
        if words.is_empty() {
            continue;
        }
        if !std::mem::replace(&mut continues, text.trim_end().ends_with('\\')) {
            instruction = words.remove(0).to_uppercase();
        }
        match (instruction.as_str(), words.as_slice()) {
            ("FROM", [image, ..]) => container.image.extend([" ", image]),
            ("ENV", [name, value @ ..]) if !name.contains('=') => {
                container.variables.push(Variable::new(name, &value.join(" "), file.place(line)));
            }
            ("ENV", pairs) => {
                let pairs = pairs.iter().filter_map(|pair| pair.split_once('='));
                container.variables.extend(pairs.map(|(name, value)| Variable::new(name, value, file.place(line))));
            }
            ("COPY" | "ADD", [paths @ .., to]) => {
                for from in paths {
                    container.mount_all(from, to, &paths::under(files, &format!("{context}{from}")));
                }
            }
            ("CMD" | "ENTRYPOINT", _) => container.command.push(&words.join(" "), file.place(line)),
            _ => {}
        }
    }
}
