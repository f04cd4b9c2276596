//! `halab clip`, and figures as PNG. These tests need a font.

use std::path::Path;

use ha_lab_test_support::cli::{halab, prints, refuses};
use ha_lab_test_support::sampling::{sample_every, sample_or};

use super::file;

/// Returns the path of a file in an empty folder.
fn output(name: &str) -> String {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("output-{name}"));
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir(&folder).expect("a folder for the test");
    folder.join(name).to_str().expect("a readable name").to_owned()
}

fn files_beside(path: &str) -> usize {
    Path::new(path).parent().and_then(|folder| folder.read_dir().ok()).expect("a folder").count()
}

/// Returns the size of a GIF and its number of frames.
fn decode(path: &str) -> (u16, u16, usize) {
    let decoder = gif::Decoder::new(std::fs::File::open(path).expect("the clip")).expect("a GIF");
    (decoder.width(), decoder.height(), decoder.into_iter().collect::<Result<Vec<_>, _>>().expect("frames").len())
}

#[test]
#[ignore = "needs a font; ./dev ci runs it"]
fn a_failover_is_a_small_clip() {
    let (path, (from_s, to_s)) = (output("failover.gif"), sample_or((10, 13), (7, 22)));
    let result = halab(&["clip", "crash", "--from", &format!("{from_s}s"), "--to", &format!("{to_s}s"), "-o", &path]);
    let report = String::from_utf8_lossy(&result.stderr);
    assert!(result.status.success() && report.contains(&format!("{from_s} s to {to_s} s of the run")), "{report}");
    let (width, height, frames) = decode(&path);
    assert!(width == 960 && (400..800).contains(&height), "{height}");
    assert!(sample_or(100..140, 200..300).contains(&frames), "{frames}");
    assert!(std::fs::metadata(&path).expect("the clip").len() < sample_or(1_000_000, 2_000_000));
    assert_eq!(files_beside(&path), 1);
}

#[test]
#[ignore = "needs a Chinese font; ./dev prove runs it"]
fn prove_only_a_link_becomes_a_narrow_chinese_clip() {
    let (path, link) = (output("link.GIF"), prints(&["link", "leader-crash", "--at", "12s"]));
    let options = ["--to", "1s", "--speed", "100x", "--lang", "zh", "--theme", "dark", "--width", "400"];
    prints(&[&["clip", link.trim(), "-o", &path], &options[..]].concat());
    let (width, height, _) = decode(&path);
    assert!(width == 400 && height > width, "{width} × {height}");
}

#[test]
#[ignore = "needs a font; ./dev ci runs it"]
fn a_figure_is_written_as_png_or_svg() {
    write_figures("en");
}

#[test]
#[ignore = "needs a Chinese font; ./dev prove runs it"]
fn prove_only_a_chinese_figure_is_written_as_png() {
    write_figures("zh");
}

fn write_figures(lang: &str) {
    let [png, svg] = ["png", "svg"].map(|format| output(&format!("figure-{lang}.{format}")));
    for kind in sample_every(4, ["anatomy", "diagram", "numbers", "spacetime", "stage"]) {
        assert_eq!(prints(&["figure", "crash", "--what", kind, "--lang", lang, "--scale", "2", "-o", &png]), "");
    }
    let picture = resvg::tiny_skia::Pixmap::load_png(&png).expect("a PNG");
    assert_eq!((picture.width(), picture.height()), (1920, 1200));
    // Only the title has dark pixels in the top left corner.
    let corner = (0..300).flat_map(|x| (0..60).map(move |y| (x, y)));
    assert!(corner.filter(|(x, y)| picture.pixel(*x, *y).is_some_and(|pixel| pixel.red() < 60)).count() > 100);
    prints(&["figure", "crash", "-o", &svg]);
    assert_eq!(std::fs::read_to_string(&svg).expect("the figure"), prints(&["figure", "crash"]));
}

#[test]
#[ignore = "needs a font; ./dev ci runs it"]
fn a_missing_glyph_is_reported_and_an_existing_file_is_kept() {
    // Unicode has no character U+0378.
    let scenario = file("unassigned.json", r#"{"version": 1, "title": {"en": "Orders \u0378"}}"#);
    for (command, name) in [("clip", "kept.gif"), ("figure", "kept.png")] {
        let path = output(name);
        std::fs::write(&path, "before").expect("a file for the test");
        let error = refuses(&[command, &scenario, "-o", &path]);
        assert!(error.contains("no installed font has these characters: \u{378} (U+0378)\nInstall"), "{error}");
        assert_eq!((std::fs::read(&path).expect("the file"), files_beside(&path)), (b"before".to_vec(), 1));
    }
}

#[test]
fn invalid_options_are_rejected_before_anything_is_written() {
    let path = output("refused.gif");
    for (options, expected) in [
        (&["--from", "20s", "--to", "10s"][..], "must end after it starts"),
        (&["--to", "900h"], "within the first 10 h"),
        (&["--from", "0s", "--to", "10m", "--speed", "1/2"], "at least 10×"),
        (&["--speed", "0"], "a factor from 0.001 to 1000"),
        (&["--width", "9000"], "from 320 to 1920"),
        (&["-o", "clip.mp4"], "a file name that ends in .gif"),
        (&["-o", "no-such-folder/clip.gif"], "no-such-folder/clip.gif: "),
    ] {
        let error = refuses(&[&["clip", "crash", "-o", &path], options].concat());
        assert!(error.contains(expected), "{options:?}: {error}");
    }
    assert_eq!(files_beside(&path), 0);
    assert!(refuses(&["figure", "crash", "-o", "figure.jpg"]).contains("ends in .svg or .png"));
    assert!(refuses(&["figure", "crash", "--scale", "2"]).contains("only to a PNG"));
}
