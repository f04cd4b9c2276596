//! The reasons for the selected machine's state: the condition of its last step, that step's code, and why it is not the master.

use ha_lab_engine::explain::{Code, code_at, oldest_write_of, why_not_master};
use ha_lab_sim as sim;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::Dialect;
use ha_lab_text::explain::{guard, obstacle, waiting};
use yew::{Component, Context, Html, Properties, html};

use crate::core::Lab;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

const CODE_STYLES: &str = include_str!("../../../../../assets/styles/code.css");

/// The reasons of the selected machine: the condition behind its last step, its code, and why it is not master.
pub fn reasons(lab: &Lab, last: Option<&Note>, code: Option<sim::SourceLocation>) -> Html {
    let t = lab.lang.explain();
    let world = lab.player.world();
    let who = lab.selected;
    let condition = last.and_then(|note| guard(lab.lang, who, note, world.config(), &lab.names.spoken_by(who)));
    let obstacle = why_not_master(world, who).map(|why| obstacle(lab.lang, who, &why, &lab.names.spoken_by(who)));
    let waits = oldest_write_of(world, &[who]).map(|write| waiting(lab.lang, &write, &lab.names));
    let is_pair = lab.names.spoken_by(who).dialect == Dialect::Pair;
    let question = if is_pair { t.why_not_master } else { t.why_not_leader };
    html! {
        <>
            if let Some(condition) = condition {
                <p class="why" data-testid="guard"><b>{ t.condition }</b>{ " " }{ terms(lab, &condition) }</p>
            }
            if let Some(obstacle) = obstacle {
                <p class="why" data-testid="why-not"><b>{ question }</b>{ " " }{ terms(lab, &obstacle) }</p>
            }
            if let Some(waits) = waits {
                <p class="why" data-testid="why-waits"><b>{ t.why_no_answer }</b>{ " " }{ terms(lab, &waits) }</p>
            }
            if let Some(place) = code {
                <Styles css={CODE_STYLES} />
                <details class="code" data-testid="code">
                    <summary>{ t.code }</summary>
                    <Source {place} explain={t.code_explain} />
                </details>
            }
        </>
    }
}

/// The function around a place in the source; unpacked once, and not with every figure that changes.
struct Source(Option<Code>);

#[derive(Clone, PartialEq, Properties)]
struct Wanted {
    place: sim::SourceLocation,
    explain: &'static str,
}

impl Component for Source {
    type Message = ();
    type Properties = Wanted;

    fn create(ctx: &Context<Self>) -> Self {
        Self(code_at(ctx.props().place))
    }

    fn changed(&mut self, ctx: &Context<Self>, before: &Wanted) -> bool {
        if before.place != ctx.props().place {
            self.0 = code_at(ctx.props().place);
        }
        *before != *ctx.props()
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Some(code) = &self.0 else { return html! {} };
        let line = |(place, line): (usize, &String)| {
            let class = if place == code.told_at { Some("told") } else { None };
            html! { <span {class}>{ line.clone() }{ "\n" }</span> }
        };
        html! {
            <>
                <p class="fine">{ format!("{} {}:{}", ctx.props().explain, code.file, code.first_line) }</p>
                <pre tabindex="0">{ for code.lines.iter().enumerate().map(line) }</pre>
            </>
        }
    }
}
