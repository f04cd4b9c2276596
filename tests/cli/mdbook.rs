//! `halab mdbook`, called as mdBook calls it. The end-to-end tests build a real book.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use ha_lab_test_support::cli::{halab, refuses};
use serde_json::{Value, json};

/// Creates a book's folder, with a stand-in for the built page.
fn book(name: &str) -> PathBuf {
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    drop(fs::remove_dir_all(&root));
    fs::create_dir_all(root.join("page")).unwrap();
    fs::write(root.join("page/ha-lab.js"), "script").unwrap();
    root
}

fn preprocess(root: &Path, markdown: &str) -> Output {
    preprocess_with(root, markdown, &[])
}

fn preprocess_with(root: &Path, markdown: &str, flags: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_halab"));
    command.args(["mdbook", "--page", "page"]).args(flags).current_dir(root);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let chapter = json!({ "Chapter": { "content": markdown, "source_path": "a.md", "sub_items": [] } });
    let input = json!([{ "root": root, "config": { "book": { "src": "text" } } }, { "items": ["Separator", chapter] }]);
    write!(child.stdin.take().unwrap(), "{input}").unwrap();
    child.wait_with_output().unwrap()
}

#[test]
fn only_the_html_renderer_is_supported() {
    assert_eq!(["html", "epub"].map(|name| halab(&["mdbook", "supports", name]).status.code()), [Some(0), Some(1)]);
}

#[test]
fn every_mistake_is_reported_with_its_line() {
    let output = preprocess(
        &book("book-mistakes"),
        "# A\n\n```ha-lab strat=1s end=soon controls=non loop title=x\ntitle: A\nscenario: crsh\n```\n",
    );
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(2) && output.stdout.is_empty(), "{log}");
    for mistake in ["a.md:3: unknown option \"strat\"", "a.md:3: end: ", "a.md:3: “non” ", "a.md:5: "] {
        assert!(log.contains(mistake), "{log}");
    }
    assert_eq!(log.matches("a.md:").count(), 4, "{log}");
}

#[test]
fn a_warning_has_its_line_and_does_not_fail_the_build() {
    let output = preprocess(&book("book-warning"), "# A\n\n```ha-lab\ndatabase: 3\nzones: 3\n```\n");
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && log.contains("a.md:5: warning: The clients are in no zone"), "{log}");
    assert!(serde_json::from_slice::<Value>(&output.stdout).is_ok());
}

/// The other adapters check their blocks with this command.
#[test]
fn show_checks_the_options_of_a_block() {
    let show = |option| ["show", "crash", "--origin", "a.md:8", "--option", "loop=", "--option", option];
    assert!(halab(&show("start=1 min")).status.success());
    assert!(refuses(&show("start=soon")).starts_with("a.md:7: start: "));
}

#[test]
fn the_copy_of_the_page_is_updated_only_where_it_differs() {
    let root = book("book-files");
    let (script, outdated) = (root.join("text/ha-lab-app/ha-lab.js"), root.join("text/ha-lab-app/app-1.js"));
    let converted: Value = serde_json::from_slice(&preprocess(&root, "No lab.\n").stdout).unwrap();
    assert_eq!(converted["items"][1]["Chapter"]["content"], "No lab.\n");
    let modified = || script.metadata().unwrap().modified().unwrap();
    let before = modified();
    fs::write(&outdated, "").unwrap();
    assert!(preprocess(&root, "").status.success());
    assert!(modified() == before && !outdated.exists());

    fs::rename(&script, root.join("text/ha-lab-app/chapter.md")).unwrap();
    assert!(!preprocess(&root, "").status.success(), "the author's own files are not deleted");
    assert!(root.join("text/ha-lab-app/chapter.md").exists());
}

#[test]
fn a_published_site_is_copied_without_its_manual() {
    let root = book("book-site");
    fs::create_dir(root.join("page/manual")).unwrap();
    fs::write(root.join("page/index.html"), "<html data-manual>").unwrap();
    assert!(preprocess(&root, "").status.success());
    assert_eq!(fs::read_to_string(root.join("text/ha-lab-app/index.html")).unwrap(), "<html>");
}

#[test]
fn embed_only_keeps_the_listed_files_and_names_the_full_lab() {
    let root = book("book-embed-only");
    let run = |flag: &str| preprocess_with(&root, "", &[flag]);
    let copy = root.join("text/ha-lab-app");
    assert!(String::from_utf8_lossy(&run("--embed-only").stderr).contains("embed-only.txt"));

    for (name, text) in [("embed-only.txt", "ha-lab.js\nindex.html\n"), ("index.html", "<html>"), ("worker.js", "")] {
        fs::write(root.join("page").join(name), text).unwrap();
    }
    assert!(preprocess(&root, "").status.success() && copy.join("worker.js").exists());
    for (flag, address) in [("--embed-only", ""), ("--embed-only=https://example.org/", "https://example.org/")] {
        assert!(run(flag).status.success());
        assert_eq!(copy.read_dir().unwrap().count(), 2);
        let page = fs::read_to_string(copy.join("index.html")).unwrap();
        assert_eq!(page, format!("<html data-embed-only=\"{address}\">"));
    }
    assert!(String::from_utf8_lossy(&run("--embed-only=example.org").stderr).contains("is not the URL"));
    assert!(halab(&["mdbook", "--embed-only", "supports", "html"]).status.success());
}

#[test]
fn a_block_gets_a_poster_of_its_start_in_the_language_of_the_page() {
    let root = book("book-posters");
    let html = |prose: &str, options: &str| {
        let yaml = "events:\n  - 0s: say \"A <b>\" \"正常\"\n  - 9s: say \"Later\"\n";
        let output = preprocess(&root, &format!("{prose}\n\n```ha-lab {options}\n{yaml}```\n"));
        let converted: Value = serde_json::from_slice(&output.stdout).unwrap();
        converted["items"][1]["Chapter"]["content"].as_str().unwrap().to_owned()
    };
    for (prose, options, expected) in [
        ("Failover", "", "<img alt=\"A &#60;b&#62;\""),
        ("Redis 故障转移", "", "<img alt=\"正常\""),
        ("Failover", "lang=zh", "<img alt=\"正常\""),
        ("", "start=9s", "%3ELater%3C"),
        ("", "start=1s poster=9s", "%3ELater%3C"),
        ("", "poster=none", "<pre slot=\"source\">"),
    ] {
        assert!(html(prose, options).contains(expected), "{prose}, {options}");
    }
}

/// The other adapters get their posters from this command.
#[test]
fn show_prints_the_poster_of_a_block() {
    let show = |option| ["show", "crash", "--origin", "a.md:8", "--poster", "--option", option];
    let poster = |option| serde_json::from_slice::<Value>(&halab(&show(option)).stdout).unwrap();
    let image = poster("poster=20s")[1].to_string();
    assert!(image.starts_with(r#"["img",[["alt","#) && image.contains("00:20"), "{image}");
    assert_eq!(poster("poster=none"), json!([]));
    assert!(refuses(&show("poster=2h")).starts_with("a.md:7: poster: "));
}
