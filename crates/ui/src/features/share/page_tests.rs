//! Tests of the figures that Share offers.

use ha_lab_engine::scenario::presets;
use ha_lab_test_support::sampling::sample_every;
use ha_lab_text::Lang;
use ha_lab_view::export::figure::FigureKind;

use crate::headless::Headless;

fn share(query: &str) -> Headless {
    let mut page = Headless::open_simple(&format!("?lang=en&{query}"));
    page.wait_until("the run is there", |page| !page.lab().is_seeking());
    page.press("y");
    page
}

fn offered(page: &Headless) -> Vec<&'static str> {
    FigureKind::ALL.map(FigureKind::word).into_iter().filter(|word| page.has(&format!("figure-{word}"))).collect()
}

#[test]
fn only_figures_with_content_are_offered() {
    assert_eq!(offered(&share("scenario=crash&at=1s")), ["stage", "diagram", "numbers", "spacetime"]);
    assert_eq!(offered(&share("scenario=crash&at=20s")), FigureKind::ALL.map(FigureKind::word));
    assert_eq!(offered(&share("scenario=overload&at=1s")), ["stage", "numbers", "spacetime"]);
    assert_eq!(offered(&share("scenario=raft-figure-8&at=3s")), ["stage", "sequence"]);
}

#[test]
fn a_chosen_figure_that_the_next_run_lacks_gives_way_to_the_stage() {
    let mut page = share("scenario=crash&at=20s");
    for id in ["figure-anatomy", "close", "scenario-open", "preset-split-brain"] {
        page.click(id);
    }
    page.press("y");
    assert_eq!(page.get("figure-stage").attribute("aria-pressed"), Some("true"));
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn no_offered_figure_is_empty() {
    let lang = Lang::En;
    let excuses = [lang.share().no_states, lang.texts().no_outage, ha_lab_text::sequence::texts(lang).none];
    for preset in sample_every(12, presets()) {
        let mut page = share(&format!("scenario={}&at=15s", preset.name));
        for word in offered(&page) {
            page.click(&format!("figure-{word}"));
            let (_, svg) = page.save("save-svg");
            assert!(!excuses.iter().any(|excuse| svg.contains(excuse)), "{word} of {}", preset.name);
        }
    }
}
