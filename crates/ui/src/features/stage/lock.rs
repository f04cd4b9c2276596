//! A lock's padlock, and the arrows of its watches.

use ha_lab_text::stage::drawing::texts;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::families::cluster::lock::{Arrow, PADLOCK};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::styles::Styles;

pub fn view(lab: &Lab) -> Option<Html> {
    let marks = lab.stage_view().lock_marks()?;
    let arrow = |Arrow { d, label, .. }: Arrow| {
        html! {
            <g data-testid="watch">
                <path {d} />
                if let Some((at, text)) = label { <text x={whole(at.x).to_string()} y={whole(at.y).to_string()}>{ text }</text> }
            </g>
        }
    };
    Some(html! { <>
        <Styles css={super::manager::STYLES} />
        <svg class="lock-marks" viewBox={format!("0 0 {} {}", whole(lab.plan().width), whole(lab.plan().height))} aria-hidden="true">
            <>{ for marks.arrows.into_iter().map(arrow) }</>
            if let Some(at) = marks.padlock {
                <g class="padlock" data-testid="padlock" transform={format!("translate({} {})", whole(at.x), whole(at.y))}>
                    <title>{ texts(lab.lang()).padlock }</title><path d={PADLOCK.0} /><path d={PADLOCK.1} />
                </g>
            }
        </svg>
    </> })
}
