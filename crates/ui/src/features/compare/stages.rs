//! Both stages, and what happened on each.

use ha_lab_text::{compare as i18n, tale};
use ha_lab_view::compare::changes;
use ha_lab_view::summarize;
use yew::{Callback, Html, html};

use super::{Comparison, STYLE};
use crate::core::{Effect, Lab, Slot, Slots};
use crate::widgets::button::on;
use crate::widgets::icons::Icon;
use crate::widgets::notice::notice;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;
use crate::widgets::text::localized;

/// In place of the stage.
pub fn view(state: &Comparison, lab: &Lab, twin: &Lab, effects: &Callback<Effect>, slots: Slots) -> Html {
    let runs = [lab, twin];
    let there = effects.reform(|msg| Effect::FromTwin(Box::new(msg)));
    let headings = state.headings.clone();
    let stages = runs.into_iter().zip([effects, &there]).zip(headings).enumerate().map(|(place, ((run, asks), heading))| {
        let slots = slots.for_run(run, asks);
        html! {
            <section class="x-run" key={place} data-testid={format!("run-{}", place + 1)} aria-label={i18n::run(lab.lang, place)}>
                <header>
                    <b class="w-number" aria-hidden="true">{ place + 1 }</b>
                    <h2 title={heading.clone()}>{ heading }</h2>
                    <button type="button" class="small-text" data-testid={format!("keep-{}", place + 1)}
                        onclick={on(effects, Effect::KeepRun(place))}>{ lab.lang.compare().keep }</button>
                </header>
                <p class="w-tale" data-testid={format!("tale-{}", place + 1)}>{ terms(lab, &told(run)) }</p>
                if lab.env.narrow { { slots.top(Slot::Alarm) } }
                { slots.top(Slot::Picture) }
            </section>
        }
    });
    html! {
            <main class="stage w-stage" id="stage" tabindex="-1" data-testid="stage" aria-label={lab.lang.texts().stage}>
                <Styles css={STYLE} />
            <div class="x-runs">{ for stages }</div>
                { notice(lab, effects) }
                <ul class="legend" aria-label={lab.lang.texts().legend}>{ slots.top(Slot::Legend) }</ul>
            </main>
    }
}

/// What happened in a run so far.
fn told(run: &Lab) -> String {
    summarize(&run.player).map_or_else(String::new, |told| tale(run.lang, &told, &run.names))
}

/// What tells the runs apart, in a word or two each: the one setting, or the names of two scenarios.
pub(super) fn headings(runs: [&Lab; 2]) -> [String; 2] {
    let lang = runs[0].lang;
    let scenarios = runs.map(|run| run.player.scenario());
    let titles = scenarios.map(|scenario| localized(lang, &scenario.title).to_owned());
    if titles[0] != titles[1] && titles.iter().all(|title| !title.is_empty()) {
        return titles;
    }
    match &changes(scenarios, lang)[..] {
        [] => [0, 1].map(|place| i18n::run(lang, place)),
        [one] => one.of.clone().map(|value| ha_lab_text::about(lang, one.name, &value)),
        many => [i18n::run(lang, 0), i18n::differ(lang, many.len())],
    }
}

/// Where the runs part, as a mark over both ribbons.
pub fn mark(lab: &Lab, left: String) -> Html {
    let title = lab.lang.compare().first;
    html! {
        <span class="w-parting" style={left} {title} data-testid="parting">
            { Icon::Alert.sized(12) }<span class="sr">{ title }</span>
        </span>
    }
}
