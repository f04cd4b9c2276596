//! Imports a configuration file that is given in place of a scenario.

use ha_lab_engine::scenario::to_yaml;
use ha_lab_import::{File, Import, ImportError, Options, import, is_configuration};
use ha_lab_text::results::import as i18n;
use ha_lab_view::results::import::{choices, notes};

use crate::error::Error;
use crate::language::{lang, tr};

/// Imports files, with an error in the user's language.
pub fn read(files: &[File], options: &Options) -> Result<Import, Error> {
    import(files, options).map_err(|error| refusal(&error))
}

/// Names the app that users seem to reach, if something else was imported.
pub fn suggest_app(imported: &Import) {
    if let Some(app) = &imported.reached_app {
        eprintln!(
            "{}\n",
            tr!(
                "Use --pick {app} to import the app that your users seem to reach.",
                "用户访问的应用可能是 {app}，可用 --pick {app} 导入。"
            )
        );
    }
}

pub fn refusal(error: &ImportError) -> Error {
    Error::Import(i18n::error(lang(), error))
}

/// Returns the scenario in YAML if the text is a configuration file, and otherwise the text itself.
pub fn as_scenario(text: String, name: &str) -> Result<String, Error> {
    if !is_configuration(&text) {
        return Ok(text);
    }
    let imported = read(&[File::new(name, text)], &Options::default())?;
    let message = tr!(
        "{name} was read as {} configuration. 'halab import' lists what was used and assumed.",
        "{name} 已按 {} 的配置读取。halab import 会列出采用和假定的参数。",
        imported.scenario.title.en
    );
    for line in [message].into_iter().chain(choices(lang(), &imported)).chain(notes(lang(), &imported)) {
        eprintln!("halab: {line}");
    }
    Ok(to_yaml(&imported.scenario))
}
