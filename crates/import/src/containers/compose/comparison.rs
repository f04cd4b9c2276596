//! Compares generated projects with `docker compose config`. `HALAB_COMPOSE` is the program.

use std::collections::BTreeMap;
use std::process::Command;
use std::{env, fs, process};

use ha_lab_sim::{Domain, Rng};
use serde_json::{Value, json};

use crate::containers::Listing;
use crate::source::Source;

const PROJECTS: u64 = 300;
const NAMES: [&str; 4] = ["A", "B", "C", "D"];
/// Every folder has these files, each with its own path as its content.
const FOLDERS: [&str; 3] = ["", "lib/", "sub/"];
const MOUNTED: [&str; 2] = ["one.conf", "two.conf"];

struct Generator(Rng);

impl Generator {
    fn below(&mut self, count: usize) -> usize {
        self.0.below(count as u64) as usize
    }

    fn pick<'a>(&mut self, options: &[&'a str]) -> &'a str {
        options[self.below(options.len())]
    }

    /// Returns the text one time in `odds`.
    fn maybe(&mut self, odds: usize, text: impl FnOnce(&mut Self) -> String) -> String {
        if self.below(odds) == 0 { text(self) } else { String::new() }
    }

    /// Returns a value with variables. Only `SET` is sure to exist, because the lab keeps an unset variable as unknown.
    fn value(&mut self, depth: usize) -> String {
        let (name, operator) = (self.pick(&NAMES), self.pick(&[":-", "-", ":+", "+"]));
        match self.below(if depth == 0 { 2 } else { 6 }) {
            0 => self.below(1_000).to_string(),
            1 => self.pick(&["${SET}", "${SET:?needed}", "${SET?needed}", "$SET.x"]).into(),
            2 => self.value(depth - 1) + &self.value(depth - 1),
            _ => format!("${{{name}{operator}{}}}", self.value(depth - 1)),
        }
    }

    fn env_file(&mut self) -> String {
        let mut lines = vec![format!("# A comment.\nSET=s{}", self.below(100))];
        for _ in 0..self.below(5) {
            let (name, value) = (self.pick(&NAMES), self.value(1));
            let form = self.pick(&[
                "N=V",
                "export N=V",
                "N=\"V\"",
                "N='V'",
                "N=V # why",
                "N = V",
                "N: V",
                "N=",
                "N=\"V # x\" # y",
            ]);
            lines.push(form.replace('N', name).replace('V', &value));
        }
        lines.join("\n") + "\n"
    }

    fn environment(&mut self, tag: &str) -> String {
        let (is_list, first) = (self.below(2) == 0, self.below(3));
        let entries = NAMES[first..first + 2].iter().map(|name| match (is_list, self.value(2)) {
            (true, value) => format!("      - {name}={value}\n"),
            (false, value) => format!("      {name}: \"{value}\"\n"),
        });
        format!("    environment:{tag}\n{}", entries.collect::<Vec<_>>().concat())
    }

    /// Returns the keys of a service. Only an override can have tags.
    fn keys(&mut self, is_override: bool) -> String {
        let tags: &[&str] = if is_override { &["", "", " !override", " !reset"] } else { &[""] };
        let [environment, volumes] = [self.pick(tags), self.pick(tags)];
        [
            format!("    stop_signal: SIGTERM\n{}", self.maybe(2, |own| own.environment(environment))),
            self.maybe(3, |own| format!("    deploy:\n      replicas: ${{NONE:-{}}}\n", 1 + own.below(4))),
            self.maybe(3, |own| format!("    env_file: {}\n", own.pick(&["a.env", "[a.env, b.env]", "[b.env]"]))),
            self.maybe(3, |own| format!("    command: [run, \"x{}\"]\n", own.value(1))),
            self.maybe(3, |own| {
                format!("    volumes:{volumes}\n      - ./{}:/etc/{}:ro\n", own.pick(&MOUNTED), own.pick(&MOUNTED))
            }),
        ]
        .concat()
    }

    fn service(&mut self, name: &str, bases: &[&str]) -> String {
        let base = self.pick(bases);
        let start = if base.is_empty() { format!("image: i{}", self.below(9)) } else { format!("extends: {base}") };
        let profile = self.maybe(5, |own| format!("    profiles: [{}]\n", own.pick(&["p", "q", "p, q"])));
        format!("  {name}:\n    {start}\n{profile}{}", self.keys(false))
    }

    fn project(&mut self) -> Vec<(String, String)> {
        let mut files = Vec::new();
        for folder in FOLDERS {
            files.extend([".env", "a.env", "b.env"].map(|name| (format!("{folder}{name}"), self.env_file())));
            files.extend(MOUNTED.map(|name| (format!("{folder}{name}"), format!("{folder}{name}"))));
        }
        files[0].1 += &self.maybe(2, |own| format!("COMPOSE_PROFILES={}\n", own.pick(&["p", "q", "p,q"])));
        let (plain, shared) = ("", "{file: lib/base.yaml, service: base}");
        let library = self.service("root", &[plain]) + &self.service("base", &[plain, "root"]);
        let main = self.service("x", &[plain, shared]) + &self.service("y", &[plain, shared, "x", "{service: x}"]);
        let include = self.maybe(2, |_| "include: [sub/more.yaml]\n".into());
        let more = self.service("z", &[plain, "{file: ../lib/base.yaml, service: base}"]);
        files.extend(
            [("lib/base.yaml", library), ("sub/more.yaml", more)]
                .map(|(name, text)| (name.into(), format!("services:\n{text}"))),
        );
        files.push(("compose.yaml".into(), format!("{include}services:\n{main}")));
        if self.below(2) == 0 {
            let name = self.pick(&["x", "y"]);
            files.push(("compose.override.yaml".into(), format!("services:\n  {name}:\n{}", self.keys(true))));
        }
        files
    }
}

fn ours(files: &[(String, String)]) -> BTreeMap<String, Value> {
    let sources: Vec<Source> = files.iter().map(|(name, text)| Source::new(name, text)).collect();
    let containers = Listing::of(&sources).containers.into_iter();
    let active = containers.filter(|each| each.manifest == "compose.yaml" && each.profiles.is_empty());
    let described = active.map(|each| {
        let environment: BTreeMap<_, _> = each.variables.iter().map(|own| (&own.name, &own.value)).collect();
        let mounts: BTreeMap<_, _> = each.files.iter().map(|(path, file)| (path, &file.name)).collect();
        // The lab fills the container's own variables into its command too, so only its first word is certain.
        let command = each.command.text.split_whitespace().next();
        (each.name.clone(), json!([each.image, each.copies().len(), environment, mounts, command]))
    });
    described.collect()
}

fn theirs(files: &[(String, String)], program: &str) -> BTreeMap<String, Value> {
    let folder = env::temp_dir().join(format!("halab-compose-{}", process::id()));
    for (name, text) in files {
        fs::create_dir_all(folder.join(name).parent().unwrap()).unwrap();
        fs::write(folder.join(name), text).unwrap();
    }
    let output =
        Command::new(program).args(["config", "--format", "json"]).env_clear().current_dir(&folder).output().unwrap();
    assert!(output.status.success(), "{}\n{files:#?}", String::from_utf8_lossy(&output.stderr));
    let config: Value = serde_json::from_slice(&output.stdout).unwrap();
    let described = config["services"].as_object().into_iter().flatten().map(|(name, service)| {
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        // Compose escapes the dollar signs in its output, and the lab drops the spaces around a value.
        let variables = service["environment"].as_object().into_iter().flatten();
        let environment: BTreeMap<_, _> =
            variables.map(|(name, value)| (name, text(value).trim().replace("$$", "$"))).collect();
        let volumes = service["volumes"].as_array().into_iter().flatten();
        let mounts: BTreeMap<_, _> = volumes
            .map(|volume| (text(&volume["target"]), fs::read_to_string(text(&volume["source"])).unwrap()))
            .collect();
        let replicas = service["deploy"]["replicas"].as_u64().unwrap_or(1);
        (name.clone(), json!([service["image"], replicas, environment, mounts, service["command"][0]]))
    });
    let described = described.collect();
    fs::remove_dir_all(folder).unwrap();
    described
}

#[test]
#[ignore = "needs docker-compose; ./dev prove compose runs it"]
fn prove_only_generated_projects_resolve_as_in_compose() {
    let program = env::var("HALAB_COMPOSE").expect("HALAB_COMPOSE is the path of docker-compose");
    let differs = |seed: &u64| {
        let files = Generator(Rng::keyed(*seed, Domain::Message, 0, 0)).project();
        let (ours, theirs) = (ours(&files), theirs(&files, &program));
        if ours != theirs {
            eprintln!("seed {seed}\n  the lab: {}\n  Compose: {}", json!(ours), json!(theirs));
            if env::var("HALAB_SEED").is_ok_and(|wanted| wanted == seed.to_string()) {
                for (name, text) in &files {
                    eprintln!("--- {name}\n{text}");
                }
            }
        }
        ours != theirs
    };
    assert_eq!((0..PROJECTS).filter(differs).count(), 0, "of {PROJECTS} differ; HALAB_SEED=N prints the files of one");
}
