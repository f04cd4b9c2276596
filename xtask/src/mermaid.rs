//! Parses the Mermaid code of `halab figure` with the real package.

use anyhow::{Result, ensure};

use crate::cmd::{Run as _, cmd, program};
use crate::{e2e, files, paths, tools};

const FOLDER: &str = "tests/mermaid";

/// Checks each subject of each built-in scenario in both languages, and a scenario whose names are full of syntax.
pub fn check() -> Result<()> {
    let (halab, out) = (e2e::halab()?, paths::output("mermaid"));
    files::recreate(&out)?;
    let (list, signs) = (program(&halab).args(["list", "--json"]).read()?, format!("{FOLDER}/signs.yaml"));
    let names = list.lines().filter_map(|line| line.trim().strip_prefix("\"name\": \"")?.split('"').next());
    for (index, scenario) in names.chain([signs.as_str()]).enumerate() {
        for subject in ["x", "failover", "split-brain"] {
            for lang in ["en", "zh"] {
                let mut figure = program(&halab);
                figure.args(["figure", scenario, "--what", "sequence", "--subject", subject, "--lang", lang, "-o"]);
                let status = figure.arg(out.join(format!("{index}-{subject}-{lang}.mmd"))).output()?.status;
                // 2 means that the run has no such subject.
                ensure!(matches!(status.code(), Some(0 | 2)), "the figure of {scenario} failed: {status}");
                if !status.success() {
                    break;
                }
            }
        }
    }
    files::copy(format!("{FOLDER}/parse.mjs"), out.join("parse.mjs"))?;
    cmd("ln -s").arg(tools::npm_project(&["mermaid"])?.join("node_modules")).arg(&out).run()?;
    cmd("node parse.mjs").current_dir(out).run()
}
