//! The opening picture: the first screen, as the app renders it. It is stored in `assets/opening.json`, so that
//! building the page needs no native build of the app. `assets/opening.js` shows it.
//!
//! The stage's coordinates are piecewise linear in its width and height. So the page is rendered at the sizes where the pieces
//! meet, and the browser interpolates between them.

mod markup;
mod sampling;

use std::fs;
use std::path::Path;

use ha_lab_text::Lang;
use serde_json::{Value, json};
use yew::Callback;

use self::sampling::{Sample, breakpoints};
use super::{App, linked};

/// The width and height beyond which the system is only centred.
const ROOMY: (u32, u32) = (1_100, 600);
/// More pixels than any screen has.
const LARGEST: u32 = 9_000;

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn the_stored_opening_picture_is_the_first_screen() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../assets/opening.json");
    let picture = format!("{:#}\n", opening_picture());
    if ha_lab_test_support::is_updating() {
        fs::write(&file, &picture).unwrap();
    }
    let is_current = fs::read_to_string(file).unwrap() == picture;
    assert!(
        is_current,
        "assets/opening.json is out of date. Run: HALAB_UPDATE=1 cargo test --lib prerender -- --ignored"
    );
}

/// Returns the opening picture, without its styles. `assets/opening.js` describes its fields.
fn opening_picture() -> Value {
    // The groups never arrive, because no timer runs.
    let mut app = App::new(linked, &Callback::noop());
    let mut render = |lang: Lang, width: u32, height: u32| {
        app.lab.switch_language(lang);
        // A single column has no limit on its height.
        app.lab.resize(height == 0, |_| (width.into(), height.into()));
        app.settle();
        Sample::of(&markup::of(&app.page()))
    };
    // The layout is the same in both languages.
    let narrow = (breakpoints(240..=940, |width| render(Lang::En, width, 0)), vec![0]);
    let wide = (
        breakpoints((900..=ROOMY.0).chain([LARGEST]), |width| render(Lang::En, width, ROOMY.1)),
        breakpoints((100..=ROOMY.1).chain([LARGEST]), |height| render(Lang::En, ROOMY.0, height)),
    );
    let (mut samples, mut grids) = (Vec::new(), json!({}));
    for lang in [Lang::En, Lang::Zh] {
        for (layout, (widths, heights)) in [("narrow", &narrow), ("wide", &wide)] {
            grids[lang.tag()][layout] = json!({ "widths": widths, "heights": heights, "first": samples.len() });
            for height in heights {
                samples.extend(widths.iter().map(|width| render(lang, *width, *height)));
            }
        }
    }
    let mut picture = json!(sampling::pack(&samples));
    picture["grids"] = grids;
    picture
}
