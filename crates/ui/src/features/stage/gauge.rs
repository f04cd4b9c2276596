//! The graphics on a card: a timer, votes, a meter or shards.

use ha_lab_sim::MachineId;
use ha_lab_text::families::cluster::cards as i18n;
use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::families::cluster::cards::{ShardView, shard_labels};
use ha_lab_view::stage::Gauge;
use ha_lab_view::stage::card::marks::Marks;
use ha_lab_view::stage::card::simple::Ballots;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::icons::Icon;
use crate::widgets::labels::shard_role;
use crate::widgets::styles::class_list;

/// Renders a gauge. A meter has the size of `room`.
pub fn view(lab: &Lab, machine: MachineId, gauge: &Gauge, room: Rect) -> Html {
    match gauge {
        Gauge::None => html! { <div class="bar"></div> },
        Gauge::Variables(rows) => html! {
            <samp class="variables" data-verbatim="">{ for rows.iter().map(|row| variable(row)) }</samp>
        },
        Gauge::Timer(_) => timer_bar(lab, machine),
        Gauge::Waiting(share) => html! {
            <svg class="timer waiting" viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true">
                <path d={format!("M0 .5H{}", whole(100.0 * share))} />
            </svg>
        },
        Gauge::Votes(votes) => ballots(*votes),
        Gauge::Meter(meter) => marks(&meter.marks, room),
        Gauge::Shards(shards) => shard_list(lab, shards, &shard_labels(shards, room.w, lab.lang())),
    }
}

pub fn marks(marks: &Marks, room: Rect) -> Html {
    let areas = marks.draw(Rect { x: 0.0, y: 0.0, ..room }).into_iter();
    let paths = areas.map(|area| html! { <path d={area.d} fill={format!("var({})", area.colour)} /> });
    html! { <svg class="meter" aria-hidden="true">{ for paths }</svg> }
}

/// Renders a machine's timer as a bar. The animation fills it.
pub fn timer_bar(lab: &Lab, machine: MachineId) -> Html {
    html! {
        <svg class="timer" viewBox="0 0 44 1" preserveAspectRatio="none" aria-hidden="true">
            <path d="M0 .5H44" id={lab.id(&format!("timer-{}", machine.number()))} />
        </svg>
    }
}

/// Renders one box for each voter. Received votes are filled, and a line marks the majority.
fn ballots(Ballots { votes, needed, voters, .. }: Ballots) -> Html {
    let ballot = |number: u32| {
        let class = class_list(&[("cast", number <= votes), ("majority", number == needed)]);
        html! { <i {class}>if number <= votes { { Icon::Check.sized(11) } }</i> }
    };
    html! {
        <div class={class_list(&[("ballots", true), ("won", votes >= needed)])} data-testid="ballots" aria-hidden="true">
            { for (1..=voters).map(ballot) }
        </div>
    }
}

fn shard_list(lab: &Lab, shards: &[ShardView], labels: &[String]) -> Html {
    let w = lab.lang().cluster_texts();
    html! {
        <ul class={class_list(&[("shards", true), ("worded", labels.iter().any(|label| label.len() > 1))])}>
            { for shards.iter().zip(labels).map(|(shard, label)| {
                let (class, wording) = shard_role(w, shard.hold);
                let title = format!("{}: {wording}", i18n::shard(lab.lang(), shard.shard));
                html! {
                    <li key={shard.shard} class={class} title={title.clone()} data-shard={(shard.shard + 1).to_string()}>
                        <span aria-hidden="true">{ label.clone() }</span><span class="sr">{ title }</span>
                    </li>
                }
            }) }
        </ul>
    }
}

/// Renders a row of a program's card. If it doesn't fit, a short value stays whole, and its name is shortened.
fn variable(row: &str) -> Html {
    const MAX_VALUE_BYTES: usize = 9;
    let value_start = row.find('=').or_else(|| row.rfind(' ')).filter(|start| row.len() - start <= MAX_VALUE_BYTES);
    let (name, value) = row.split_at(value_start.unwrap_or(row.len()));
    html! { <span><span>{ name }</span>{ value }</span> }
}
