//! The two stages of a comparison, each with its run's summary.

use ha_lab_text::analysis::why::causes;
use ha_lab_text::results::compare as i18n;
use ha_lab_view::results::compare::changes;
use yew::{Callback, Html, html};

use super::{Comparison, STYLE};
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::notice::notice;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// Renders both stages in the main area.
pub fn view(state: &Comparison, lab: &Lab, twin: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let runs = [lab, twin];
    let twin_effects = effects.reform(|effect| Effect::FromTwin(Box::new(effect)));
    let headings = state.headings.clone();
    let columns = runs.into_iter().zip([effects, &twin_effects]).zip(headings);
    let back = if lab.suspended().is_some() { Effect::EndExcursion } else { Effect::KeepRun(0) };
    let stages = columns.enumerate().map(|(index, ((run, run_effects), heading))| {
        let slots = slots.for_run(run, run_effects);
        html! {
            <section class="x-run" key={index} data-testid={format!("run-{}", index + 1)} aria-label={i18n::run(lab.lang(), index)}>
                <header>
                    <b class="w-number" aria-hidden="true">{ index + 1 }</b>
                    <h2 title={heading.clone()}>{ heading }</h2>
                    if index == 0 {
                        <button type="button" class="small-text" data-testid="compare-back" onclick={on(effects, back.clone())}>
                            { Icon::Left.sized(12) }{ causes::texts(lab.lang()).back }
                        </button>
                    }
                </header>
                <p class="w-tale" data-testid={format!("tale-{}", index + 1)}>{ terms(lab, &summary_text(run)) }</p>
                if lab.env().narrow { { slots.top(Slot::Alarm) } }
                { slots.top(Slot::Picture) }
            </section>
        }
    });
    html! {
        <main class="stage w-stage" id="stage" tabindex="-1" data-testid="stage" aria-label={lab.lang().texts().stage}>
            <Styles css={STYLE} />
            <div class="x-runs">{ for stages }</div>
            { notice(lab, effects) }
            <ul class="legend" aria-label={lab.lang().texts().legend}>{ slots.top(Slot::Legend) }</ul>
        </main>
    }
}

/// Returns the summary of a run so far.
fn summary_text(run: &Lab) -> String {
    run.narration().caption.text(run.lang(), run.names())
}

/// Returns a short heading for each run: the scenarios' titles if they differ, and otherwise the changed settings.
/// A suggested change keeps its name.
pub fn headings(runs: [&Lab; 2]) -> [String; 2] {
    let (lang, derived) = (runs[0].lang(), derived_headings(runs));
    match runs[0].twin().and_then(|twin| twin.suggested_as.as_ref()) {
        Some((of, name)) if *of == lang && *name != derived[1] => [causes::texts(lang).your_run.into(), name.clone()],
        _ => derived,
    }
}

fn derived_headings(runs: [&Lab; 2]) -> [String; 2] {
    let lang = runs[0].lang();
    let scenarios = runs.map(|run| run.player().scenario());
    let titles = scenarios.map(|scenario| localized(lang, &scenario.title).to_owned());
    if titles[0] != titles[1] && titles.iter().all(|title| !title.is_empty()) {
        return titles;
    }
    match &changes(scenarios, lang)[..] {
        [] => [0, 1].map(|index| i18n::run(lang, index)),
        // The two ends of a range are two settings.
        few @ ([_] | [_, _]) => [0, 1].map(|run| {
            few.iter().map(|item| ha_lab_text::about(lang, item.name, &item.of[run])).collect::<Vec<_>>().join(" · ")
        }),
        many => [i18n::run(lang, 0), i18n::differ(lang, many.len())],
    }
}

/// Renders the mark for the divergence on the timeline.
pub fn divergence_mark(lab: &Lab, left: String) -> Html {
    let title = lab.lang().compare().first;
    html! {
        <span class="w-parting" style={left} {title} data-testid="parting">
            { Icon::Alert.sized(12) }<span class="sr">{ title }</span>
        </span>
    }
}
