//! The reasons for the selected machine's state: the condition of its last step, that step's code, and why it is not the master.

use ha_lab_engine::explain::{Code, code_at};
use ha_lab_sim as sim;
use ha_lab_systems::ha::note::Note;
use ha_lab_text::Terminology;
use ha_lab_text::playback::explain::{guard, wait_of_candidate, wait_of_clients};
use yew::{Component, Context, Html, Properties, html};

use crate::core::Lab;
use crate::widgets::styles::Styles;
use crate::widgets::terms::terms;

const CODE_STYLES: &str = include_str!("../../../../../assets/styles/source-excerpt.css");

/// Renders the reasons. `last` and `code` are the note and the source location of the machine's last transition.
pub fn reasons(lab: &Lab, last: Option<&Note>, code: Option<sim::SourceLocation>) -> Html {
    let t = lab.lang().explain();
    let world = lab.player().world();
    let machine = lab.selected();
    let condition =
        last.and_then(|note| guard(lab.lang(), machine, note, world.config(), &lab.names().spoken_by(machine)));
    let why_not = wait_of_candidate(lab.lang(), lab.player().run(), machine, &lab.names().spoken_by(machine));
    let waits = wait_of_clients(lab.lang(), lab.player().run(), machine, lab.names());
    let is_pair = lab.names().spoken_by(machine).terminology == Terminology::Pair;
    let question = if is_pair { t.why_not_master } else { t.why_not_leader };
    html! {
        <>
            if let Some(condition) = condition {
                <p class="why" data-testid="guard"><b>{ t.condition }</b>{ " " }{ terms(lab, &condition) }</p>
            }
            if let Some(why_not) = why_not {
                <p class="why" data-testid="why-not"><b>{ question }</b>{ " " }{ terms(lab, &why_not) }</p>
            }
            if let Some(waits) = waits {
                <p class="why" data-testid="why-waits"><b>{ t.why_no_answer }</b>{ " " }{ terms(lab, &waits) }</p>
            }
            if let Some(location) = code {
                <Styles css={CODE_STYLES} />
                <details class="code" data-testid="code">
                    <summary>{ t.code }</summary>
                    <Source {location} caption={t.code_explain} />
                </details>
            }
        </>
    }
}

/// The source of the function around a location. It is a component so that the code is unpacked once, not on every render.
struct Source(Option<Code>);

#[derive(Clone, PartialEq, Properties)]
struct SourceProps {
    location: sim::SourceLocation,
    caption: &'static str,
}

impl Component for Source {
    type Message = ();
    type Properties = SourceProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self(code_at(ctx.props().location))
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &SourceProps) -> bool {
        if old.location != ctx.props().location {
            self.0 = code_at(ctx.props().location);
        }
        *old != *ctx.props()
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Some(code) = &self.0 else { return html! {} };
        let line = |(index, line): (usize, &String)| {
            let class = if index == code.told_at { Some("told") } else { None };
            html! { <span {class}>{ line.clone() }{ "\n" }</span> }
        };
        html! {
            <>
                <p class="fine">{ format!("{} {}:{}", ctx.props().caption, code.file, code.first_line) }</p>
                <pre tabindex="0">{ for code.lines.iter().enumerate().map(line) }</pre>
            </>
        }
    }
}
