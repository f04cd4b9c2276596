//! The opening picture: the first screen, rendered at build time by the app itself. `assets/opening.js` shows it.
//!
//! The stage's coordinates are piecewise linear in its width and height. So the page is rendered at the sizes where the pieces
//! meet, and the browser interpolates between them.

mod markup;
mod sampling;

use ha_lab_text::Lang;
use serde_json::json;
use yew::Callback;

use self::sampling::{Sample, breakpoints};
use super::{App, linked};

/// The style sheets that the first screen mounts, in their order.
const STYLES: [&str; 6] = [
    include_str!("../../../../../assets/styles/guide.css"),
    include_str!("../../../../../assets/styles/edit.css"),
    include_str!("../../../../../assets/styles/partition.css"),
    include_str!("../../../../../assets/styles/builder.css"),
    include_str!("../../../../../assets/styles/timeline.css"),
    include_str!("../../../../../assets/styles/status.css"),
];

/// The width and height beyond which the system is only centred.
const ROOMY: (u32, u32) = (1_100, 600);
/// More pixels than any screen has.
const LARGEST: u32 = 9_000;

/// Returns the opening picture as JSON. `assets/opening.js` describes its fields.
pub fn opening_picture() -> String {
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
    picture["css"] = STYLES.concat().into();
    picture.to_string()
}
