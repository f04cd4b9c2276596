//! A challenge's goal, as the reader's card and the audience window show it.

use ha_lab_engine::lesson::{Challenge, Condition, Verdict};
use ha_lab_study::judge::machines;
use ha_lab_text::lesson::{challenge as i18n, claimed, missed};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::icons::Icon;

/// Renders the conditions of the goal. After grading, `verdicts` are those of the worst run, and empty if none failed.
pub fn view(lab: &Lab, challenge: &Challenge, verdicts: Option<&[Verdict]>) -> Html {
    let count = machines(lab.player().world().config());
    lab.reworded(html! {
        <ul>
            { for challenge.goal.facts.iter().map(|wanted| condition(lab, wanted, verdicts)) }
            if let Some(limit) = challenge.machines {
                <li class={(count > limit).then_some("no")}>
                    if count > limit { { Icon::Cross.html() } }
                    { i18n::machines(lab.lang(), limit, count) }
                </li>
            }
        </ul>
    })
}

/// Renders one condition of the goal. After grading, it shows the worst run's value if that run missed the condition.
fn condition(lab: &Lab, wanted: &Condition, verdicts: Option<&[Verdict]>) -> Html {
    let verdict = verdicts.into_iter().flatten().find(|verdict| verdict.fact == *wanted && !verdict.holds);
    let mark = verdicts.map(|_| if verdict.is_some() { ("no", Icon::Cross) } else { ("yes", Icon::Check) });
    html! {
        <li class={mark.as_ref().map_or("", |(class, _)| *class)}>
            if let Some((_, icon)) = mark { { icon.html() } }
            if let Some(verdict) = verdict { <b>{ missed(lab.lang(), verdict) }</b> } else { { claimed(lab.lang(), wanted) } }
        </li>
    }
}
