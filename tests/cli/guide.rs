//! Runs the code blocks of the manual's guides as a reader would, and checks the labels that they name.
//!
//! Each page gets a folder with the files of the repository that it links to.
//!
//! | block | check |
//! | --- | --- |
//! | `yaml`, `ha-lab`, and YAML inside `md` or `html` | it runs without a warning. A first line `# NAME` saves it |
//! | other `html`, and `js` | it embeds a lab, or sends one a message. It isn't run |
//! | `css` | it gives `<ha-lab>` colours, through custom properties that the element reads |
//! | `sh` | every command succeeds, unless a comment says `exit 1`. With damaged files, it fails |
//! | `text`, `diff` | the commands before it have printed each line |

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::{env, fs};

use ha_lab_test_support::sampling::{on_all_cores, sample_every};
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

/// The guides outside `docs/guide` and `docs/concepts`, which also hold their subject's reference.
const SUBJECTS: [&str; 8] = ["data", "embedding", "importing", "kubernetes", "metrics", "raft", "scripts", "services"];

fn pages() -> Vec<PathBuf> {
    let subjects = SUBJECTS.iter().flat_map(|name| [format!("docs/{name}.md"), format!("docs/{name}.zh-CN.md")]);
    let folders = ["docs/guide", "docs/concepts"].iter().flat_map(|folder| files_below(folder.as_ref()));
    let mut pages: Vec<_> = folders.chain(subjects.map(PathBuf::from)).collect();
    pages.sort();
    pages
}

fn is_chinese(page: &Path) -> bool {
    page.to_string_lossy().contains(".zh-CN")
}

/// The tour of the page, which has labels too, but whose blocks aren't commands.
const TOUR: [&str; 2] = ["docs/using.md", "docs/using.zh-CN.md"];

fn files_below(path: &Path) -> Vec<PathBuf> {
    if path.is_file() {
        return vec![path.to_owned()];
    }
    path.read_dir().unwrap().flat_map(|entry| files_below(&entry.unwrap().path())).collect()
}

fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

/// Returns the language and the text of each fenced block.
fn blocks(markdown: &str) -> Vec<(String, String)> {
    let (mut blocks, mut events) = (Vec::new(), Parser::new(markdown));
    while let Some(event) = events.next() {
        let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) = event else { continue };
        let mut code = String::new();
        while let Some(Event::Text(text)) = events.next() {
            code.push_str(&text);
        }
        blocks.push((info.split(' ').next().unwrap().to_owned(), code));
    }
    blocks
}

fn bash(folder: &Path, arguments: &[&str]) -> Output {
    let bin = Path::new(env!("CARGO_BIN_EXE_halab")).parent().unwrap();
    let path = format!("{}:{}", bin.display(), env::var("PATH").unwrap());
    Command::new("bash").args(arguments).current_dir(folder).env("PATH", path).output().unwrap()
}

/// Checks that each command that reads a file fails if the file is damaged. A reader's shell has no `pipefail`.
fn check_damaged_files(folder: &Path, script: &str) {
    let damaged = folder.join("damaged");
    fs::create_dir_all(&damaged).unwrap();
    for command in script.replace("&&\n", "&& ").lines() {
        let inputs = command.split(' ').take_while(|word| ![">", "-o"].contains(word));
        let files: Vec<_> = inputs.filter(|word| folder.join(word).is_file()).collect();
        for file in &files {
            fs::write(damaged.join(file), "{ damaged: [\n").unwrap();
        }
        assert!(files.is_empty() || !bash(&damaged, &["-c", command]).status.success(), "{command}");
    }
}

/// Runs a shell script, and returns its standard output and standard error.
fn shell(folder: &Path, script: &str) -> [String; 2] {
    let output = bash(folder, &["-eo", "pipefail", "-c", script]);
    let printed = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    let expected = i32::from(script.contains("# exit 1"));
    assert_eq!(output.status.code(), Some(expected), "in {}:\n{script}\n{}", folder.display(), printed.concat());
    printed
}

fn run_scenario(folder: &Path, yaml: &str) {
    let name = yaml.lines().next().and_then(|line| line.strip_prefix("# ")).unwrap_or("block.yaml");
    fs::write(folder.join(name), yaml).unwrap();
    let [_, warnings] = shell(folder, &format!("halab run {name}"));
    assert_eq!(warnings, "", "{yaml}");
}

fn check_style(css: &str) {
    let rule = css.trim().strip_prefix("ha-lab {").and_then(|rest| rest.strip_suffix('}'));
    let declarations = rule.unwrap_or_else(|| panic!("not one rule for ha-lab:\n{css}"));
    let script = read("assets/embed/ha-lab.js".as_ref());
    for declaration in declarations.trim().trim_end_matches(';').split(';') {
        let (property, value) = declaration.trim().split_once(": ").expect("a property and its value");
        let is_read = property.strip_prefix("--ha-lab-").is_some_and(|name| script.contains(&format!("own('{name}')")));
        assert!(is_read, "<ha-lab> doesn't read {property}");
        let digits = value.strip_prefix('#').filter(|digits| digits.chars().all(|digit| digit.is_ascii_hexdigit()));
        assert!(digits.is_some_and(|digits| [3, 6].contains(&digits.len())), "{value} is not a colour");
    }
}

fn run_blocks(folder: &Path, markdown: &str) {
    let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut printed = String::new();
    for (language, code) in blocks(markdown) {
        match language.as_str() {
            "yaml" | "ha-lab" => run_scenario(folder, &code),
            "md" => run_blocks(folder, &code),
            "html" => match code.split_once("<script type=\"text/yaml\">") {
                Some((_, script)) => run_scenario(folder, script.split("</script>").next().unwrap()),
                None => assert!(code.contains("<ha-lab") || code.contains("?embed"), "{code}"),
            },
            "js" => assert!(code.contains("postMessage({ 'ha-lab': 1,"), "{code}"),
            "css" => check_style(&code),
            "sh" => {
                printed = shell(folder, &code).concat();
                check_damaged_files(folder, &code);
            }
            "text" | "diff" => {
                let missing = code.lines().find(|line| !words(&printed).contains(&words(line)));
                assert_eq!(missing, None, "in {}, the output is:\n{printed}", folder.display());
            }
            other => panic!("nothing checks a block of '{other}':\n{code}"),
        }
    }
}

#[test]
#[ignore = "needs Bash, jq and a Chinese font; ./dev ci runs it"]
fn every_block_of_the_guide_runs() {
    let (chinese, english): (Vec<_>, Vec<_>) = pages().into_iter().partition(|page| is_chinese(page));
    on_all_cores(english.into_iter().chain(sample_every(5, chinese)).collect::<Vec<_>>(), |page| {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(&page);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).unwrap();
        let markdown = read(&page);
        for event in Parser::new(&markdown) {
            if let Event::Start(Tag::Link { dest_url, .. }) = event
                && dest_url.starts_with("../")
                && !dest_url.contains(".md")
                && let file = page.with_file_name(&*dest_url)
                && !file.is_dir()
            {
                fs::copy(&file, folder.join(file.file_name().unwrap())).unwrap();
            }
        }
        run_blocks(&folder, &markdown);
    });
}

#[test]
#[ignore = "needs Bash and jq; ./dev ci runs it"]
fn the_check_for_ci_fails_if_a_failover_is_slow_or_never_ends() {
    let page = blocks(&read("docs/guide/time-a-failover.md".as_ref()));
    let (_, check) = page.iter().find(|(_, code)| code.contains("jq -e")).unwrap();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("check-for-ci");
    fs::create_dir_all(&folder).unwrap();
    for setting in ["ttl: 60s", "pause: true"] {
        fs::write(folder.join("cluster.yaml"), format!("database: {{product: patroni, {setting}}}")).unwrap();
        let output = bash(&folder, &["-c", &check.replace("--runs 20", "--runs 2")]);
        assert_eq!((output.status.code(), &output.stdout[..]), (Some(1), &b"false\n"[..]), "{setting}");
    }
}

#[test]
fn both_languages_of_the_guide_have_the_same_sections_and_blocks() {
    let outline = |page: &Path| -> Vec<Vec<String>> {
        let languages = |section: &str| blocks(section).into_iter().map(|(language, _)| language).collect();
        read(page).split("\n## ").map(languages).collect()
    };
    for page in pages().iter().filter(|page| !is_chinese(page)) {
        assert_eq!(outline(page), outline(&page.with_extension("zh-CN.md")), "{}", page.display());
    }
}

/// The guide uses bold type only for labels, so this notices when one is renamed.
#[test]
fn every_label_in_the_guide_is_a_text_of_the_page() {
    let sources = ["crates/text/src", "crates/view/src/text", "crates/drill/src/text"]
        .iter()
        .flat_map(|folder| files_below(folder.as_ref()));
    let texts: String = sources.map(|file| read(&file)).collect();
    let mut unknown = Vec::new();
    for page in pages().into_iter().chain(TOUR.map(PathBuf::from)) {
        let markdown = read(&page);
        let labels = markdown.split("**").skip(1).step_by(2).map(|label| label.trim_start_matches("+ "));
        unknown.extend(labels.filter(|label| !texts.contains(&format!("\"{label}\""))).map(str::to_owned));
    }
    assert!(unknown.is_empty(), "the page has no such labels: {unknown:?}");
}
