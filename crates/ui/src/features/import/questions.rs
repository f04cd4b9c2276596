//! The questions on what the files leave open.

use std::ops::RangeInclusive;

use ha_lab_import::{Choice, CountSource, Import, NodeCount, Options, Startup};
use ha_lab_text::forms::import_dialog;
use ha_lab_text::{Lang, length};
use ha_lab_view::text::import;
use yew::{Callback, Event, Html, html};

use super::Msg;
use crate::core::Link;
use crate::widgets::form::selected_index;
use crate::widgets::styles::class_list;

pub const NODES: &str = "import-nodes";
/// The most questions above the findings.
const MAX_ABOVE: usize = 2;
const MAX_SHARED_HOSTS: usize = 8;
/// The start-up times to choose from.
const STARTUP_S: [u64; 13] = [1, 2, 3, 5, 10, 15, 20, 30, 45, 60, 90, 120, 300];

/// Renders the questions that go above the findings, and those that go below. A question stays in its place once it is answered.
pub fn all(imported: &Import, options: &Options, lang: Lang, link: &Link<Msg>) -> [Html; 2] {
    let t = lang.import_dialog();
    let section = |(index, choice): (usize, &Choice)| {
        let names = choice.names.clone();
        let pick = link.reform(move |chosen: usize| Msg::Pick(index, names[chosen].clone()));
        let is_profile = choice.names[0].starts_with("profile/");
        let label =
            if is_profile { t.ask_profile.into() } else { import_dialog::ask_section(lang, &choice.product.title) };
        (true, question("import-pick", label, true, &choice.names, choice.chosen, &pick))
    };
    let count = |test_id,
                 machines: &NodeCount,
                 question: &str,
                 statement: fn(Lang, &NodeCount) -> String,
                 msg: fn(usize) -> Msg| {
        let is_open = machines.source == CountSource::Assumed;
        let label = if is_open { question.to_owned() } else { statement(lang, machines) };
        let chosen = (!is_open).then_some(machines.count);
        (
            is_open || machines.source == CountSource::User,
            number(test_id, label, is_open, &machines.range, chosen, &link.reform(msg)),
        )
    };
    let has_one_node = imported.defects.iter().any(|defect| defect.kind == ha_lab_import::DefectKind::OneNode);
    let ask_nodes = if has_one_node {
        t.ask_more_nodes
    } else if imported.sentinels.is_some() {
        t.ask_redis_nodes
    } else {
        t.ask_nodes
    };
    let counts = [
        imported.asks_about_script().then(|| (true, script(options.script_stops_keepalived, lang, link))),
        Some(count(NODES, &imported.nodes, ask_nodes, import::node_count, Msg::Nodes)),
        imported.startup().map(|time| (true, startup(time, lang, link))),
        imported
            .sentinels
            .as_ref()
            .map(|all| count("import-sentinels", all, t.ask_sentinels, import::sentinel_count, Msg::Sentinels)),
        imported
            .dcs_members
            .as_ref()
            .map(|all| count("import-members", all, t.ask_members, import::member_count, Msg::DcsMembers)),
    ];
    // Every result of a Deployment depends on all of its answers, and its scheduler decides what shares a host.
    let is_deployment = imported.scenario.kubernetes().is_some();
    let (mut above, mut below) = (Vec::new(), Vec::new());
    for (is_urgent, html) in imported.choices.iter().enumerate().map(section).chain(counts.into_iter().flatten()) {
        if is_deployment || is_urgent && above.len() < MAX_ABOVE {
            above.push(html);
        } else {
            below.push(html);
        }
    }
    if !is_deployment {
        above.push(hosts(imported, &options.same_host, lang, link));
    }
    [above, below].map(Html::from_iter)
}

fn startup(time: Startup, lang: Lang, link: &Link<Msg>) -> Html {
    let answers: Vec<_> = std::iter::once(None).chain(STARTUP_S.map(|seconds| Some(seconds * 1_000_000))).collect();
    let options: Vec<_> =
        answers.iter().map(|answer| answer.map_or_else(|| "?".into(), |us| length(lang, us))).collect();
    let chosen = answers.iter().position(|answer| !time.is_assumed && *answer == Some(time.us)).unwrap_or(0);
    let label =
        if time.is_assumed { lang.import_dialog().ask_startup.into() } else { import::deployment::startup(lang, time) };
    let choose = link.reform(move |index: usize| Msg::Startup(answers[index]));
    question("import-startup", label, time.is_assumed, &options, chosen, &choose)
}

fn script(answer: Option<bool>, lang: Lang, link: &Link<Msg>) -> Html {
    const ANSWERS: [Option<bool>; 3] = [None, Some(true), Some(false)];
    let t = lang.import_dialog();
    let chosen = ANSWERS.iter().position(|known| *known == answer).unwrap_or(0);
    let choose = link.reform(|index: usize| Msg::ScriptStops(ANSWERS[index]));
    question(
        "import-script",
        t.ask_script.into(),
        answer.is_none(),
        &[t.not_sure, t.yes, t.no].map(str::to_owned),
        chosen,
        &choose,
    )
}

fn hosts(imported: &Import, hosts: &[Vec<String>], lang: Lang, link: &Link<Msg>) -> Html {
    let t = lang.import_dialog();
    let shared = (1..=MAX_SHARED_HOSTS.min(hosts.len() + 1)).map(|number| format!("{} {number}", t.shared_host));
    let choices: Vec<String> = std::iter::once(t.own_host.to_owned()).chain(shared).collect();
    let machine = |name: String| {
        let chosen = hosts.iter().position(|host| host.contains(&name)).map_or(0, |index| index + 1);
        let label = name.clone();
        question(
            "import-host",
            label,
            false,
            &choices,
            chosen,
            &link.reform(move |index: usize| Msg::Host(name.clone(), index.checked_sub(1))),
        )
    };
    html! {
        <details data-testid="import-hosts">
            <summary>{ t.ask_hosts }</summary>
            <div class="im-hosts">{ for imported.machine_names().into_iter().map(machine) }</div>
        </details>
    }
}

/// Puts a machine on the shared host with this index, which may be a new one, or on a host of its own.
pub fn move_to_host(hosts: &mut Vec<Vec<String>>, name: String, index: Option<usize>) {
    for host in &mut *hosts {
        host.retain(|other| *other != name);
    }
    hosts.push(Vec::new());
    if let Some(host) = index.and_then(|index| hosts.get_mut(index)) {
        host.push(name);
    }
    hosts.retain(|host| !host.is_empty());
}

/// Renders the choice of a number of machines. Without a `count`, none is chosen.
pub fn number(
    test_id: &'static str,
    label: String,
    is_open: bool,
    range: &RangeInclusive<usize>,
    count: Option<usize>,
    choose: &Callback<usize>,
) -> Html {
    let (first, blanks) = (*range.start(), usize::from(count.is_none()));
    let options: Vec<_> =
        std::iter::repeat_n("?".to_owned(), blanks).chain(range.clone().map(|count| count.to_string())).collect();
    let choose = choose.reform(move |index: usize| first + index.saturating_sub(blanks));
    question(test_id, label, is_open, &options, count.map_or(0, |count| count.saturating_sub(first)), &choose)
}

/// Renders a list to choose from. It stands out if the files leave the question open.
fn question(
    test_id: &'static str,
    label: String,
    is_open: bool,
    options: &[String],
    chosen: usize,
    choose: &Callback<usize>,
) -> Html {
    let onchange = choose.reform(|event: Event| selected_index(&event));
    html! {
        <label class={class_list(&[("im-question", true), ("open", is_open)])}>
            <span>{ label }</span>
            <select data-testid={test_id} data-index={chosen.to_string()} {onchange}>
                { for options.iter().map(|option| html! { <option>{ option.clone() }</option> }) }
            </select>
        </label>
    }
}
