//! A step's figure: two majorities that overlap, or the downtime of several models.

use ha_lab_engine::lesson::{CalculatorModel, Step, StepFigure};
use ha_lab_engine::scenario::{Target, Text};
use ha_lab_text::stage::drawing::{overlap, texts};
use ha_lab_text::{Lang, calculator};
use ha_lab_view::drawing::fixed::fixed;
use ha_lab_view::lesson::{either, figure};
use yew::{Html, html};

use crate::widgets::styles::{Styles, class_list};

const STYLES: &str = include_str!("../../../../../../assets/styles/step-figure.css");

pub fn view(lang: Lang, step: &Step) -> Option<Html> {
    let content = match step.figure.as_ref()? {
        StepFigure::Majorities(voters) => majorities(lang, step, voters),
        StepFigure::Downtime(bars) => downtime(lang, bars),
    };
    Some(
        html! { <figure class="l-panel l-figure" data-testid="step-figure"><Styles css={STYLES} />{ content }</figure> },
    )
}

fn majorities(lang: Lang, step: &Step, voters: &[Target]) -> Html {
    let machines = step.machines();
    let names: Vec<&str> =
        voters.iter().filter_map(|voter| Some(machines.iter().find(|(own, _)| own == voter)?.1.as_str())).collect();
    let ([first, second], t) = (figure::majorities(names.len()), texts(lang));
    let shared = second.start..first.end;
    let hull = |class: &'static str, places: &std::ops::Range<usize>, text: &'static str| {
        html! { <p {class} style={format!("grid-column:{}/{}", places.start + 1, places.end + 1)}>{ text }</p> }
    };
    let voter = |(place, name): (usize, &&str)| {
        html! { <b class={class_list(&[("shared", shared.contains(&place))])} style={format!("grid-column:{}", place + 1)}>{ *name }</b> }
    };
    let both = names[shared.clone()].join(if lang == Lang::En { " and " } else { " 和 " });
    html! { <>
        <div class="f-majorities" aria-hidden="true">
            { hull("first", &first, t.one_majority) }{ hull("second", &second, t.other_majority) }
            <>{ for names.iter().enumerate().map(voter) }</>
        </div>
        <figcaption>{ overlap(lang, first.len(), names.len(), &both) }</figcaption>
    </> }
}

fn downtime(lang: Lang, bars: &[(Text, CalculatorModel)]) -> Html {
    let times: Vec<f64> = bars.iter().map(|(_, model)| figure::downtime_s(model)).collect();
    let longest = times.iter().copied().fold(f64::MIN_POSITIVE, f64::max);
    let bar = |((label, _), seconds): (&(Text, CalculatorModel), &f64)| {
        html! { <>
            <dt>{ either(lang, label) }</dt>
            <dd><i style={format!("--share:{}", fixed(seconds / longest, 4))}></i>{ calculator::time(lang, *seconds) }</dd>
        </> }
    };
    html! { <><figcaption>{ texts(lang).downtime }</figcaption><dl class="f-bars">{ for bars.iter().zip(&times).map(bar) }</dl></> }
}
