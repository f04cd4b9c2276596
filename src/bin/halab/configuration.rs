//! Imports configuration files that are given in place of a scenario.

pub mod files;

use ha_lab_engine::scenario::to_yaml;
use ha_lab_import::{File, Import, ImportError, Options, import, is_configuration};
use ha_lab_view::results::import::{choices, other_notes, problems};
use ha_lab_view::text::import as i18n;

use crate::error::Error;
use crate::language::{lang, tr};

/// The first line of an imported scenario that lacks its configuration's problems, in English and Chinese. A comment for each follows.
pub const PROBLEMS_HEADINGS: [&str; 2] = [
    "# The imported configuration has problems. This scenario runs as if they were fixed:",
    "# 导入的配置存在以下问题，本场景按问题已修复来运行：",
];

/// Returns a warning for each problem that the import has listed at the top of a scenario.
pub fn recorded_problems(yaml: &str) -> Vec<String> {
    let mut lines = yaml.trim_start_matches('\u{feff}').lines();
    if !lines.next().is_some_and(|first| PROBLEMS_HEADINGS.contains(&first)) {
        return Vec::new();
    }
    // A file must not be able to send escape sequences to the terminal.
    let problems = lines.map_while(|line| line.strip_prefix("# - ")).map(|text| text.replace(char::is_control, " "));
    let warning = |problem: String| {
        tr!(
            "This scenario runs as if a problem of the imported configuration were fixed: {problem}.",
            "本场景按导入的配置中的这个问题已修复来运行：{problem}。"
        )
    };
    problems.map(warning).collect()
}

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

/// Returns a line for each thing that is broken without any fault.
pub fn marked_problems(imported: &Import) -> Vec<String> {
    problems(lang(), imported).iter().map(|problem| tr!("Problem: {problem}", "配置问题：{problem}")).collect()
}

/// Returns what the user can choose, and the notes other than the problems.
pub fn remarks(imported: &Import) -> Vec<String> {
    [choices(lang(), imported), other_notes(lang(), imported)].concat()
}

pub fn refusal(error: &ImportError) -> Error {
    Error::Import(i18n::error(lang(), error))
}

/// Returns the scenario in YAML if the text is a configuration file, and otherwise the text itself.
pub fn as_scenario(text: String, name: &str) -> Result<String, Error> {
    if !is_configuration(&text) {
        return Ok(text);
    }
    scenario_of(&[File::new(name, text)], name)
}

/// Returns the scenario of the files in YAML. It is refused if a problem prevents recovery, since the scenario would hide that.
pub fn scenario_of(files: &[File], name: &str) -> Result<String, Error> {
    let imported = read(files, &Options::default())?;
    let message = tr!(
        "{name} was read as {} configuration. 'halab import' lists the connections, and what was used and assumed.",
        "{name} 已按 {} 的配置读取。halab import 会列出各个连接，以及采用和假定的参数。",
        imported.scenario.title.en
    );
    for line in [vec![message], marked_problems(&imported), remarks(&imported)].concat() {
        eprintln!("halab: {line}");
    }
    let all = imported.defects.iter().zip(problems(lang(), &imported));
    let problems: Vec<String> =
        all.filter(|(defect, _)| imported.prevents_recovery(defect)).map(|(_, text)| text).collect();
    if problems.is_empty() {
        Ok(to_yaml(&imported.scenario))
    } else {
        Err(Error::Broken { name: name.to_owned(), problems })
    }
}
