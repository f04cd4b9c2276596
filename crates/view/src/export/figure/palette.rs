//! The page's colors, read from its style sheet so that figures match the page.

use std::collections::BTreeMap;

use ha_lab_systems::sort;

/// Colours by the names of their custom properties, such as `--ink`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Palette(BTreeMap<String, String>);

/// The properties that figures use.
const NAMES: &[&str] = &[
    "--bg",
    "--surface",
    "--sunken",
    "--ink",
    "--muted",
    "--line",
    "--edge",
    "--wire",
    "--accent",
    "--on-accent",
    "--accent-soft",
    "--accent-line",
    "--up",
    "--up-soft",
    "--warn",
    "--warn-soft",
    "--warn-line",
    "--down",
    "--down-soft",
    "--down-line",
    "--cold",
    "--cold-soft",
    "--heartbeat",
    "--repl",
    "--repl-soft",
    "--vote",
    "--vote-soft",
    "--req",
    "--p0",
    "--p1",
    "--p2",
    "--p3",
    "--p4",
    "--p5",
    "--p6",
    "--on-phase",
];

impl Palette {
    /// Builds a palette by calling `colour` with each property name.
    pub fn read(colour: impl Fn(&str) -> String) -> Self {
        Self(sort::into_tree(NAMES.iter().map(|name| ((*name).to_owned(), colour(name)))))
    }

    /// Parses the `:root` block of a style sheet. If `dark` is set, `[data-theme="dark"]` overrides it.
    pub fn of(styles: &str, dark: bool) -> Self {
        let mut all = BTreeMap::new();
        let themes = [":root", "[data-theme=\"dark\"]"];
        for theme in themes.into_iter().take(1 + usize::from(dark)) {
            let block = styles.split_once(theme).and_then(|(_, rest)| rest.split_once('{')?.1.split_once('}'));
            for property in block.map_or("", |(block, _)| block).split(';') {
                if let Some((name, value)) = property.split_once(':') {
                    all.insert(name.trim().to_owned(), value.trim().to_owned());
                }
            }
        }
        Self(all)
    }

    /// Returns a color, or black if the property is unknown.
    pub fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("#000", String::as_str)
    }
}
